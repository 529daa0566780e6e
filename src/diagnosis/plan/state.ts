// The simulated state of the cluster after some steps of a plan.
import { votersOf } from '../../etcd/model/cluster.ts';
import type { NodeFacts } from '../../etcd/model/node-table.ts';
import { quorumOf, quorumStatusOf } from '../../etcd/model/quorum-status.ts';
import { labelOf } from '../checks/check.ts';
import { tooFewVoters } from '../checks/membership.ts';
import { effectOf, type Finding } from '../finding.ts';
import type { PlacedCluster, PlacedMember } from '../situation.ts';

export type Preparation =
  'lost nodes off' | 'certificates aside' | 'empty nodes out' | 'updater' | 'API servers stopped';

export interface PlanState {
  /** The simulated cluster. A member without peer URLs is assumed to get them from the platform. */
  readonly cluster: PlacedCluster;
  /** The findings that no step has fixed yet. */
  readonly open: readonly Finding[];
  readonly spares: readonly string[];
  /** The nodes that earlier steps have put in order, each with its new role if that has changed. */
  readonly repairedNodes?: ReadonlyMap<string, NodeFacts['role'] | undefined>;
  /** True in the worst-case plan, which assumes that unreachable nodes never come back. */
  readonly givesUp: boolean;
  /** The node whose data, the newest available, were saved by an earlier step. */
  readonly savedFrom?: string;
  /** The preparations that earlier steps have made. */
  readonly prepared?: readonly Preparation[];
}

/** Returns the open findings that prevent a member from serving. The only member needs no peer URL for that. */
export function blockersOf({ open, cluster }: PlanState, memberId: string | undefined): readonly Finding[] {
  const isHarmless = ({ kind }: Finding): boolean => kind === 'peer-url-wrong' && cluster.members.length === 1;
  return open.filter(
    finding => finding.memberId === memberId && effectOf(finding) !== undefined && !isHarmless(finding),
  );
}

export const memberOf = ({ cluster }: PlanState, { memberId }: Finding): PlacedMember | undefined =>
  cluster.members.find(({ id }) => id === memberId);

export function isLost(state: PlanState, { id, health }: PlacedMember): boolean {
  const effects = health === 'healthy' ? [] : blockersOf(state, id).map(effectOf);
  return effects.includes('lost') || (state.givesUp && effects.includes('away'));
}

/**
 * Updates the simulated state: voters that nothing blocks become healthy, and the findings that depend only on the
 * membership are recomputed.
 */
export function settleState(state: PlanState): PlanState {
  const members = state.cluster.members.map((member): PlacedMember => {
    const isUp = member.role === 'voter' && blockersOf(state, member.id).length === 0;
    return isUp ? { ...member, name: labelOf(member), health: 'healthy' } : member;
  });
  const linearizable = members.length > 0 && quorumStatusOf(members).spareVoters >= 0;
  const serving = votersOf(members).filter(({ health }) => health === 'healthy');
  const leader = serving.find(({ id }) => id === state.cluster.leaderId) ?? serving[0];
  const cluster = { ...state.cluster, members, linearizable, ...(leader && { leaderId: leader.id }) };
  const next = { ...state, cluster };
  const open = state.open.filter(({ kind }) => kind !== 'voters-few' && kind !== 'majority-lost');
  const derived = [...(linearizable ? tooFewVoters(members, state.spares) : []), ...majorityLost(next)];
  // Reuse the original finding objects, because the report matches findings to steps by identity.
  const same = (finding: Finding): Finding => state.open.find(({ text }) => text === finding.text) ?? finding;
  return { ...next, open: [...open, ...derived.map(same)] };
}

/**
 * Reports if too few voters can come back to form a quorum. No member can be replaced without a quorum, so only a new
 * cluster helps then.
 */
export function majorityLost(state: PlanState): readonly Finding[] {
  const voters = votersOf(state.cluster.members);
  const lost = voters.filter(voter => isLost(state, voter));
  const isCovered = state.open.some(({ kind }) => kind === 'started-empty');
  if (lost.length === 0 || voters.length - lost.length >= quorumOf(voters.length) || isCovered) return [];
  const names = lost.map(labelOf).toSorted().join(', ');
  const rest = lost.length < voters.length ? ', and the other voters are too few for a quorum' : '';
  return [{ kind: 'majority-lost', text: `${names} can't serve again${rest}` }];
}

export const withoutFindings = (state: PlanState, cured: readonly Finding[]): PlanState => ({
  ...state,
  open: state.open.filter(finding => !cured.includes(finding)),
});

export const withMembers = (state: PlanState, members: readonly PlacedMember[]): PlanState => ({
  ...state,
  cluster: { ...state.cluster, members },
  spares: state.spares.filter(spare => !members.some(({ node }) => node === spare)),
});

/** Returns the state in which the given nodes are healthy voters. */
export function withVoters(state: PlanState, nodes: readonly string[]): PlanState {
  const others = state.cluster.members.filter(({ node = '' }) => !nodes.includes(node));
  const voters = nodes.map((node): PlacedMember => {
    const known = state.cluster.members.find(member => member.node === node);
    return {
      id: `new ${node}`,
      peerUrls: [],
      clientUrls: [],
      ...known,
      name: node,
      node,
      role: 'voter',
      health: 'healthy',
    };
  });
  return withMembers(state, [...others, ...voters]);
}

export const withoutAlarms = (state: PlanState, isCleared: (kind: string) => boolean): PlanState => ({
  ...state,
  cluster: { ...state.cluster, alarms: state.cluster.alarms.filter(({ kind }) => !isCleared(kind)) },
});
