// Finds the members that a backup has stopped and nothing has restarted, from the journals in a state directory.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunResult } from '../../../src/core/event.ts';
import { earlierRuns } from '../../../src/history/recorded-runs.ts';
import { JOURNAL_FILE, type RunMetadata, VERSION } from '../../../src/runner/journal/format.ts';
import { stoppedForBackup } from '../../../src/runner/recovery/earlier-runs/backed-up.ts';

type Run = readonly [playbook: string, inputs: RunMetadata['inputs'], outcome: RunResult];

function journal([playbook, inputs, outcome]: Run, atMs: number): string {
  const about: RunMetadata = {
    ...{ version: '1', user: 'root', host: 'headnode', cwd: '/', playbook, options: { forks: 10 } },
    ...{ inputs, secrets: [], files: {}, inventory: { origin: '', hosts: [], groups: {} } },
  };
  const events = [
    { type: 'run-started', run: 'r', playbook, check: false, inputs, hosts: [] },
    { type: 'run-ended', outcome, durationMs: 1, totals: {}, next: [] },
  ].map((event, i) => ({ sequence: i + 1, atMs, ...event }));
  return [{ journal: VERSION, run: `r${atMs}`, about }, ...events].map(line => `${JSON.stringify(line)}\n`).join('');
}

const backup: Run = ['backup-member', { node: 'node003' }, 'done'];

test.each<[string, readonly Run[], unknown]>([
  ['a backup', [backup], [{ node: 'node003' }]],
  [
    'a backup elsewhere',
    [['backup-member', { node: 'node003', copies_dir: '/copies' }, 'done']],
    [{ node: 'node003', copiesDir: '/copies' }],
  ],
  ['a run about another node after it', [backup, ['move-leader', { to: 'node001' }, 'done']], [{ node: 'node003' }]],
  ['a restore that was refused', [backup, ['restore-member', { node: 'node003' }, 'refused']], [{ node: 'node003' }]],
  ['a restore that failed: the copy may be stale', [backup, ['restore-member', { node: 'node003' }, 'failed']], []],
  ['a start of several members', [backup, ['start-member', { node: 'node002,node003' }, 'done']], []],
  ['a backup that failed', [['backup-member', { node: 'node003' }, 'failed']], []],
])('the journals show which members are still stopped for a backup after %s', async (_, runs, found) => {
  const state = await mkdtemp(join(tmpdir(), 'quorate-backup-'));
  try {
    for (const [i, run] of runs.entries()) {
      const folder = join(state, 'runs', `r${i}`);
      await mkdir(folder, { recursive: true });
      await writeFile(join(folder, JOURNAL_FILE), journal(run, i));
    }
    expect(await stoppedForBackup(earlierRuns(state))).toEqual(found);
  } finally {
    await rm(state, { recursive: true, force: true });
  }
});
