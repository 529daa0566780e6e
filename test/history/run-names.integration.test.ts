import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Site, site } from '../support/cli.ts';

const FAILS = `- hosts: localhost
  params:
    token: { type: string, secret: true, default: none-given }
  tasks:
    - fail: { msg: broken }
`;

let here: Site;
let older: string;
let newer: string;

const shown = async (name: string) => JSON.parse((await here.quorate('runs', 'show', name, '--json')).stdout);

beforeAll(async () => {
  here = await site({ 'fails.yml': FAILS });
  await here.quorate('run', 'fails.yml', '-i', 'localhost,', '-c', 'local');
  await here.quorate('run', 'fails.yml', '-i', 'localhost,', '-e', 'token=hunter22', '--note', 'CHG-7 with hunter22');
  [{ run: newer }, { run: older }] = JSON.parse((await here.quorate('runs', '--json')).stdout);
});
afterAll(() => here.remove());

test('`last` is the newest run, and the end of a name selects another', async () => {
  expect((await shown('last')).run).toBe(newer);
  expect((await shown(older.slice(-6))).run).toBe(older);
});

test('the note of a run is recorded, with its secrets masked', async () => {
  expect((await shown(newer)).note).toBe('CHG-7 with ••••••');
  expect((await here.quorate('runs', 'show', newer)).stdout).toMatch(/^note +CHG-7 with/m);
});

test('a resume continues the run under its whole name', async () => {
  expect((await here.quorate('resume', older.slice(-6))).exitCode).toBe(4);
  expect((await shown(older)).processes).toHaveLength(2);
  expect(JSON.parse((await here.quorate('runs', '--json')).stdout)).toHaveLength(2);
});

test('a suffix that matches several run names selects none', async () => {
  const header = `${JSON.stringify({ journal: 3, run: '', about: {} })}\n`;
  const twins = await site({ 'state/runs/a-9f3c/journal.jsonl': header, 'state/runs/b-9f3c/journal.jsonl': header });
  const { exitCode, stderr } = await twins.quorate('resume', '9f3c').finally(() => twins.remove());
  expect(exitCode).toBe(3);
  expect(stderr).toContain('the names of 2 runs end in 9f3c');
});

test('the run name `last` is an error if there are no runs', async () => {
  const empty = await site();
  const { exitCode, stderr } = await empty.quorate('runs', 'show', 'last').finally(() => empty.remove());
  expect(exitCode).toBe(3);
  expect(stderr).toContain('there are no runs in');
});
