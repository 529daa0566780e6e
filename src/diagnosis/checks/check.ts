import type { AdvisedNode } from '../../core/manual-steps.ts';
import { isStarted } from '../../etcd/model/cluster.ts';
import type { NodeReport } from '../../facts/host/node-report.ts';
import type { SiteInputs } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { NodeState, PlacedCluster, PlacedMember, Situation } from '../situation.ts';

/** The evidence about the cluster that every check receives. */
export interface ClusterEvidence extends Situation {
  /** The cluster and its members. If no member returns a member list, it is inferred from the nodes. */
  readonly cluster: PlacedCluster;
  readonly isPresumed: boolean;
  readonly site: SiteInputs;
  readonly nowMs: number;
}

/** What a check says besides the findings of its rules. It has passed if there are neither findings nor gaps. */
export interface CheckOutput {
  /** The things that the check could not examine, with the reasons. */
  readonly gaps?: readonly string[];
  /** Observations that need no action. */
  readonly remarks?: readonly string[];
  /** Observations that need no action, but are about something that fails, and so are always shown. */
  readonly news?: readonly string[];
  /** A statement of what the check proves if it passes. */
  readonly proof: string;
}

/** An observation about some hosts. */
export interface HostNote {
  readonly hosts: readonly string[];
  readonly text: string;
}

export type Check = (evidence: ClusterEvidence) => CheckOutput;

export type ExaminedNode = NodeState & { readonly report: NodeReport };

export const isExamined = (node: NodeState | undefined): node is ExaminedNode => node?.report !== undefined;

/** True if BCM runs the node's etcd as a new member of an existing cluster. */
export const isJoining = (node: NodeState | undefined): boolean => node?.role?.isForLearners === true;

/** True for a node without BCM's role, a process or data. Its unit is the image's, which BCM replaces along with the role. */
export const hasOnlyImageUnit = ({ role, report: { unit, data } }: ExaminedNode): boolean =>
  role === null && !unit.hasProcess && data.owner === undefined && data.elsewhere.size === 0;

/** Returns another node that has the data of the same member. */
export function twinOf({ name, report }: NodeState, nodes: readonly NodeState[]): ExaminedNode | undefined {
  const { memberId, clusterId } = report?.data.owner ?? {};
  const isSame = ({ report: { data } }: ExaminedNode): boolean =>
    data.owner !== undefined && data.owner.memberId === memberId && data.owner.clusterId === clusterId;
  return nodes.filter(isExamined).find(other => other.name !== name && isSame(other));
}

export const nodeOfMember = ({ nodes }: Pick<Situation, 'nodes'>, member: PlacedMember): NodeState | undefined =>
  nodes.find(({ name }) => name === member.node);

/** Returns a node for a command that runs on it, even if it is not among the examined ones. */
export const nodeNamed = (name: string, { nodes }: Situation): AdvisedNode =>
  nodes.find(node => node.name === name) ?? { name };

export interface ExaminedMember {
  readonly member: PlacedMember;
  readonly node: ExaminedNode;
}

/** Returns the members whose nodes were examined, each with its node. */
export function examinedMembers(evidence: Pick<ClusterEvidence, 'cluster' | 'nodes'>): readonly ExaminedMember[] {
  return evidence.cluster.members.flatMap(member => {
    const node = nodeOfMember(evidence, member);
    return isExamined(node) ? [{ member, node }] : [];
  });
}

/** Returns the leader if it does not answer quorate. It still works, or the others could not have served a read. */
export function silentLeader(evidence: ClusterEvidence): PlacedMember | undefined {
  const { members, leaderId, linearizable } = evidence.cluster;
  const leader = members.find(({ id, health }) => id === leaderId && health !== 'healthy');
  const isSuspended = leader && nodeOfMember(evidence, leader)?.nextStart?.facts.isSuspended;
  return linearizable && !isSuspended ? leader : undefined;
}

/** Names the members' nodes to which a condition applies. */
export function nodesWhere(applies: (node: ExaminedNode) => boolean, evidence: ClusterEvidence): string {
  const names = examinedMembers(evidence).flatMap(({ node }) => (applies(node) ? [node.name] : []));
  return names.toSorted().join(', ');
}

/** Returns the unexamined nodes that could be the host of a member whose host is unknown. */
export function possibleHosts({ cluster: { members }, nodes }: ClusterEvidence): readonly NodeState[] {
  if (!members.some(member => isStarted(member) && member.node === undefined)) return [];
  return nodes.filter(({ name, report }) => !report && !members.some(({ node }) => node === name));
}

/** Describes the members whose nodes could not be examined. Every check that needs the nodes reports this as a gap. */
export function describeUnexamined(evidence: ClusterEvidence): readonly string[] {
  if (evidence.cluster.members.length === 0) return ['no member was found'];
  const missing = evidence.cluster.members.filter(member => !isExamined(nodeOfMember(evidence, member)));
  const byReason = Map.groupBy(missing, member => nodeOfMember(evidence, member)?.loginProblem?.why);
  return [...byReason].map(
    ([why, members]) => `${members.map(labelOf).join(', ')} could not be examined${why ? `: ${why}` : ''}`,
  );
}

/** Returns a name for the member to use in messages. Never use it in commands. */
export const labelOf = ({ node, name, peerUrls, id }: PlacedMember): string => node ?? (name || (peerUrls[0] ?? id));

export const memberReference = ({ id, node }: PlacedMember): Pick<Finding, 'memberId' | 'node'> => ({
  memberId: id,
  node,
});

export const WITHOUT_QUORUM = 'that needs a quorum';

/** True if etcd has answered a plain request at its client URL, although etcdctl has got no status from it. */
export function answersOtherClients({ id, status }: PlacedMember, { paths = [] }: ClusterEvidence): boolean {
  return !status && paths.some(({ user, memberId, end }) => user === 'client' && memberId === id && end === 'open');
}
