// Reads the outcomes of past runs from the journals in a state directory.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { HostTotals } from '../../src/core/event.ts';
import { unfinishedRuns } from '../../src/history/recorded-runs.ts';
import { listRecordedRuns } from '../../src/history/run-summaries.ts';
import { JOURNAL_FILE, type RunMetadata, VERSION } from '../../src/runner/journal/format.ts';
import { stampEvents } from '../support/run-events.ts';

let state: string;
beforeEach(async () => {
  state = await mkdtemp(join(tmpdir(), 'quorate-past-'));
});
afterEach(() => rm(state, { recursive: true, force: true }));

const about: RunMetadata = {
  ...{ version: '1', user: 'root', host: 'headnode', cwd: '/', playbook: 'p.yml', options: { forks: 10 } },
  ...{ inputs: {}, secrets: [], files: {}, inventory: { origin: '', hosts: [], groups: {} } },
};
const counts: HostTotals = {
  ...{ ok: 1, changed: 0, skipped: 0, failed: 0, ignored: 0, unreachable: 0, stopped: 0, unknown: 0 },
};

function journal(hosts: number): string {
  const names = Array.from({ length: hosts }, (_, index) => `node${String(index).padStart(5, '0')}`);
  const totals = Object.fromEntries(names.map(name => [name, counts]));
  const events = stampEvents([
    { type: 'run-started', run: 'r1', playbook: 'p.yml', check: false, inputs: {}, hosts: names },
    { type: 'run-ended', outcome: 'done', durationMs: 1, totals, next: [] },
  ]);
  return [{ journal: VERSION, run: 'r1', about }, ...events].map(line => `${JSON.stringify(line)}\n`).join('');
}

test.each([
  ['of one host', journal(1), 'done'],
  ['of 679 hosts', journal(679), 'done'],
  ['of 680 hosts', journal(680), 'done'],
  ['of 3000 hosts', journal(3000), 'done'],
  ['whose last line is cut off', journal(1000).slice(0, -1), 'unfinished'],
  ['of which only the first line is there', journal(1).replace(/\n[\s\S]*/, '\n'), 'unfinished'],
  ['without a whole line', journal(1).slice(0, 50), 'unreadable'],
  ['that is empty', '', 'unreadable'],
])('the list of runs has the right outcome for a run %s', async (_, text, outcome) => {
  await mkdir(join(state, 'runs', 'r1'), { recursive: true });
  await writeFile(join(state, 'runs', 'r1', JOURNAL_FILE), text);
  expect(await listRecordedRuns(state)).toMatchObject([{ run: 'r1', outcome }]);
});

/** Records a run for each outcome, the oldest first, with the playbook that follows the outcome. Returns their names, the newest first. */
async function recordRuns(outcomes: readonly string[], intervalMs = 1000): Promise<readonly string[]> {
  const names: string[] = [];
  for (const [index, words] of outcomes.entries()) {
    const [outcome, playbook = 'p.yml'] = words.split(' ');
    const atMs = Date.UTC(2030, 0, 1) + index * intervalMs;
    const second = new Date(atMs).toISOString().replace(/[-:]/g, '').replace('T', '-').slice(0, 15);
    const run = `${second}-p-${9999 - index}`;
    const lines = [
      { journal: VERSION, run, about: { ...about, playbook } },
      { type: 'run-started', sequence: 1, atMs, run, inputs: {} },
      { type: 'run-ended', sequence: 2, atMs, outcome },
    ];
    await mkdir(join(state, 'runs', run), { recursive: true });
    await writeFile(join(state, 'runs', run, JOURNAL_FILE), lines.map(line => `${JSON.stringify(line)}\n`).join(''));
    names.unshift(run);
  }
  return names;
}

test('runs of the same second are listed in the order in which they began', async () => {
  const names = await recordRuns(Array(50).fill('done'), 40);
  expect((await listRecordedRuns(state)).map(({ run }) => run)).toEqual(names);
});

const journalOf = (run: string): string => join(state, 'runs', run, JOURNAL_FILE);

test('an old journal is opened only when the search gets to it', async () => {
  const names = await recordRuns(['done old.yml', ...Array(40).fill('done'), 'failed']);
  const runs = unfinishedRuns(state);
  expect((await runs.next()).value).toMatchObject({ run: names[0] });
  await writeFile(journalOf(names[41]), 'damaged\n');
  expect(await Array.fromAsync(runs)).toMatchObject([{ run: names[41], outcome: 'unreadable' }]);
});

test('the search does not read a later run again for each older one', async () => {
  const [completing, other] = await recordRuns(['failed a.yml', 'failed b.yml', 'done a.yml']);
  const runs = unfinishedRuns(state);
  expect((await runs.next()).value).toMatchObject({ run: other });
  await rm(journalOf(completing));
  expect(await Array.fromAsync(runs)).toEqual([]);
});

test('a journal that cannot be read keeps its place in the list', async () => {
  const [newest, older] = await recordRuns(['failed', 'failed']);
  await rm(journalOf(newest));
  await mkdir(journalOf(newest));
  expect(await listRecordedRuns(state)).toMatchObject([
    { run: newest, outcome: 'unreadable' },
    { run: older, outcome: 'failed' },
  ]);
});
