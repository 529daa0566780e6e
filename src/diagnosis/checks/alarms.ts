// Checks etcd's alarms and the space left in its databases.
import { offer } from '../../core/commands/choice.ts';
import { formatCommand } from '../../core/commands/next-command.ts';
import { formatBytes } from '../../core/units/bytes.ts';
import { type ObservedMember, revisionOf } from '../../etcd/model/cluster.ts';
import { supports } from '../../platforms/registry.ts';
import type { Finding } from '../finding.ts';
import type { NodeState, PlacedMember } from '../situation.ts';
import { type Check, type ClusterEvidence, nodeOfMember, WITHOUT_QUORUM } from './check.ts';
import { OUTLIER_FACTOR } from './service/usage.ts';

/** etcd's default database quota. */
const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;
const NEAR = 0.8;

/** A negative quota means that there is no limit. */
const quotaOf = (setting: string | undefined): number =>
  Number(setting) < 0 ? Number.POSITIVE_INFINITY : Number(setting) || DEFAULT_QUOTA_BYTES;

/** Returns the size of the largest database, the space that the data need, and the smallest quota among the members. */
export function spaceOf(members: readonly ObservedMember[], nodes: readonly Pick<NodeState, 'report'>[]) {
  const statuses = members.flatMap(({ status }) => status ?? []);
  const quotas = nodes.flatMap(({ report }) => (report ? quotaOf(report.settings.get('quota-backend-bytes')) : []));
  const [most = 0, next = most] = statuses.map(one => one.dbInUseBytes ?? one.dbSizeBytes).toSorted((a, b) => b - a);
  return {
    sizeBytes: Math.max(0, ...statuses.map(status => status.dbSizeBytes)),
    // The pages that a reader has held on one member count as used until its next write.
    inUseBytes: most >= OUTLIER_FACTOR * next ? next : most,
    quotaBytes: quotas.length > 0 ? Math.min(...quotas) : DEFAULT_QUOTA_BYTES,
  };
}

export const isNearQuota = (bytes: number, quotaBytes: number): boolean => bytes > quotaBytes * NEAR;

/**
 * True if the database is already compacted and a defragmentation would not help: it would free less than a tenth, or
 * leave the database near its quota.
 */
export function isFullOfData(space: ReturnType<typeof spaceOf>, isCompacted = false): boolean {
  const { sizeBytes, inUseBytes, quotaBytes } = space;
  return isCompacted && (isNearQuota(inUseBytes, quotaBytes) || sizeBytes - inUseBytes < sizeBytes / 10);
}

/** True if all alarms are about space, and each member that raised one is gone or is known to have room again. */
export function hasOnlyStaleAlarms(evidence: ClusterEvidence): boolean {
  const { alarms, members } = evidence.cluster;
  const { sizeBytes, quotaBytes } = spaceOf(members, evidence.nodes);
  if (alarms.length === 0 || isNearQuota(sizeBytes, quotaBytes)) return false;
  const hasRoom = (member: PlacedMember): boolean => {
    const running = nodeOfMember(evidence, member)?.report?.host?.running;
    return running !== undefined && !isNearQuota(sizeBytes, quotaOf(running.values.get('quota-backend-bytes')?.value));
  };
  const isOfMember = ({ memberId }: (typeof alarms)[number]): boolean => members.some(({ id }) => id === memberId);
  return alarms.every(({ kind }) => kind === 'NOSPACE') && (!alarms.some(isOfMember) || members.every(hasRoom));
}

/** `/health` fails during the alarm NOSPACE, unless the request excludes that alarm. */
function killingProbes({ nodes }: ClusterEvidence): readonly string[] {
  const killed = nodes.filter(({ report }) =>
    /^\/health(?!.*exclude=NOSPACE)/.test(report?.traits.get('livenessProbe.httpGet.path') ?? ''),
  );
  if (killed.length === 0) return [];
  const names = killed.map(({ name }) => name).join(', ');
  return [
    `during this alarm, the kubelet keeps killing etcd on ${names}, because its livenessProbe asks for /health without ?exclude=NOSPACE`,
  ];
}

/** The database fills again unless its cause is found, and the number of keys does not show that. */
const describeContents = ({ site }: ClusterEvidence): readonly string[] => [
  `to see what fills it: ${formatCommand({ report: 'inspect' }, site)}`,
];

/** A smaller database is no burden, however much of it is history. */
const LARGE_BYTES = 100_000_000;

