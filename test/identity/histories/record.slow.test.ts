// What `status` and runs write into the record of a cluster, and what they must leave in it.
import { describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { bringBack, takeAway } from '../../../src/memory-cluster/events.ts';
import { readMemory } from '../../../src/memory-cluster/record.ts';
import { addVoter, removeNode } from '../../support/changes-by-hand.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { stageRecovery } from './boots.ts';
import { kindsIn, run, withLostNodes } from './lost-nodes.ts';
import { checkWithoutCmsh, checkWithoutHost } from './mishaps.ts';
import { forceNewCluster } from './scenes.ts';

const PLATFORMS = ['bcm', 'systemd', 'kubeadm'] as const;

const recordedHosts = (cluster: MemoryCluster) =>
  readMemory(cluster)
    .hosts.map(({ name }) => name)
    .toSorted();

describe('a check that cannot examine a host', () => {
  test.each([true, false])('keeps it among the unsaved ones (CMDaemon down from the start: %s)', async isEarly => {
    const cluster = await withLostNodes();
    await statusOn(cluster);
    await checkWithoutCmsh(cluster, { isEarly });
    expect(readMemory(cluster).unsavedHosts.toSorted()).toEqual(['node002', 'node003']);
  });

  test('keeps it among the hosts of an open split', async () => {
    const cluster = await stageRecovery({ recovery: 'forced', roles: 'kept' });
    bringBack(cluster, 'node002');
    await cluster.pass(120);
    await statusOn(cluster);
    expect(readMemory(cluster).splitHosts).toContain('node002');
    await checkWithoutHost(cluster, 'node002');
    expect(readMemory(cluster).splitHosts).toContain('node002');
  });
});

describe.each(PLATFORMS)('a run under %s', platform => {
  async function seenByStatus(voters: number): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ platform, voters });
    await statusOn(cluster);
    return cluster;
  }

  test('records the members that were added and removed by hand', async () => {
    const cluster = await seenByStatus(3);
    await addVoter(cluster, 'node004');
    await removeNode(cluster, 'node003');
    await run(cluster, 'snapshot', {});
    expect(recordedHosts(cluster)).toEqual(['node001', 'node002', 'node004']);
  });

  test.each([2, 3])('does not record the forced survivor of %i members', async voters => {
    const cluster = await seenByStatus(voters);
    takeAway(cluster, 'node002', 'node003');
    forceNewCluster(cluster, 'node001');
    await cluster.pass(60);
    await run(cluster, 'snapshot', {});
    expect(recordedHosts(cluster)).toHaveLength(voters);
  });
});

test('a node that a run has removed needs no protection, also after a change by hand', async () => {
  const cluster = await memoryCluster({ voters: 2 });
  await statusOn(cluster);
  await addVoter(cluster, 'node003');
  for (const node of ['node003', 'node002']) await run(cluster, 'remove-member', { node });
  takeAway(cluster, 'node002', 'node003');
  await cluster.pass(60);
  expect(await kindsIn(cluster)).not.toContain('data-unprotected');
});
