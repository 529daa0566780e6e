import type { Cluster, ObservedMember } from '../etcd/model/cluster.ts';
import { displayName, isStarted, learnersOf, votersOf } from '../etcd/model/cluster.ts';
import { quorumOf, quorumStatusOf } from '../etcd/model/quorum-status.ts';
import { clusterApart, withoutHearsay } from './apart.ts';
import type { Cause, CertificateExpires, EtcdStopped, NodeOff, RecoverySource } from './cause.ts';
import { CLOCK_LIMIT_MS, type Expected, whatThreatens, whyMemberIsDown } from './node-causes.ts';
import { wrongPeerUrl } from './peer-url.ts';
import type { MemberHash, NodeState, Situation, UnfinishedRun } from './situation.ts';
import { isLate } from './snapshot-schedule.ts';
import { withSurvivor } from './started-empty.ts';

/** etcd's own, where it is not told another. */
const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;
const NEAR = 0.8;

/**
 * In this order causes are seen to: what only takes time; what puts a member back to work without touching its data; what only a person
 * with the hardware can do; what the cluster has to be whole for; and last what gives up data or members.
 */
const ORDER = [
  ...(['run-active', 'cluster-apart', 'lock-broken', 'node-starting', 'etcd-starting'] as const),
  ...(['new-cluster-forced', 'api-server-hangs', 'overlay-emptied', 'etcd-stopped', 'unit-masked'] as const),
  ...(['peer-url-wrong', 'etcd-hangs', 'certificate-wrong'] as const),
  ...(['not-mounted', 'need-failed', 'unit-missing', 'data-elsewhere'] as const),
  ...(['node-slow', 'login-fails', 'port-blocked'] as const),
  ...([
    'disk-full',
    'storage-fault',
    'clock-wrong',
    'own-clock-wrong',
    'option-wrong',
    'node-off',
    'node-unreachable',
  ] as const),
  ...(['quota-exceeded', 'run-unfinished', 'awaits-restore', 'no-leader', 'etcd-crashes'] as const),
  ...(['started-empty', 'majority-lost', 'learner-unwanted', 'voter-never-started', 'host-unknown'] as const),
  ...(['data-corrupt', 'data-gone', 'data-differ', 'removed-member-runs'] as const),
  ...([
    'learner-wanted',
    'voters-few',
    'data-deleted',
    'outside-overlay',
    'quota-near',
    'quota-small',
    'certificate-expires',
    'etcd-unsteady',
    'snapshot-failed',
    'snapshot-missed',
  ] as const),
] satisfies Cause['kind'][];

/** Why the cluster is not as it should be; the one to see to first is the first. Empty where all is well. */
export function findCauses(given: Situation, givenNowMs: number): readonly Cause[] {
  const ownOffsetMs = ownClockOffset(given.nodes);
  const situation = { ...given, nodes: given.nodes.map(node => withoutOffset(node, ownOffsetMs)) };
  const nowMs = givenNowMs - ownOffsetMs;
  const { lock, brokenLock, unfinishedRun, cluster, hangingApiServers: hosts = [] } = situation;
  // What it tells of the members is not to be believed.
  const apart = clusterApart(situation.nodes);
  const right = { ...situation, nodes: withoutHearsay(situation.nodes) };
  const causes: readonly Cause[] = [
    ...(lock ? [{ kind: 'run-active', holder: lock } as const] : []),
    ...(brokenLock ? [{ kind: 'lock-broken', ...brokenLock } as const] : []),
    ...(unfinishedRun ? [{ kind: 'run-unfinished', run: unfinishedRun } as const] : []),
    ...(hosts.length > 0 ? [{ kind: 'api-server-hangs', hosts } as const] : []),
    ...(ownOffsetMs === 0 ? [] : [{ kind: 'own-clock-wrong', offsetMs: ownOffsetMs } as const]),
    ...aboutSnapshots(situation, nowMs),
    ...(apart
      ? [apart]
      : withSurvivor(cluster ? withCluster(right, cluster, nowMs) : withoutCluster(right, nowMs), situation)),
  ];
  return withSharedCauses(causes)
    .filter(cause => !unfinishedRun || !isHalfDone(cause, unfinishedRun))
    .toSorted((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind));
}

function aboutSnapshots({ snapshotSchedule: schedule }: Situation, nowMs: number): readonly Cause[] {
  if (schedule === undefined) return [];
  if (schedule === 'lost') return [{ kind: 'snapshot-missed' }];
  if (schedule.failure) return [{ kind: 'snapshot-failed', schedule, failure: schedule.failure }];
  return !schedule.isActive || isLate(schedule, nowMs) ? [{ kind: 'snapshot-missed', schedule }] : [];
}

/**
 * How far the clock of this machine is ahead; 0 if it is right. It is the one that is wrong where the clocks of several nodes agree with
 * each other, and not with it.
 */
