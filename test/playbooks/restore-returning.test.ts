// The members that a restore was told are lost return while the run is interrupted, and have a quorum among themselves.
import { expect, test } from 'vitest';
import { saveSnapshot } from '../../src/memory-cluster/by-hand.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { bringBack, takeAway } from '../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import { servingClusters } from '../../src/memory-cluster/whereabouts.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

const lost = ['node002', 'node003'];

test.each([
  ['systemd', '3.4.23'],
  ['systemd', '3.5.24'],
  ['kubeadm', '3.5.24'],
] as const)('on %s with etcd %s, no second cluster is started beside them', async (platform, version) => {
  const cluster = await memoryCluster({ voters: 3, platform, version });
  cluster.write();
  const inputs = { nodes: ['node001'], snapshot: saveSnapshot(cluster), lost };
  takeAway(cluster, ...lost);
  const at: AtMoment = moment =>
    'event' in moment && moment.event.type === 'ended' && moment.event.where.name.startsWith('Restore the snapshot')
      ? 'kill'
      : undefined;
  const killed = await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'unseen'], at });
  expect(killed.outcome).toBe('killed');
  bringBack(cluster, ...lost);
  await cluster.pass(90);
  expect(cluster.write()).toBe(true);

  expect((await killed.resume()).outcome).toBe('refused');
  expect(servingClusters(cluster)).toMatchObject([{ nodes: lost, missing: [] }]);

  const started = await runOn(cluster, 'start-cluster', { nodes: ['node001', ...lost] }, { allow: ['voters-down'] });
  expect(servingClusters(cluster)).toMatchObject([{ nodes: lost, missing: [] }]);
  expect(started.error?.hint).toContain('quorate status');
});
