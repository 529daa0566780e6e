// The members that a restore was told are lost return while the run is interrupted, and have a quorum among themselves.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { bringBack, takeAway } from '../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { servingClusters } from '../support/whereabouts.ts';

const lost = ['node002', 'node003'];

const AFTER_RESTORE = ['ended', 'Restore the snapshot'];

// A start is written to the journal before it is made.
test.each([
  ['systemd', '3.4.23', ...AFTER_RESTORE],
  ['systemd', '3.5.24', ...AFTER_RESTORE],
  ['kubeadm', '3.5.24', ...AFTER_RESTORE],
  ['systemd', '3.5.24', 'changing', 'Set up and start etcd'],
  ['kubeadm', '3.5.24', 'changing', 'Start etcd'],
])('on %s with etcd %s, killed at "%s %s", no second cluster is started', async (platform, version, type, task) => {
  const cluster = await memoryCluster({ voters: 3, platform, version });
  cluster.write();
  const inputs = { nodes: ['node001'], snapshot: saveSnapshot(cluster), lost };
  takeAway(cluster, ...lost);
  const at: AtMoment = moment =>
    'event' in moment && moment.event.type === type && moment.event.where.name.startsWith(task) ? 'kill' : undefined;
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