function ownClockOffset(nodes: readonly NodeState[]): number {
  const offsets = nodes.filter(({ report }) => report).map(({ clockOffsetMs }) => clockOffsetMs);
  const [first = 0] = offsets;
  const agree = offsets.length > 1 && offsets.every(offset => Math.abs(offset - first) < CLOCK_LIMIT_MS);
  return agree && offsets.every(offset => Math.abs(offset) > CLOCK_LIMIT_MS) ? -first : 0;
}

const withoutOffset = (node: NodeState, ownOffsetMs: number): NodeState =>
  ownOffsetMs === 0 || !node.report ? node : { ...node, clockOffsetMs: node.clockOffsetMs + ownOffsetMs };

/** What several nodes have in common is one cause, which can be fixed on all of them at once. */
function withSharedCauses(causes: readonly Cause[]): readonly Cause[] {
  const stopped = causes
    .filter(cause => cause.kind === 'etcd-stopped')
    .toSorted((a, b) => a.node.localeCompare(b.node));
  const off = causes.filter(cause => cause.kind === 'node-off');
  const expiring = causes
    .filter(cause => cause.kind === 'certificate-expires')
    .toSorted((a, b) => a.daysLeft - b.daysLeft);
  const others = causes.filter(cause => ![...stopped, ...off, ...expiring].some(one => one === cause));
  return [...asOne(stopped), ...asOne(off), ...asOne(expiring), ...others];
}

function asOne<C extends EtcdStopped | NodeOff | CertificateExpires>(causes: readonly C[]): readonly C[] {
  const [first, ...others] = causes;
  return first && others.length > 0 ? [{ ...first, others: others.map(({ node }) => node) }] : causes;
}

const HALF_DONE: ReadonlySet<Cause['kind']> = new Set([
  ...(['etcd-stopped', 'overlay-emptied', 'outside-overlay', 'majority-lost'] as const),
  ...([
    'learner-unwanted',
    'learner-wanted',
    'voters-few',
    'data-gone',
    'removed-member-runs',
    'cluster-apart',
  ] as const),
]);

/** True for what an unfinished run left half done: its resume ends it. */
function isHalfDone(cause: Cause, { nodes }: UnfinishedRun): boolean {
  if (!HALF_DONE.has(cause.kind)) return false;
  const touched = 'nodes' in cause ? cause.nodes : 'node' in cause ? [cause.node] : [];
  return cause.kind === 'voters-few' || touched.some(node => node !== undefined && nodes.includes(node));
}

function withCluster(situation: Situation, cluster: Cluster, nowMs: number): readonly Cause[] {
  const { members } = cluster;
  const { nodes } = situation;
  const standing = quorumStatusOf(members);
  const nodeOf = finderIn(nodes);
  const learner = learnersOf(members).flatMap(one => nodeOf(one)?.name ?? []);
  const [replacement] = [...learner, ...situation.spares];
  const expected: Expected = {
    cluster,
    nowMs,
    ...(replacement === undefined ? {} : { replacement }),
    ...(standing.voters - standing.healthy > 1 ? { amongOthers: true } : {}),
  };
  const ofVoters = votersOf(members).flatMap((member): readonly Cause[] => {
    const node = nodeOf(member);
    const misplaced = cluster.linearizable && node?.report && wrongPeerUrl(node, node.report, member);
    if (member.health === 'healthy')
      return node ? [...whatThreatens(node, expected), ...(misplaced ? [misplaced] : [])] : [];
    if (!isStarted(member)) return [{ kind: 'voter-never-started', ...whoIs(member, node) }];
    if (!node) return [{ kind: 'host-unknown', id: member.id, name: member.name }];
    const cause = whyMemberIsDown(node, { ...expected, member });
    if (cause?.kind === 'etcd-hangs' && misplaced) return [misplaced];
    const backup = situation.stoppedForBackup?.find(one => one.node === node.name);
    const isStopped = cause?.kind === 'etcd-stopped' || cause?.kind === 'data-gone';
    if (backup && isStopped && node.role === null && cluster.linearizable)
      return [{ kind: 'awaits-restore', ...backup }];
    return cause ? [cause] : [];
  });
  if (!cluster.linearizable) return withoutQuorum(ofVoters, standing.voters, situation);
  return [
    ...ofVoters,
    ...(cluster.leaderId === undefined ? [{ kind: 'no-leader' } as const] : []),
    ...aboutSpace(cluster, situation),
    ...aboutHashes(situation.hashes ?? [], members),
    ...nodes.filter(node => isLeftOver(node, members, nodeOf)).map(removedMember),
    ...aboutLearners(situation, cluster, { nodeOf, expected }),
    ...aboutNumbers(situation, members),
  ];
}

type NodeOf = (member: ObservedMember) => NodeState | undefined;

