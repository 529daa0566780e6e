// A restore onto nodes that had no member. Under BCM, the run's group `etcd` then has none of the new cluster's hosts.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../src/memory-cluster/events.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { servingClusters } from '../support/whereabouts.ts';

const allow = ['quorum-lost', 'unseen'];
const LAST_TASK = 'Check that the restored members are still healthy';

const endOf = ({ outcome, error }) => error?.message ?? outcome;
const hasEnded = (moment, task) => moment.event?.type === 'ended' && moment.event.where.name === task;

describe.each(['bcm', 'systemd'] as const)('under %s', platform => {
  describe.each([
    { voters: 1, nodes: ['node002'] },
    { voters: 3, nodes: ['node004'] },
    { voters: 1, nodes: ['node002', 'node003', 'node004'] },
  ] as const)('a restore from $voters members onto $nodes', ({ voters, nodes }) => {
    async function restore(disturb = (_moment, _cluster) => undefined) {
      const cluster = await memoryCluster({ voters, platform, version: '3.5.16' });
      cluster.write();
      const inputs = { nodes, snapshot: saveSnapshot(cluster), despite_quorum: true };
      const run = await runOn(cluster, 'restore-cluster', inputs, { allow, at: moment => disturb(moment, cluster) });
      return { cluster, run };
    }

    test('succeeds, and ends by showing the new members', async () => {
      const { cluster, run } = await restore();
      expect(endOf(run)).toBe('done');
      expect(servingClusters(cluster)).toMatchObject([{ nodes, missing: [] }]);
      const shown = run.events.findLast(event => event.type === 'membership');
      expect(shown.view.members.map(({ name }) => name).sort()).toEqual(nodes);
    });

    test.each(['Restore the snapshot', 'Take a first snapshot of the new cluster', LAST_TASK])(
      'can be resumed after the task "%s"',
      async task => {
        const { cluster, run } = await restore(moment => (hasEnded(moment, task) ? 'kill' : undefined));
        expect(endOf(run)).toBe('killed');
        expect(endOf(await run.resume({ allow }))).toBe('done');
        expect(servingClusters(cluster)).toMatchObject([{ nodes, missing: [] }]);
      },
    );

    test('fails if the new members die after the last task', async () => {
      const { run } = await restore((moment, cluster) => {
        if (hasEnded(moment, LAST_TASK)) for (const node of nodes) takeAway(cluster, node);
      });
      expect(run.error?.code).toBe('fault-tolerance-lost');
    });
  });
});

test('under BCM, the data that are restored on a new node belong to the user of etcd', async () => {
  const cluster = await memoryCluster({ voters: 1, site: ['etcd-user'] });
  cluster.write();
  const inputs = { nodes: 'node002', lost: 'node001', snapshot: saveSnapshot(cluster) };
  takeAway(cluster, 'node001');
  expect((await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'unseen'] })).error).toBeUndefined();
  expect(cluster.machine('node002').disk.get('/var/lib/etcd/member/snap/db').owner).toBe('etcd');
});
