// The cluster as the planner imagines it after some steps.
import { votersOf } from '../../etcd/model/cluster.ts';
import { quorumOf, quorumStatusOf } from '../../etcd/model/quorum-status.ts';
import { labelOf } from '../checks/check.ts';
import { tooFewVoters } from '../checks/membership.ts';
import { effectOf, type Finding } from '../finding.ts';
import type { PlacedCluster, PlacedMember } from '../situation.ts';

export interface PlanState {
  /** A member without peer URLs has those that the platform gives it. */
  readonly cluster: PlacedCluster;
  /** What no step has cured yet. */
  readonly open: readonly Finding[];
  readonly spares: readonly string[];
  /** In the plan for the worst case: nodes that are away never come back. */
  readonly givesUp: boolean;
  /** An earlier step has saved the newest data of this node. */
  readonly savedFrom?: string;
}

/** What keeps a member from serving. */
export const blockersOf = ({ open }: Pick<PlanState, 'open'>, memberId: string | undefined): readonly Finding[] =>
  open.filter(finding => finding.memberId === memberId && effectOf(finding) !== undefined);

export const memberOf = ({ cluster }: PlanState, { memberId }: Finding): PlacedMember | undefined =>
  cluster.members.find(({ id }) => id === memberId);

export function isLost(state: PlanState, { id, health }: PlacedMember): boolean {
  const effects = health === 'healthy' ? [] : blockersOf(state, id).map(effectOf);
  return effects.includes('lost') || (state.givesUp && effects.includes('away'));
}

/** Draws the consequences: a member that nothing blocks any more serves, and some findings follow from the membership alone. */
export function settled(state: PlanState): PlanState {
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
  // The first findings keep their identity, by which the report finds their steps.
  const same = (finding: Finding): Finding => state.open.find(({ text }) => text === finding.text) ?? finding;
  return { ...next, open: [...open, ...derived.map(same)] };
}

/** Without quorum no member can be replaced: those that can come back must, and if they are too few, only a new cluster helps. */
export function majorityLost(state: PlanState): readonly Finding[] {
  const voters = votersOf(state.cluster.members);
  const lost = voters.filter(voter => isLost(state, voter));
  const isCovered = state.open.some(({ kind }) => kind === 'started-empty');
  if (lost.length === 0 || voters.length - lost.length >= quorumOf(voters.length) || isCovered) return [];
  const names = lost.map(labelOf).toSorted().join(', ');
  const rest = lost.length < voters.length ? ', and the other voters are too few for a quorum' : '';
  return [{ kind: 'majority-lost', text: `${names} can't serve again${rest}` }];
}

export const without = (state: PlanState, cured: readonly Finding[]): PlanState => ({
  ...state,
  open: state.open.filter(finding => !cured.includes(finding)),
});

export const withMembers = (state: PlanState, members: readonly PlacedMember[]): PlanState => ({
  ...state,
  cluster: { ...state.cluster, members },
  spares: state.spares.filter(spare => !members.some(({ node }) => node === spare)),
});

/** The nodes become healthy voters. */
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
