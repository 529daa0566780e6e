// Runs `quorate status` on the in-memory cluster, with the real evidence, checks and planner.
import type { Snapshot, SnapshotStore } from '../../../src/diagnosis/backups/choose.ts';
import type { Records } from '../../../src/diagnosis/evidence/history.ts';
import { type Memory, parseMemory } from '../../../src/diagnosis/evidence/memory.ts';
import { lookAt } from '../../../src/diagnosis/look.ts';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import { parseRecord } from '../../../src/modules/etcd/restore/restore-record.ts';
import { clustersOf } from '../../../src/platforms/clusters.ts';
import { Connections } from '../../../src/runner/connections.ts';
import { probeOf } from '../../../src/runner/host.ts';
import type { MemoryCluster } from './cluster.ts';
import { sizeOf } from './commands/bytes.ts';
import { RunProcess } from './process.ts';
import { inventoryOf } from './runs.ts';

export const SNAPSHOTS = '/cm/shared/backup/etcd';

/** In place of the state directory. */
const memories = new WeakMap<MemoryCluster, Memory>();

export async function statusOn(cluster: MemoryCluster, onQuorum?: () => void): Promise<StatusReport> {
  const process = new RunProcess(cluster);
  const inventory = inventoryOf(cluster);
  const clusters = clustersOf(inventory);
  const connections = new Connections({ inventory, clusters }, 'status', ({ name }) => process.connect(name));
  const options = { connections, task: 'status', signal: process.interrupts.stop, clock: process.clock };
  const probe = probeOf('headnode', { ...options, check: false, assumed: [], progress: () => undefined });
  const surroundings = {
    ...{ inventory, onQuorum, cmsh: 'cmsh', records: Promise.resolve(recordsOf(cluster)) },
    takesConnections: async (host: string) => cluster.machine(host).isReachable,
  };
  const looking = lookAt(probe, surroundings, { cluster: clusters[0] });
  await process.until(looking);
  const { report, memory } = await looking;
  memories.set(cluster, memory);
  return report;
}

function recordsOf(cluster: MemoryCluster): Records {
  const restored = cluster.machine('headnode').disk.text(`${SNAPSHOTS}/kube-default.restored.json`) ?? '';
  const { cluster_id, started_at } = parseRecord(restored, 'the record');
  return {
    ...{ memory: memories.get(cluster) ?? parseMemory(''), views: [], stoppedForBackup: [] },
    restores: [{ clusterId: cluster_id, atMs: Date.parse(started_at) }],
    snapshots: () => storeOf(cluster),
    isDead: async () => true,
    unfinishedRun: async () => undefined,
  };
}

function storeOf(cluster: MemoryCluster): SnapshotStore {
  const { disk } = cluster.machine('headnode');
  const names = disk.find(SNAPSHOTS) ? disk.names(SNAPSHOTS).filter(name => /^etcd-.*\d$/.test(name)) : [];
  const snapshots = names.map((name): Snapshot => {
    const file = disk.get(`${SNAPSHOTS}/${name}`);
    const found = {
      path: `${SNAPSHOTS}/${name}`,
      sizeBytes: sizeOf(file),
      takenMs: file.modifiedAtMs,
      writtenMs: file.modifiedAtMs,
    };
    if (file.kind !== 'snapshot') return { ...found, revision: 0, memberIds: [], damage: 'it is empty' };
    return { ...found, revision: file.database.revision, memberIds: file.database.memberIds ?? [] };
  });
  return { folders: [SNAPSHOTS], list: async () => snapshots, verify: async () => undefined };
}