/** By its name, which is that of its node with BCM, or by an address in its URLs. */
function finderIn(nodes: readonly NodeState[]): NodeOf {
  return ({ name, peerUrls, clientUrls }) => {
    const hosts = [...peerUrls, ...clientUrls].map(url => URL.parse(url)?.hostname ?? '');
    return (
      nodes.find(node => node.name === name) ??
      nodes.find(({ name: host, address }) => hosts.some(h => h === address || h === host))
    );
  };
}

const removedMember = ({ name }: NodeState): Cause => ({ kind: 'removed-member-runs', node: name });
const whoIs = ({ id, peerUrls }: ObservedMember, node: NodeState | undefined) => ({
  id,
  url: peerUrls[0] ?? '',
  ...(node ? { node: node.name } : {}),
});

/** No member, and etcd runs there all the same, or BCM goes on starting it. */
function isLeftOver(node: NodeState, members: readonly ObservedMember[], nodeOf: NodeOf): boolean {
  if (members.some(member => nodeOf(member) === node)) return false;
  const state = node.report?.unit.state;
  return state === 'active' || state === 'activating' || (node.role !== null && node.role !== undefined);
}

/** What the databases take, and what they may take. Bytes. */
export function spaceOf(members: readonly ObservedMember[], nodes: readonly Pick<NodeState, 'report'>[]) {
  const statuses = members.flatMap(({ status }) => (status ? [status] : []));
  const quotas = nodes.flatMap(({ report }) =>
    report ? [Number(report.settings.get('quota-backend-bytes') ?? 0) || DEFAULT_QUOTA_BYTES] : [],
  );
  return {
    sizeBytes: Math.max(0, ...statuses.map(status => status.dbSizeBytes)),
    inUseBytes: Math.max(0, ...statuses.map(status => status.dbInUseBytes ?? status.dbSizeBytes)),
    quotaBytes: quotas.length > 0 ? Math.min(...quotas) : DEFAULT_QUOTA_BYTES,
  };
}

export const isNear = (bytes: number, quotaBytes: number): boolean => bytes > quotaBytes * NEAR;

function aboutSpace(cluster: Cluster, { nodes, isCompacted = false }: Situation): readonly Cause[] {
  const { sizeBytes, inUseBytes, quotaBytes } = spaceOf(cluster.members, nodes);
  // A defragmentation would give less than a tenth back.
  const byData = isCompacted && (isNear(inUseBytes, quotaBytes) || sizeBytes - inUseBytes < sizeBytes / 10);
  if (cluster.alarms.some(alarm => alarm.kind === 'NOSPACE'))
    return [{ kind: 'quota-exceeded', sizeBytes, quotaBytes, byData }];
  if (!isNear(sizeBytes, quotaBytes)) return [];
  return [byData ? { kind: 'quota-small', inUseBytes, quotaBytes } : { kind: 'quota-near', sizeBytes, quotaBytes }];
}

/** Which voter is alone with its data, where a majority agrees. */
function aboutHashes(hashes: readonly MemberHash[], members: readonly ObservedMember[]): readonly Cause[] {
  const groups = Map.groupBy(hashes, ({ hash }) => hash);
  if (groups.size < 2) return [];
  const largest = Math.max(...[...groups.values()].map(group => group.length));
  const nameOf = (id: string): string => {
    const member = members.find(m => m.id === id);
    return member ? displayName(member) : id;
  };
  const odd = largest * 2 > hashes.length ? hashes.find(({ hash }) => groups.get(hash)?.length !== largest) : undefined;
  const all = hashes.map(({ memberId }) => nameOf(memberId));
  return [{ kind: 'data-differ', members: all, ...(odd ? { node: nameOf(odd.memberId) } : {}) }];
}

/** What can keep a learner that is wanted from being promoted, and is worth putting right. */
const CURABLE: ReadonlySet<Cause['kind']> = new Set([
  'new-cluster-forced',
  ...(['etcd-starting', 'etcd-stopped', 'etcd-hangs', 'disk-full', 'certificate-wrong', 'clock-wrong'] as const),
]);

/** A learner is wanted where its vote makes their number odd; and nobody can be promoted while a voter is down. */
function aboutLearners(
  { spares }: Situation,
  { members }: Cluster,
  { nodeOf, expected }: { readonly nodeOf: NodeOf; readonly expected: Expected },
): readonly Cause[] {
  const { voters, healthy } = quorumStatusOf(members);
  return learnersOf(members).map(member => {
    const node = nodeOf(member);
    const started = isStarted(member);
    const unwanted: Cause = { kind: 'learner-unwanted', started, ...whoIs(member, node) };
    const more = voters === 1 ? spares.slice(0, 1) : [];
    if (!node?.report || healthy < voters || voters > 2 || (voters + 1 + more.length) % 2 === 0) return unwanted;
    const fault = started && member.health !== 'healthy' ? whyMemberIsDown(node, { ...expected, member }) : undefined;
    if (fault) return CURABLE.has(fault.kind) ? fault : unwanted;
    return {
      kind: 'learner-wanted',
      node: node.name,
      nodes: [...votersOf(members).map(displayName), node.name, ...more],
    };
  });
}

