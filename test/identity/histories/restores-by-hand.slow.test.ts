// Two restores by hand that give several members the same IDs, although their data differ.
import { describe, expect, test } from 'vitest';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { Database } from '../../../src/memory-cluster/database.ts';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { stopForGood } from '../../support/changes-by-hand.ts';
import { acceptOn } from '../../support/memory-cluster/record.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { destroyedWrites, servingClusters } from '../../support/whereabouts.ts';
import { errorsIn, followAdvice } from '../operator.ts';
import { keepersOf, restoreAlone, writeTo } from './scenes.ts';

const NODES = ['node001', 'node002', 'node003'];
const isOpen = ({ kind }): boolean => kind !== 'backup-missing';

/** The log of a restore has the same entries as that of a founder, so raft sees no difference, and each keeps its database. */
async function restoreFirstOnly(cluster: MemoryCluster, snapshot: Database): Promise<void> {
  for (const node of NODES.toReversed()) cluster.machine(node).start();
  const { server } = cluster.machine('node001');
  const { log, database } = server.data;
  server.data = {
    log: { ...log, history: -1, isRestored: true },
    database: { ...snapshot, members: database.members },
  };
  server.host.save(server.data);
  await cluster.pass(60);
  writeTo(cluster, 'node002', 1);
}

describe.each(['bcm', 'systemd', 'kubeadm'] as const)('on %s', platform => {
  async function withSnapshot(hasRecord = true) {
    const cluster = await memoryCluster({ voters: 3, platform });
    const keys = writeTo(cluster, 'node001', 5);
    if (hasRecord) await statusOn(cluster);
    await cluster.pass(60);
    return { cluster, keys, ...leadingServer(cluster) };
  }

  test.each(['serve', 'are stopped'])(
    'one --accept chooses among hosts that were restored alone, if the others %s',
    async others => {
      const { cluster, data } = await withSnapshot();
      await restoreAlone(cluster, data.database, NODES);
      const [, ...givenUp] = cluster.acknowledged.slice(-3);
      if (others === 'are stopped') for (const node of NODES.slice(1)) await stopForGood(cluster, node);
      expect(keepersOf((await followAdvice(cluster)).report)).toContain('node001');
      await acceptOn(cluster, 'node001');
      const { report, typed } = await followAdvice(cluster, undefined, { isOpen });
      expect(errorsIn(report), typed.join('\n')).toEqual([]);
      expect(servingClusters(cluster), typed.join('\n')).toMatchObject([{ nodes: NODES, missing: givenUp }]);
      expect(destroyedWrites(cluster)).toEqual([]);
    },
  );

  // The later members of kubeadm have the state `existing`, and so never begin empty.
  test.skipIf(platform === 'kubeadm').each([
    ['status has a record', true, false],
    ['status has none', false, false],
    ['the administrator has typed --accept', true, true],
  ])('a member that alone was restored is the source of a restore, if %s', async (_, hasRecord, accepts) => {
    const { cluster, keys, data } = await withSnapshot(hasRecord);
    for (const node of NODES) emptyDisk(cluster, node);
    await restoreFirstOnly(cluster, data.database);
    const first = accepts ? await acceptOn(cluster) : await statusOn(cluster);
    expect(errorsIn(first)).toMatchObject([
      { kind: 'started-empty', text: expect.stringContaining('only on node001') },
    ]);
    const { report, typed } = await followAdvice(cluster);
    expect(typed.map(line => line.split(' ')[2])).toEqual(['snapshot-without-quorum', 'restore-cluster']);
    expect(errorsIn(report), typed.join('\n')).toEqual([]);
    for (const node of NODES)
      expect([...cluster.machine(node).data.database.keys.keys()]).toEqual(expect.arrayContaining(keys));
  });
});
