import type { MembershipRisk, Risk, ServiceRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import type { ClusterCache } from '../../core/survey/cluster-cache.ts';
import { type HostLocator, hostOfMember } from '../../core/survey/placement.ts';
import type { Cluster, Health, ObservedMember } from '../model/cluster.ts';
import { quorumStatusOf } from '../model/quorum-status.ts';
import { nodeOf, targetOf } from './find-member.ts';

/** The ID prefix of a member that was added only in check mode. */
export const ASSUMED_ID = 'assumed';

/**
 * Returns the cluster as it would be after the assumed changes. In check mode, learners count as started and in sync,
 * because the tasks that ensure this were skipped too. The exception is a learner that a simulation added and never
 * started. Restarts count as finished, and a voter that BCM starts counts as up.
 */
export function applyAssumedChanges(cluster: Cluster, probe: Pick<Probe, 'assumed' | 'check'> & HostLocator): Cluster {
  const { check, clusterCache } = probe;
  const assumed = probe.assumed.filter(risk => !targetsOtherCluster(risk, cluster, clusterCache));
  if (assumed.length === 0) return cluster;
  const leadership = assumed.findLast(risk => risk.kind === 'leadership');
  const started = (members: readonly ObservedMember[]) => (check ? members.map(startedLearner) : members);
  const members = assumed.reduce(
    (seen, risk, index) =>
      started(membersAfter(seen, risk, { cluster, locator: probe, check, before: assumed.slice(0, index) })),
    started(cluster.members),
  );
  // If the assumed changes lose the quorum, reads are no longer linearizable.
  const losesQuorum = quorumStatusOf(cluster.members).spareVoters >= 0 && quorumStatusOf(members).spareVoters < 0;
  const linearizable = cluster.linearizable && !losesQuorum;
  return { ...cluster, members, linearizable, ...(leadership && { leaderId: leadership.to }) };
}

/**
 * True if a change targets a different cluster, judging by the cluster ID that was last read with its access settings.
 */
function targetsOtherCluster(risk: Risk, { id }: Cluster, { clusterIds }: ClusterCache): boolean {
  if (risk.kind !== 'membership' && risk.kind !== 'service') return false;
  const reached = clusterIds.get(JSON.stringify(risk.access));
  return reached !== undefined && reached !== id;
}

/** Marks a learner as healthy, as if it had started and caught up, unless a simulation left it unstarted. */
export const startedLearner = (m: ObservedMember): ObservedMember =>
  m.role === 'learner' && !isAddedUnstarted(m) ? { ...m, health: 'healthy' } : m;

/** True for a member that was added in a simulation and never started. */
const isAddedUnstarted = (m: ObservedMember): boolean => m.name === '' && m.id.startsWith(ASSUMED_ID);

interface AssumedPast {
  readonly cluster: Cluster;
  readonly locator: HostLocator;
  readonly check: boolean;
  /** The changes that were assumed earlier. */
  readonly before: readonly Risk[];
}

function membersAfter(
  members: readonly ObservedMember[],
  risk: Risk,
  { cluster, locator, before, check }: AssumedPast,
): readonly ObservedMember[] {
  const withHealth = (health: Health, hosts: readonly string[]): readonly ObservedMember[] =>
    members.map(member => (hosts.includes(nodeOf(locator, member) ?? '') ? { ...member, health } : member));
  // A member cannot start without its data.
  const startable = (hosts: readonly string[]) => hosts.filter(host => dataAfter(before, host) !== false);
  switch (risk.kind) {
    case 'membership':
      return membershipAfter(members, risk, cluster);
    case 'service':
      if (risk.effect !== 'restart') return withHealth('unhealthy', risk.hosts);
      // A restart may be the repair of a member that is down. The real run checks that it was.
      return check && !risk.keepsProcess && !risk.together ? withHealth('healthy', startable(risk.hosts)) : members;
    case 'configuration':
      return withHealth('healthy', startable(risk.starts ?? []));
    case 'start':
      return withHealth('healthy', startable(risk.hosts));
    case 'leadership':
    case 'compaction':
    case 'exposure':
    case 'file':
    case 'unit':
    case 'opaque':
      return members;
  }
}

/**
 * True in check mode for a host on which an earlier task would have stopped etcd, and none would have started it again.
 */
export function isAssumedStopped({ check, assumed }: Pick<Probe, 'check' | 'assumed'>, host: string): boolean {
  const last = assumed.findLast(
    risk => (risk.kind === 'service' || risk.kind === 'start') && risk.hosts.includes(host),
  );
  return check && last?.kind === 'service' && last.effect !== 'restart';
}

/** Returns the hosts on which a change starts, restarts or stops etcd. */
export function switchedHosts(risk: Risk): readonly string[] {
  if (risk.kind === 'configuration') return risk.starts ?? [];
  return risk.kind === 'start' || (risk.kind === 'service' && risk.effect !== 'wipe') ? risk.hosts : [];
}

/** True in check mode for a data directory that an earlier task would have emptied, while etcd stays stopped. */
export function isAssumedEmpty(probe: Probe, path: string): boolean {
  const { assumed, name } = probe;
  const wasEmptied = assumed.some(risk => risk.kind === 'service' && risk.path === path && risk.hosts.includes(name));
  return wasEmptied && isAssumedStopped(probe, name) && dataAfter(assumed, name) === false;
}

/** Whether a host has the data of its member after these changes; undefined if none of them touches its data. */
function dataAfter(changes: readonly Risk[], host: string): boolean | undefined {
  const last = changes.findLast(
    (risk): risk is ServiceRisk =>
      risk.kind === 'service' && (risk.effect === 'wipe' || risk.effect === 'restore') && risk.hosts.includes(host),
  );
  return last && (last.effect === 'restore' || last.replaced === true);
}

/**
 * Returns whether a host would have its member's data after the changes assumed so far. A member that is added or
 * promoted gets its data from the others.
 */
export function assumedData(probe: Pick<Probe, 'assumed'> & HostLocator, host: string): boolean | undefined {
  const lastAddition = probe.assumed.findLastIndex(risk => addsHost(probe, risk, host));
  return dataAfter(probe.assumed.slice(lastAddition + 1), host) ?? (lastAddition >= 0 || undefined);
}

/** True if a learner is assumed to be added on this host, and nothing that follows may have started it. */
export function awaitsFirstStart(probe: Pick<Probe, 'assumed'> & HostLocator, host: string): boolean {
  const mayStart = (risk: Risk): boolean =>
    risk.kind === 'opaque' || risk.kind === 'start' || (risk.kind === 'configuration' && risk.starts !== undefined);
  const last = probe.assumed.findLast(risk => addsHost(probe, risk, host) || mayStart(risk));
  return last?.kind === 'membership' && last.change === 'add-learner';
}

const addsHost = (locator: HostLocator, risk: Risk, host: string): boolean =>
  risk.kind === 'membership' &&
  (risk.change.startsWith('add') || risk.change === 'promote') &&
  (hostOfMember(locator, '', [risk.member.peerUrl ?? '']) ?? risk.member.name) === host;

/** Returns the member list after one membership change. An added member gets an ID that begins with `ASSUMED_ID`. */
export function membershipAfter(
  members: readonly ObservedMember[],
  { change, member, started, startsLearner }: MembershipRisk,
  { id, leaderId }: Pick<Cluster, 'id' | 'leaderId'>,
): readonly ObservedMember[] {
  const target = targetOf(members, { change, member });
  switch (change) {
    case 'add-learner':
    case 'add-voter': {
      if (target) return members;
      const role = change === 'add-learner' ? 'learner' : 'voter';
      const leaderStatus = members.find(m => m.id === leaderId)?.status;
      const number = members.filter(m => m.id.startsWith(ASSUMED_ID)).length;
      const memberId = number === 0 ? ASSUMED_ID : `${ASSUMED_ID}-${number + 1}`;
      const added: ObservedMember = {
        id: memberId,
        // A member has no name until it starts.
        name: started === false ? '' : (member.name ?? ASSUMED_ID),
        role,
        peerUrls: member.peerUrl === undefined ? [] : [member.peerUrl],
        clientUrls: [],
        // The new member has not been started yet.
        health: role === 'learner' ? 'unknown' : 'unhealthy',
        status:
          leaderStatus && role === 'learner' && started !== false
            ? { ...leaderStatus, memberId, role, clusterId: id }
            : undefined,
      };
      return [...members, startsLearner ? startedLearner(added) : added];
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
