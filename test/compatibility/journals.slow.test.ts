// Every journal opens. Only the runs of the last release are continued.

import { readdirSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { readJournal } from '../../src/runner/journal/read.ts';
import { project } from '../playbook-tests/project.ts';
import { operatorAt } from '../playbooks/midway/operator.ts';
import { faultsIn } from '../support/journal-lines.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { addJournal, fixture, fixturePath } from './fixtures.ts';

const journals = readdirSync(fixturePath('stored/journal')).map(file => file.replace('.jsonl', ''));

const killAt =
  (task: RegExp) =>
  ({ event }) =>
    event?.type === 'changing' && task.test(event.where.name) ? 'kill' : undefined;

test.each(journals)('the journal %s opens whole, and stays as it is', async name => {
  const here = await project({});
  const run = await addJournal(here, name);
  const path = join(here.folder, 'state/runs', run, 'journal.jsonl');
  const text = await readFile(path, 'utf8');
  const [header, ...lines] = text
    .trimEnd()
    .split('\n')
    .map(line => JSON.parse(line));
  expect(header.journal).toBe(Number.parseInt(name, 10));

  const { events } = await readJournal(join(here.folder, 'state'), run);
  expect(events).toHaveLength(lines.length);
  expect(faultsIn(events)).toEqual([]);

  const changed = lines.filter(({ type, status }) => type === 'ended' && status === 'changed');
  for (const words of [
    ['runs', 'show', run],
    ['runs', 'show', run, '--json'],
    ['report', run],
  ]) {
    const { exitCode, stdout } = await here.quorate(...words);
    expect(exitCode).toBe(0);
    expect(stdout).not.toMatch(/undefined|NaN|\[object/);
    if (words[0] === 'runs') for (const { where } of changed) expect(stdout).toContain(where.name);
  }
  expect(JSON.parse((await here.quorate('runs', '--json')).stdout)).toMatchObject([
    { run, playbook: header.about.playbook },
  ]);
  expect(await readFile(path, 'utf8')).toBe(text);
});

test('the single refusal of format 2 is read as a list', async () => {
  const here = await project({});
  const asRefused = (text: string) =>
    text.replaceAll('"kind":"interrupts"', '"kind":"refused","allowName":"quorum-lost"');
  const run = await addJournal(here, '2-extend-killed', asRefused);
  const { events } = await readJournal(join(here.folder, 'state'), run);
  const refused = events.filter(({ type, verdict }) => type === 'judged' && verdict.kind === 'refused');
  expect(refused[0].verdict.refusals).toMatchObject([{ name: 'quorum-lost', reason: refused[0].verdict.reason }]);
});

describe('a run that only an older version can continue', () => {
  test.each(journals.filter(name => /-extend-killed/.test(name) && Number.parseInt(name, 10) < 15))(
    'is finished by its command if it is of a shipped playbook: %s',
    async name => {
      const here = await project({});
      const run = await addJournal(here, name);
      const { exitCode, stderr } = await here.quorate('resume', run);
      expect(exitCode).toBe(6);
      expect(stderr).toMatch(/\n +\S+ quorate run extend-to-three -e nodes=node001,node002,node003( --forks 50)?$/);
    },
  );

  test.each([[['resume']], [['resume', 'last', '--yes']]])(
    "names the version that can finish the user's own playbook, before any prompt or lock: %j",
    async words => {
      const here = await project({});
      const run = await addJournal(here, '12-own-failed');
      const { exitCode, stderr } = await here.quorate(...words);
      expect(exitCode).toBe(6);
      expect(stderr).toBe(
        `quorate: the run ${run} was begun by quorate 0.13.0, and this version cannot resume it [not-resumable]\n  → resume it with quorate 0.14.0`,
      );
      expect(await readdir(join(here.folder, 'state'), { recursive: true })).toHaveLength(3);
    },
  );

  test('is not undone, and nobody is asked', async () => {
    const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
    const { events } = await runOn(
      cluster,
      'set-options',
      { options: { 'snapshot-count': 12345 } },
      { at: killAt(/^Restart/) },
    );
    const [header] = fixture('stored/journal/12-own-failed.jsonl').split('\n');
    const here = await project({});
    const run = await addJournal(
      here,
      '12-own-failed',
      () => `${[header, ...events.map(one => JSON.stringify(one))].join('\n')}\n`,
    );
    expect(await here.quorate('undo', run)).toMatchObject({
      exitCode: 6,
      stderr: expect.stringMatching(/cannot undo it \[not-resumable\]\n {2}→ undo it with quorate 0\.14\.0$/),
    });
  });

  /** Returns what `status` says after an extension that was killed, if an earlier release has written its journal. */
  async function statusAfterOlderRun(playbook: string) {
    const cluster = await memoryCluster({ voters: 1 });
    const operator = operatorAt(cluster, 13);
    await operator.type(`quorate run ${playbook} -e nodes=node001,node002,node003`, killAt(/^Start node002/));
    await cluster.pass(600);
    return await operator.status();
  }

  test('is reported by status, which advises the command of a shipped playbook again', async () => {
    const report = await statusAfterOlderRun('extend-to-three');
    expect(report.causes.map(({ kind }) => kind)).toContain('run-unfinished');
    expect(report.advice.command).toBe('quorate run extend-to-three -e nodes=node001,node002,node003');
    expect(JSON.stringify(report)).not.toMatch(/quorate (resume|undo)/);
  });

  test("is reported by status, which names the version for the user's own playbook", async () => {
    const report = await statusAfterOlderRun('playbooks/extend-to-three.yml');
    expect(JSON.stringify(report.causes.find(({ kind }) => kind === 'run-unfinished'))).toContain('quorate 0.14.0 can');
    expect(JSON.stringify(report)).not.toMatch(/quorate (resume|undo)/);
  });
});
