import type { Cluster, ObservedMember } from './cluster.ts';
import { displayName, isStarted, votersOf } from './cluster.ts';
import { quorumStatusOf } from './quorum-status.ts';

/**
 * A condition that must not exist while a cluster is changed. A change needs linearizable reads on each voter, one
 * leader, one cluster and no alarm.
 */
export interface Problem {
  readonly kind: 'no-quorum' | 'voter-down' | 'wrong-cluster' | 'no-leader' | 'alarm';
  /** The ID of the affected member. */
  readonly id?: string;
  readonly text: string;
}

/** Returns the problems of a cluster, the worst first. */
export function problemsOf(cluster: Cluster): readonly Problem[] {
  const status = quorumStatusOf(cluster.members);
  const problems: Problem[] = [];
  if (!cluster.linearizable) {
    const { healthy, voters, quorum } = status;
    const numbers = `${healthy} of ${voters} voters ${healthy === 1 ? 'answers' : 'answer'}, but the quorum is ${quorum}`;
    problems.push({ kind: 'no-quorum', text: `the cluster has no quorum: ${numbers}` });
  }
  for (const member of cluster.members) {
    const foreign = describeIdentityMismatch(cluster, member);
    if (foreign !== undefined) problems.push({ kind: 'wrong-cluster', id: member.id, text: foreign });
    else if (member.role === 'voter' && member.health !== 'healthy')
      problems.push({ kind: 'voter-down', id: member.id, text: whyDown(member) });
  }
  if (cluster.leaderId === undefined && status.spareVoters >= 0)
    problems.push({ kind: 'no-leader', text: 'the voters do not agree on a leader' });
  for (const { memberId, kind } of cluster.alarms) {
    const member = cluster.members.find(m => m.id === memberId);
    problems.push({
      kind: 'alarm',
      id: memberId,
      text: `${member ? displayName(member) : memberId} has raised the alarm ${kind}`,
    });
  }
  return problems;
}

function whyDown(member: ObservedMember): string {
  if (!isStarted(member)) return `${displayName(member)} is a voter and has never started`;
  return member.status
    ? `${displayName(member)} runs, but does not answer reads`
    : `${displayName(member)} does not answer`;
}

/** Describes the mismatch if a different member or cluster answers at this member's URLs. */
function describeIdentityMismatch(cluster: Cluster, { status, id, ...member }: ObservedMember): string | undefined {
  if (!status) return undefined;
  const name = displayName({ id, ...member });
  if (status.clusterId !== cluster.id)
    return `a member of another cluster (${status.clusterId}, not ${cluster.id}) answers at the URL of ${name}`;
  if (status.memberId !== id) return `another member (${status.memberId}, not ${id}) answers at the URL of ${name}`;
  return undefined;
}

/** Describes a problem for display on its own. For a lost quorum, it also names the silent voters. */
export function describeAlone({ kind, text }: Problem, cluster: Cluster): string {
  const silent = kind === 'no-quorum' ? downVoters(cluster) : [];
  return silent.length === 0 ? text : `${text}; no answer from ${silent.join(', ')}`;
}

/** Returns the display names of all voters that are not healthy. */
export function downVoters(cluster: Cluster): readonly string[] {
  return votersOf(cluster.members)
    .filter(m => m.health !== 'healthy')
    .map(displayName);
}
