// Runs `quorate status` on the in-memory cluster, with the real evidence, checks and planner.

import { checkStatus, type StatusCheck, type StatusCheckOptions } from '../../../src/diagnosis/check-status.ts';
import type { Records } from '../../../src/diagnosis/evidence/history.ts';
import { memoryText, readOnly } from '../../../src/diagnosis/evidence/memory.ts';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import { REPLACED } from '../../../src/etcd/model/copies/replaced.ts';
import type { Snapshot, SnapshotStore } from '../../../src/facts/snapshots/choose.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { sizeOf } from '../../../src/memory-cluster/commands/bytes.ts';
import { RunProcess } from '../../../src/memory-cluster/process.ts';
import { readMemory } from '../../../src/memory-cluster/record.ts';
import { parseRecord } from '../../../src/modules/etcd/restore/restore-record.ts';
import { clustersOf } from '../../../src/platforms/clusters.ts';
import { learnAddresses } from '../../../src/platforms/describe.ts';
import { platformOf } from '../../../src/platforms/registry.ts';
import { inventoryOfLastKnown } from '../../../src/project/inventory/last-known.ts';
import { Connections } from '../../../src/runner/interpreter/hosts/connections.ts';
import { probeOf } from '../../../src/runner/interpreter/hosts/host.ts';

export const SNAPSHOTS = '/cm/shared/backup/etcd';

export function probeOn(cluster: MemoryCluster, inventory = cluster.platform.inventory(cluster)) {
  const running = new RunProcess(cluster);
  const clusters = clustersOf(inventory);
  const connections = new Connections(
    {
      inventory,
      clusters,
      platform: platformOf(clusters[0]),
      learnAddresses,
      memory: readOnly(async () => readMemory(cluster)),
    },
    'status',
    ({ name }) => running.connect(name),
  );
  const options = { connections, task: 'status', signal: running.interrupts.stop, clock: running.clock };
  const [from = ''] = [...(inventory.groups.get('etcd') ?? []), ...inventory.hosts.keys()];
  const probe = probeOf(from, { ...options, check: false, assumed: [], progress: () => undefined });
  return { probe, running, inventory, clusters };
}

export async function statusOn(cluster: MemoryCluster, onQuorum?: () => void): Promise<StatusReport> {
  return (await checkStatusOn(cluster, { onQuorum })).report;
}

/** The options of a check for which BCM does not list the hosts, so that it has only the members of the record. */
export function lastKnownSiteOf(cluster: MemoryCluster): LookOptions {
  const inventory = inventoryOfLastKnown('headnode', readMemory(cluster).hosts);
  const { clusters = [] } = cluster.platform.inventory(cluster);
  return { inventory: { ...inventory, clusters }, platformProblem: 'cmsh is not connected', cmsh: undefined };
}

interface LookOptions extends Partial<Omit<StatusCheckOptions, 'records'>> {
  readonly isThorough?: boolean;
  /** The records that the model does not keep itself, such as that of an unfinished run. */
  readonly records?: Partial<Records>;
}

/** Runs a status check, and also returns its evidence and the commands that it has run. */
export async function checkStatusOn(
  cluster: MemoryCluster,
  { isThorough, records, ...options }: LookOptions = {},
): Promise<StatusCheck & { readonly commands: readonly string[] }> {
  const { probe, running, inventory, clusters } = probeOn(cluster, options.inventory);
  const surroundings = {
    inventory,
    cmsh: cluster.platform.name === 'bcm' ? 'cmsh' : undefined,
    ...options,
    records: Promise.resolve({ ...recordsOf(cluster), ...records }),
    takesConnections: async (host: string) => cluster.machine(host).isReachable && !cluster.machine(host).isSshdDown,
  };
  const looking = checkStatus(probe, surroundings, { cluster: clusters[0] }, isThorough);
  await running.until(looking);
  const look = await looking;
  cluster.storedRecord = memoryText(look.memory);
  return { ...look, commands: running.commands };
}

/** The records that `readRecords` finds in the state directory, and on a head node beside the snapshots. */
function recordsOf(cluster: MemoryCluster): Records {
  const { backupDirectory } = cluster.platform;
  const restored = cluster.machine('headnode').disk.text(`${backupDirectory}/kube-default.restored.json`) ?? '';
  const { cluster_id, started_at } = parseRecord(restored, 'the record');
  const views = [...cluster.journals].toReversed().flatMap(([run, events]) => {
    const seen = events.findLast(event => event.type === 'membership');
    const isRestore = events.some(
      event => event.type === 'judged' && 'effect' in event.verdict.risk && event.verdict.risk.effect === 'restore',
    );
    return seen ? [{ run, atMs: seen.atMs, view: seen.view, isRestore, begunMs: events[0]?.atMs ?? 0 }] : [];
  });
  const restores = views.filter(({ isRestore }) => isRestore);
  return {
    memory: readMemory(cluster),
    views,
    stoppedForBackup: [],
    restores: [
      { clusterId: cluster_id, atMs: Date.parse(started_at) },
      ...restores.map(({ view, begunMs }) => ({ clusterId: view.clusterId, atMs: begunMs })),
    ],
    snapshots: (_, disks) => {
      const folders = [backupDirectory];
      return disks ? { folders, list: () => disks.list(folders), verify: disks.whyChecksumFails } : storeOf(cluster);
    },
    isDead: async () => true,
    unfinishedRun: async () => undefined,
  };
}

function storeOf(cluster: MemoryCluster): SnapshotStore {
  const { disk } = cluster.machine('headnode');
  const pathsIn = (folder: string): readonly string[] => {
    const names = disk.find(folder) ? disk.names(folder) : [];
    return names.filter(name => /^etcd-.*\d$|\.db$/.test(name)).map(name => `${folder}/${name}`);
  };
  const snapshots = [SNAPSHOTS, `${SNAPSHOTS}/${REPLACED}`].flatMap(pathsIn).map((path): Snapshot => {
    const file = disk.get(path);
    const found = {
      path,
      sizeBytes: sizeOf(file),
      takenMs: file.modifiedAtMs,
      writtenMs: file.modifiedAtMs,
    };
    if (file.kind !== 'snapshot') return { ...found, revision: 0, memberIds: [], peerUrls: [], damage: 'it is empty' };
    const { revision, members = [] } = file.database;
    const peerUrls = members.flatMap(member => member.peerUrls);
    return { ...found, revision, memberIds: members.map(({ id }) => id), peerUrls };
  });
  return { folders: [SNAPSHOTS], list: async () => snapshots, verify: async () => undefined };
}