/** Fewer voters than would be as easy to have, all healthy, and nobody on the way to be another. */
function aboutNumbers({ spares }: Situation, members: readonly ObservedMember[]): readonly Cause[] {
  const { voters, healthy, learners } = quorumStatusOf(members);
  const more = voters === 1 ? 2 : 1 - (voters % 2);
  if (more === 0 || healthy < voters || learners > 0 || (voters > 2 && spares.length === 0)) return [];
  return [{ kind: 'voters-few', voters: votersOf(members).map(displayName), spares: spares.slice(0, more) }];
}

const LOST: ReadonlySet<Cause['kind']> = new Set([
  ...(['data-corrupt', 'data-gone', 'host-unknown', 'voter-never-started'] as const),
]);

/** Without quorum no member can be replaced: those that can come back must, and where they are too few, only a new cluster helps. */
function withoutQuorum(causes: readonly Cause[], voters: number, situation: Situation): readonly Cause[] {
  const { nodes } = situation;
  const lost = causes.filter(cause => LOST.has(cause.kind));
  const isOutside = (cause: Cause) =>
    cause.kind === 'etcd-stopped' && nodes.some(({ name, role }) => name === cause.node && role === null);
  const outside = causes.filter(isOutside).map(whom);
  const names = lost.map(whom);
  const reachable = nodes.filter(({ report }) => report).map(node => node.name);
  const odd = reachable.length % 2 === 1 ? reachable : reachable.slice(0, -1);
  const silent = nodes.filter(({ report }) => !report).map(node => node.name);
  const remains = { nodes: odd, silent, ...newestData(situation, names) };
  const [certificate, ...otherCertificates] = causes.filter(cause => cause.kind === 'certificate-wrong');
  const others = causes
    .filter(cause => !LOST.has(cause.kind) && !isOutside(cause) && !otherCertificates.some(one => one === cause))
    .map((cause): Cause => {
      if (cause === certificate) return { ...certificate, others: otherCertificates.map(({ node }) => node) };
      const isAway = cause.kind === 'node-off' || cause.kind === 'node-unreachable' || cause.kind === 'storage-fault';
      return isAway ? { ...cause, remains } : cause;
    });
  if (outside.length > 0) others.push({ kind: 'overlay-emptied', nodes: outside });
  // The others are enough for a quorum, and nothing keeps them from it.
  if (voters - lost.length >= quorumOf(voters))
    return others.length > 0 || lost.length === 0 ? others : [{ kind: 'no-leader' }];
  return [...others, { kind: 'majority-lost', lost: names, ...remains }];
}

/** A member may hold what was acknowledged after the last snapshot. */
function newestData({ nodes, snapshot }: Situation, lost: readonly string[]): Pick<RecoverySource, 'newest'> {
  const writtenMs = ({ report }: NodeState): number => (report?.data.owner ? report.data.writtenMs : 0);
  const [newest] = nodes.filter(({ name }) => !lost.includes(name)).toSorted((a, b) => writtenMs(b) - writtenMs(a));
  if (newest && writtenMs(newest) > (snapshot?.writtenMs ?? 0)) return { newest: { node: newest.name } };
  return snapshot ? { newest: { snapshot: snapshot.path } } : {};
}

/** Whom a cause is about, as people call it. */
function whom(cause: Cause): string {
  if ('node' in cause && cause.node !== undefined) return cause.node;
  return 'url' in cause ? cause.url : 'name' in cause ? cause.name : '';
}

/** Nobody tells the members: those on which BCM runs etcd are taken for them, and whom their logs name. */
function withoutCluster(situation: Situation, nowMs: number): readonly Cause[] {
  const { nodes } = situation;
  const expected = nodes.filter(node => node.role || node.report?.data.owner);
  const causes = expected.flatMap(node => whyMemberIsDown(node, { nowMs }) ?? []);
  const hosts = new Set(expected.flatMap(({ name, address }) => [name, address]));
  const peers = new Map(nodes.flatMap(({ report }) => [...(report?.peers ?? [])]));
  const absent = [...peers].filter(([, url]) => !hosts.has(URL.parse(url)?.hostname ?? ''));
  const neverStarted = absent.map(([id, url]): Cause => ({ kind: 'voter-never-started', id, url }));
  // Without a sign of any member there is nothing that could be lost.
  if (expected.length + absent.length === 0) return [];
  return withoutQuorum([...causes, ...neverStarted], expected.length + absent.length, situation);
}
