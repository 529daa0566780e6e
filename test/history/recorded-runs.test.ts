// Reads the outcomes of past runs from the journals in a state directory.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { HostTotals } from '../../src/core/event.ts';
import { listRecordedRuns } from '../../src/history/recorded-runs.ts';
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
