// Cases that only rare seeds of resume.sweep.test.ts reach. What a seed does changes with the playbook, so they are written out.
import { expect, test } from 'vitest';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { clusterOf } from '../support/memory-cluster/states.ts';

/** Right before the first change of this module. */
const killedBefore =
  (module: string): AtMoment =>
  moment =>
    'event' in moment && moment.event.type === 'changing' && moment.event.where.module === module ? 'kill' : undefined;

test('a failed member that is healthy again is not stopped, although its removal had been announced', async () => {
  const cluster = await clusterOf('three');
  cluster.machine('node003').setCut(true);
  const inputs = { node: 'node003', replacement: 'node004' };
  const killed = await runOn(cluster, 'replace-failed-member', inputs, { at: killedBefore('cmsh_overlay') });
  cluster.machine('node003').setCut(false);
  await cluster.pass(30);
  const { outcome, error } = await killed.resume();
  await cluster.pass(30);
  expect(cluster.healthyVoters).toHaveLength(3);
  expect([outcome, error?.message]).toEqual(['refused', expect.stringContaining('node003 is healthy, so')]);
});

test('a run that is killed while it tests a new voter leaves no test key behind', async () => {
  const cluster = await clusterOf('two and a learner');
  const at: AtMoment = moment =>
    'job' in moment && moment.job.argv.includes('quorate/written-through') ? 'kill' : undefined;
  const killed = await runOn(cluster, 'add-member', { node: 'node003' }, { at });
  expect([killed.outcome, (await killed.resume()).outcome]).toEqual(['killed', 'done']);
  expect([...leadingServer(cluster).data.database.keys.keys()]).toEqual(['quorate/identity']);
});
