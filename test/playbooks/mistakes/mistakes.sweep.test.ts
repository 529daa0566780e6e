// A plain mistake in one of the five modules ends the run before a member is changed.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { affectsCluster } from '../../../src/runner/dry-run/planned-changes.ts';
import { InvalidPlaybook, runOn } from '../../support/memory-cluster/runs.ts';
import { shareOf } from '../../support/sweeps.ts';
import { said } from '../maintenance/watch.ts';
import { mistakesIn } from './mistakes.ts';

/** The mistakes that are found too late. `quorate doc unfinishable` names their kinds. */
const FOUND_LATE = [
  '6.3 Start {{ node }} in the overlay for learners: cmsh_overlay.overlays.0.all_head_nodes swapped',
  '7.1 Wait until etcd has stopped on {{ node }}: systemd_check.unit misspelt',
  '7.1 Wait until etcd has stopped on {{ node }}: systemd_check.unit swapped',
  '7.1 Wait until etcd has stopped on {{ node }}: systemd_check.state dropped',
  '7.1 Wait until etcd has stopped on {{ node }}: systemd_check.state swapped',
  '7.1 Wait until etcd has stopped on {{ node }}: delegate_to dropped',
  '7.1 Copy the data of {{ node }}: rsync_dir.dest swapped',
  '7.1 Copy the data of {{ node }}: rsync_dir.marker swapped',
];

const mistakes = ['add-member', 'remove-member', 'backup-and-restore'].flatMap(playbook =>
  [...mistakesIn(readFileSync(`docs/article/${playbook}.yml`, 'utf8'))].map(mistake => ({ playbook, ...mistake })),
);

/** Runs the playbook in a situation in which it reaches the task with the mistake. */
async function runWith({ playbook, task, text }) {
  if (task.includes('before it stops'))
    return await runOn(await memoryCluster({ voters: 2 }), text, { node: 'node001' });
  const cluster = await memoryCluster({ voters: playbook === 'add-member' ? 2 : 3 });
  const node = 'node003';
  if (playbook !== 'backup-and-restore') return await runOn(cluster, text, { node });
  if (task.startsWith('7.1')) return await runOn(cluster, text, { node, step: 'backup' });
  await runOn(cluster, 'backup-member', { node });
  return await runOn(cluster, text, { node, step: 'restore' }, { allow: ['voters-down'] });
}

function hasChangedMember({ events }) {
  const judged = events.filter(({ type, verdict }) => type === 'judged' && affectsCluster(verdict.risk));
  return events.some(({ type, where }) => type === 'changing' && judged.some(one => one.where.task === where.task));
}

for (const mistake of shareOf(mistakes, { every: 16, turn: 0 })) {
  const title = `${mistake.task}: ${mistake.what}`;
  test(`a mistake in ${mistake.playbook} stops the run before any member changes, unless listed as found late: ${title}`, async () => {
    const run = await runWith(mistake).catch(error => {
      if (error instanceof InvalidPlaybook) return { outcome: 'invalid', events: [] };
      throw error;
    });
    expect(run.outcome).not.toBe('defect');
    expect(run.outcome !== 'done' && hasChangedMember(run), said(run)).toBe(FOUND_LATE.includes(title));
  });
}