/** Reports a large database whose keys were mostly overwritten or deleted, and whose history nothing removes. */
export function growingHistory({
  cluster,
  metrics,
  nodes,
  apiServers = [],
  site,
}: ClusterEvidence): Finding | undefined {
  const { inUseBytes, quotaBytes } = spaceOf(cluster.members, nodes);
  const [history] = [...(metrics?.values() ?? [])].flatMap(one => one.history ?? []);
  const isLarge = inUseBytes >= LARGE_BYTES || isNearQuota(inUseBytes, quotaBytes);
  if (!history || history.wasCompacted || !isLarge || revisionOf(cluster) <= 2 * history.keys + 10) return undefined;
  const retains = ({ report }: NodeState): boolean =>
    /[1-9]/.test(report?.traits.get('--auto-compaction-retention') ?? '');
  if (apiServers.length > 0 || nodes.some(retains)) return undefined;
  const options = '{"auto-compaction-retention":"1h"}';
  const setting = offer('To set it', { playbook: 'set-options', inputs: { options } });
  return {
    kind: 'history-grows',
    text: `nothing compacts the history of etcd: ${revisionOf(cluster)} revisions of ${history.keys} keys take ${formatBytes(inUseBytes, ' ')}, and every write adds to that`,
    note: 'Unless a client needs all old revisions, set --auto-compaction-retention on all members',
    choices: supports(site.cluster, 'set-options') ? [setting] : [],
  };
}

function mostlyEmpty({ cluster, nodes, site }: ClusterEvidence): readonly string[] {
  const { sizeBytes, inUseBytes } = spaceOf(cluster.members, nodes);
  const freeBytes = sizeBytes - inUseBytes;
  if (freeBytes < Math.max(LARGE_BYTES, inUseBytes)) return [];
  return [
    `${formatBytes(freeBytes, ' ')} of the largest database are unused. To give that space back: ${formatCommand({ playbook: 'defragment' }, site)}`,
  ];
}

/** Reports a v2 store that every Raft snapshot has to copy. No quota limits it, and it is not part of the database. */
export function largeV2Store({ nodes }: ClusterEvidence): Finding | undefined {
  const bytes = Math.max(0, ...nodes.map(({ report }) => report?.data.raftSnapshotBytes ?? 0));
  if (bytes < LARGE_BYTES) return undefined;
  return {
    kind: 'v2-store-large',
    text: `the keys of the v2 API take ${formatBytes(bytes, ' ')}; etcd copies them all in memory at each Raft snapshot, which delays it`,
    note: 'Keep --enable-v2 until you have deleted those keys or moved them to v3. This warning ends with the next Raft snapshot after that',
    choices: [offer('To list them', 'ETCDCTL_API=2 etcdctl ls --recursive')],
  };
}

const inBytes = (bytes: number): string => formatBytes(bytes, ' ');

export function spaceFindings(evidence: ClusterEvidence): Finding | undefined {
  const { cluster, nodes, isCompacted } = evidence;
  const space = spaceOf(cluster.members, nodes);
  const [size, inUse, quota] = [space.sizeBytes, space.inUseBytes, space.quotaBytes].map(inBytes);
  if (hasOnlyStaleAlarms(evidence)) {
    const text = `etcd accepts no writes (alarm NOSPACE), although its database has only ${size}: there is room now, and only the alarm is left`;
    return { kind: 'quota-exceeded', text };
  }
  const isByData = isFullOfData(space, isCompacted);
  const contents = describeContents(evidence);
  if (cluster.alarms.some(({ kind }) => kind === 'NOSPACE')) {
    const text = `etcd accepts no writes (alarm NOSPACE): its database has ${size}, and the quota is ${quota}${isByData ? '. A defragmentation would not free enough' : ''}`;
    return { kind: 'quota-exceeded', text, evidence: [...killingProbes(evidence), ...contents] };
  }
  if (space.sizeBytes >= space.quotaBytes) {
    const text = `the next write raises the alarm NOSPACE: the database of etcd has ${size}, and the quota is ${quota}`;
    return { kind: 'quota-exceeded', text, evidence: contents };
  }
  if (!isNearQuota(space.sizeBytes, space.quotaBytes)) return undefined;
  const amount = isByData ? `the data in etcd take ${inUse}` : `the database of etcd has ${size}`;
  const text = `${amount}; at ${quota} it accepts no more writes`;
  return { kind: isByData ? 'quota-small' : 'quota-near', text, evidence: contents };
}

export function corruptionAlarm({ cluster }: ClusterEvidence): Finding | undefined {
  const alarms = new Set(cluster.alarms.map(({ kind }) => kind).filter(kind => kind !== 'NOSPACE'));
  if (alarms.size === 0) return undefined;
  const text = `etcd accepts no writes (alarm ${[...alarms].join(', ')}): it has found that its members hold different data`;
  return { kind: 'alarm-raised', text };
}

export const checkAlarms: Check = evidence => {
  const { cluster, nodes } = evidence;
  const { sizeBytes, quotaBytes } = spaceOf(cluster.members, nodes);
  const quota = Number.isFinite(quotaBytes) ? ` of ${inBytes(quotaBytes)}` : '';
  const proof = `there is no alarm; the database has ${inBytes(sizeBytes)}${quota}`;
  if (!cluster.linearizable) return { gaps: [WITHOUT_QUORUM], proof };
  return { remarks: spaceFindings(evidence) ? [] : mostlyEmpty(evidence), proof };
};
