import type { MembershipRisk, Risk, ServiceRisk } from '../../core/guard.ts';
import type { ClusterCache, Probe } from '../../core/host.ts';
import type { Cluster, ObservedMember } from '../model/cluster.ts';
import { quorumStatusOf } from '../model/quorum-status.ts';
import { nodeOf, targetOf } from './find-member.ts';

/** How the ID of a member begins that only check mode has added. */
export const ASSUMED_ID = 'assumed';

/**
 * The cluster as it would be after changes that were not made. In check mode, learners are then taken to have been started
 * and to be in sync, because the tasks that see to that were not run either; but for one that a simulated past has added and
 * nothing has started. A restart is over. A voter that BCM starts is up.
 */
export function applyAssumedChanges(
  cluster: Cluster,
  probe: Pick<Probe, 'assumed' | 'check' | 'clusterCache' | 'hostAt'>,
): Cluster {
  const { check, clusterCache } = probe;
  const assumed = probe.assumed
    .filter(risk => !isElsewhere(risk, cluster, clusterCache))
    .map(risk => withMemberNames(risk, cluster, probe));
  if (assumed.length === 0) return cluster;
  const leadership = assumed.findLast(risk => risk.kind === 'leadership');
  const started = (members: readonly ObservedMember[]) => (check ? members.map(startedLearner) : members);
  const members = assumed.reduce(
    (seen, risk, index) => started(membersAfter(seen, risk, cluster, assumed.slice(0, index))),
    started(cluster.members),
  );
  // No read is linearizable once the changes have cost the quorum.
  const losesQuorum = quorumStatusOf(cluster.members).spareVoters >= 0 && quorumStatusOf(members).spareVoters < 0;
  const linearizable = cluster.linearizable && !losesQuorum;
  return { ...cluster, members, linearizable, ...(leadership && { leaderId: leadership.to }) };
}

/** Risks name hosts; the member on a host may have another name. */
function withMemberNames(risk: Risk, { members }: Cluster, probe: Pick<Probe, 'hostAt'>): Risk {
  const names = (hosts: readonly string[]): readonly string[] =>
    hosts.map(host => members.find(member => nodeOf(probe, member) === host)?.name || host);
  if (risk.kind === 'service' || risk.kind === 'start') return { ...risk, hosts: names(risk.hosts) };
  return risk.kind === 'configuration' && risk.starts ? { ...risk, starts: names(risk.starts) } : risk;
}

/** True for a change of another cluster: the way that it is made by has led there. */
function isElsewhere(risk: Risk, { id }: Cluster, { clusterIds }: ClusterCache): boolean {
  if (risk.kind !== 'membership' && risk.kind !== 'service') return false;
  const reached = clusterIds.get(JSON.stringify(risk.access));
  return reached !== undefined && reached !== id;
}

/** A learner that was started and waited for. */
export const startedLearner = (m: ObservedMember): ObservedMember =>
  m.role === 'learner' && !isAddedUnstarted(m) ? { ...m, health: 'healthy' } : m;

/** One that a simulated past has added and nothing has started. */
const isAddedUnstarted = (m: ObservedMember): boolean => m.name === '' && m.id.startsWith(ASSUMED_ID);

function membersAfter(
  members: readonly ObservedMember[],
  risk: Risk,
  cluster: Cluster,
  before: readonly Risk[],
): readonly ObservedMember[] {
  switch (risk.kind) {
    case 'membership':
      return membershipAfter(members, risk, cluster);
    case 'service':
      if (risk.effect === 'restart') return members;
      return members.map(m => (risk.hosts.includes(m.name) ? { ...m, health: 'unhealthy' } : m));
    case 'configuration':
      return withStarted(members, risk.starts ?? [], before);
    case 'start':
      return withStarted(members, risk.hosts, before);
    case 'leadership':
    case 'compaction':
    case 'opaque':
      return members;
  }
}

const withStarted = (members: readonly ObservedMember[], hosts: readonly string[], before: readonly Risk[]) =>
  members.map(m => (hosts.includes(m.name) && hasData(m.name, before) ? { ...m, health: 'healthy' as const } : m));

/** True in check mode for a host on which an earlier task would have stopped etcd, and none would have started it again. */
export function isAssumedStopped({ check, assumed }: Pick<Probe, 'check' | 'assumed'>, host: string): boolean {
  const last = assumed.findLast(
    risk => (risk.kind === 'service' || risk.kind === 'start') && risk.hosts.includes(host),
  );
  return check && last?.kind === 'service' && last.effect !== 'restart';
}

/** False for a member whose data was taken away, and none of its own put in its place: it does not start on nothing. */
function hasData(host: string, before: readonly Risk[]): boolean {
  const last = before.findLast(
    (risk): risk is ServiceRisk =>
      risk.kind === 'service' && (risk.effect === 'wipe' || risk.effect === 'restore') && risk.hosts.includes(host),
  );
  return last === undefined || last.effect === 'restore' || last.replaced === true;
}

/** The members after one change of them. One that is added has an ID that begins with `ASSUMED_ID`. */
export function membershipAfter(
  members: readonly ObservedMember[],
  { change, member, started }: MembershipRisk,
  { id, leaderId }: Pick<Cluster, 'id' | 'leaderId'>,
): readonly ObservedMember[] {
  const target = targetOf(members, { change, member });
  switch (change) {
    case 'add-learner':
    case 'add-voter': {
      if (target) return members;
      const role = change === 'add-learner' ? 'learner' : 'voter';
      const alike = members.find(m => m.id === leaderId)?.status;
      const number = members.filter(m => m.id.startsWith(ASSUMED_ID)).length;
      const memberId = number === 0 ? ASSUMED_ID : `${ASSUMED_ID}-${number + 1}`;
      const added: ObservedMember = {
        id: memberId,
        // It gets its name when it starts.
        name: started === false ? '' : (member.name ?? ASSUMED_ID),
        role,
        peerUrls: member.peerUrl === undefined ? [] : [member.peerUrl],
        clientUrls: [],
        // It has not been started yet.
        health: role === 'learner' ? 'unknown' : 'unhealthy',
        ...(alike && role === 'learner' && started !== false
          ? { status: { ...alike, memberId, role, clusterId: id } }
          : {}),
      };
      return [...members, added];
    }
    case 'promote':
      return members.map(m =>
        m === target ? { ...m, role: 'voter', name: m.name || (member.name ?? ASSUMED_ID) } : m,
      );
    case 'remove':
      return members.filter(m => m !== target);
    case 'update': {
      const { peerUrl } = member;
      return members.map(m => (m === target && peerUrl !== undefined ? { ...m, peerUrls: peerUrl.split(',') } : m));
    }
  }
}
