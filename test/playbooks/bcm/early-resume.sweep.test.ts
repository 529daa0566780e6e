// A resume can begin before BCM has acted on the commit of the process that was killed.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { fixedTest, sweepSize } from '../../support/sweeps.ts';

const INPUTS = { node: 'node003' };

const isCommit = event => event?.type === 'settling' && event.where.name === 'Start node003 as a learner';

/** Ends a replacement just after it has given the learners' role to a node whose etcd has failed for lack of data. */
async function interruptReplacement(how, site = []) {
  const cluster = await memoryCluster({ voters: 3, site });
  emptyDisk(cluster, 'node003');
  await cluster.pass(300);
  const at = ({ event }) => (isCommit(event) ? how : undefined);
  const run = await runOn(cluster, 'replace-failed-member', INPUTS, { at });
  expect(run.outcome).toBe(how === 'kill' ? 'killed' : 'interrupted');
  return { cluster, run };
}

describe('a replacement on a node that still has the failed unit of its old member', () => {
  fixedTest.each(['kill', 'stop'])('leaves the start to BCM if it is resumed at once after a %s', async how => {
    const { cluster, run } = await interruptReplacement(how);
    const { error, commands } = await run.resume();
    expect(error, error?.message).toBeUndefined();
    expect(commands.join()).not.toContain('systemctl start');
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  fixedTest('can also be finished at once by add-member', async () => {
    const { cluster } = await interruptReplacement('stop');
    const { error } = await runOn(cluster, 'add-member', INPUTS);
    expect(error, error?.message).toBeUndefined();
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  const delaysS = [1, 2, 3, 5, 10, 15, 20, 22, 23, 25, 29, 30, 35, 60];
  const sites = [[], ['addition-restarts-late'], ['addition-restarts-none'], ['slow-start'], ['slow-cmsh']];
  const cases = sites.flatMap(site => delaysS.map(delayS => ({ site, delayS })));

  test.each(sweepSize({ ci: [{ site: [], delayS: 20 }], wide: cases, exhaustive: cases }))(
    'is finished by a resume after $delayS s, on a site with the traits $site',
    async ({ site, delayS }) => {
      const { cluster, run } = await interruptReplacement('kill', site);
      await cluster.pass(delayS);
      const { error } = await run.resume();
      expect(error, error?.message).toBeUndefined();
      expect(cluster.healthyVoters).toHaveLength(3);
    },
  );
});
