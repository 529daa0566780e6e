import { describeService, describeTolerance, WITHOUT_QUORUM } from '../core/survey/service.ts';
import { isBroken } from '../etcd/client/paths/follow.ts';
import { allFollowOneLeader, votersOf } from '../etcd/model/cluster.ts';
import { listHosts, serves } from '../etcd/model/histories/describe.ts';
import { observedQuorumStatus, quorumOf } from '../etcd/model/quorum-status.ts';
import { isValidFor } from '../facts/certificate.ts';
import { hostsOf } from '../facts/host/node-report.ts';
import { platformOf } from '../platforms/registry.ts';
import { answersOtherClients, type ClusterEvidence, examinedMembers, labelOf, nodeOfMember } from './checks/check.ts';
import { refusesWrites } from './checks/compare.ts';
import { whoIsLockedOut } from './checks/network/clients.ts';
import { isHalfRestored } from './checks/other-clusters.ts';
import { isSplitOpen } from './checks/split/histories.ts';
import type { NodeState, PlacedCluster, PlacedMember } from './situation.ts';

/**
 * Describes how clients are affected and how close the cluster is to failing further. `unknown` means that quorate has
 * too little evidence.
 */
export interface Impact {
  readonly service: 'read-write' | 'read-only' | 'down' | 'unknown';
  readonly text: string;
}

export const NO_QUORUM: Impact = { service: 'down', text: WITHOUT_QUORUM };

export function impactOf(evidence: ClusterEvidence): Impact {
  const { cluster, undecided } = evidence;
  if (isHalfRestored(evidence))
    return { service: 'down', text: 'clients can neither read nor write: a restore was interrupted' };
  const ofSplit = impactOfSplit(evidence);
  if (ofSplit) return ofSplit;
  if (undecided)
    return {
      service: 'unknown',
      text: `it is unknown which of ${undecided.length} clusters on these hosts is the right one`,
    };
  const lockedOut = cluster.linearizable ? whoIsLockedOut(evidence.paths ?? []) : undefined;
  if (lockedOut !== undefined)
    return {
      service: 'down',
      text: `${lockedOut} can neither read nor write: there is a quorum, but they reach no member`,
    };
  if (cluster.linearizable) return impactWithQuorum(cluster, whoRefusesWrites(evidence));
  if (allFollowOneLeader(cluster) && evidence.cannotAsk === undefined)
    return { service: 'down', text: 'clients can neither read nor write: there is a leader, but requests time out' };
  const voters = votersOf(cluster.members);
  const unseen = voters.filter(member => mayServe(member, evidence));
  if (voters.length > 0 && unseen.length < quorumOf(voters.length)) return NO_QUORUM;
  const why = unseen.length > 0 ? `${unseen.map(labelOf).toSorted().join(', ')} can't be asked` : 'no member was found';
  return { service: 'unknown', text: `it is unknown whether clients can read and write: ${why}` };
}

/** Two histories are the first thing to know, unless the one that has lost is already out of the way. */
function impactOfSplit(evidence: ClusterEvidence): Impact | undefined {
  const { histories = [] } = evidence;
  const serving = histories.filter(serves);
  if (serving.length > 1) {
    const sides = serving.map(history => `on ${listHosts([history])}`).join(' and ');
    return {
      service: 'read-write',
      text: `clients can read and write, but get different histories of the data ${sides}`,
    };
  }
  if (!isSplitOpen(evidence)) return undefined;
  if (serving.length === 0) return { service: 'down', text: `${NO_QUORUM.text}, and the data have two histories` };
  const others = listHosts(histories.filter(history => !serves(history)));
  const text = `clients can read and write on ${listHosts(serving)}, but another history of the data is on ${others}`;
  return { service: 'read-write', text };
}

const whoRefusesWrites = (evidence: ClusterEvidence): readonly PlacedMember[] =>
  examinedMembers(evidence).flatMap(({ member, node }) => (refusesWrites(node) ? [member] : []));

export function impactWithQuorum(cluster: PlacedCluster, refusing: readonly PlacedMember[] = []): Impact {
  const voters = votersOf(cluster.members);
  const status = observedQuorumStatus(cluster);
  const margin = describeTolerance(status);
  const alarms = [...new Set(cluster.alarms.map(({ kind }) => kind))];
  if (alarms.length > 0) return { service: 'read-only', text: describeService(status, alarms) };
  if (refusing.length === 0) return { service: 'read-write', text: describeService(status) };
  if (voters.every(voter => refusing.includes(voter) || !isHealthy(voter)))
    return { service: 'read-only', text: `clients can read, but etcd accepts no writes; ${margin}` };
  const names = refusing.map(labelOf).toSorted().join(', ');
  return { service: 'read-write', text: `clients can read, and write except through ${names}; ${margin}` };
}

const isHealthy = ({ health }: PlacedMember): boolean => health === 'healthy';

/** True if a member that quorate cannot reach may still be serving other clients. */
function mayServe(member: PlacedMember, evidence: ClusterEvidence): boolean {
  if (member.status) return evidence.cannotAsk !== undefined && member.status.leaderId !== undefined;
  if (member.name === '') return false;
  if (answersOtherClients(member, evidence)) return true;
  const node = nodeOfMember(evidence, member);
  const isShut = evidence.paths?.some(
    path => path.user === 'client' && path.memberId === member.id && isBroken(path) && path.end !== 'answer',
  );
  const hasPeers = evidence.paths?.some(
    path => path.user === 'peer' && path.memberId === member.id && path.end === 'open',
  );
  if (node?.report)
    return (
      node.report.unit.hasProcess &&
      (evidence.cannotAsk !== undefined || Boolean(isShut && hasPeers) || servesOnlyLocally(node, evidence))
    );
  return node?.deviceStatus !== 'DOWN' || node.loginProblem !== undefined || node.isSlow === true;
}

/** A single member whose certificate lacks its address fails quorate's check, but its API server asks at the loopback address. */
function servesOnlyLocally(node: NodeState, { cluster, site }: ClusterEvidence): boolean {
  const { report } = node;
  const certificate = report?.certificate;
  if (!certificate || cluster.members.length > 1 || !platformOf(site.cluster).traits.local_api_servers) return false;
  return hostsOf(node, report).some(host => !isValidFor(certificate, host));
}
