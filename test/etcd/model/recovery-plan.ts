import type { MemberChange } from '../../../src/etcd/model/quorum-impact.ts';
import type { MemberState, QuorumStatus } from '../../../src/etcd/model/quorum-status.ts';
import { quorumStatusOf } from '../../../src/etcd/model/quorum-status.ts';

/** A step on the way to full health: a change of the membership, a start of etcd on members, or a new leader. */
export type MembershipStep =
  | Extract<MemberChange, { readonly kind: 'add-learner' | 'promote' | 'remove' }>
  | { readonly kind: 'start'; readonly ids: readonly string[] }
  | { readonly kind: 'move-leader'; readonly to: string };

/** The part of a cluster's state on which its recovery plan depends. */
export interface Situation {
  readonly members: readonly MemberState[];
  readonly leaderId?: string;
}

/** Returns the final number of voters: an odd number, and more than one if a learner is joining a single voter. */
export function wantedVoters({ members }: Situation): number {
  const { voters } = quorumStatusOf(members);
  const joining = members.some(m => m.role === 'learner' && m.health !== 'unhealthy');
  if (voters === 1 && joining) return 3;
  return voters % 2 === 1 ? voters : voters + 1;
}

/**
 * Returns the next legal change towards `wanted` healthy voters and no learner, or undefined if that goal is reached. A
 * voter that is down counts as lost; if it comes back, the plan changes. With a quorum, no step lowers spareVoters
 * below zero, and etcd refuses none, because dead members are removed before any addition or promotion.
 */
export function nextStep({ members, leaderId }: Situation, wanted: number): MembershipStep | undefined {
  const { voters, spareVoters } = quorumStatusOf(members);
  const down = members.filter(m => m.role === 'voter' && m.health !== 'healthy');
  const learners = members.filter(m => m.role === 'learner');
  if (voters === 0) return undefined;
  // The membership cannot change without a quorum, so members have to be started first.
  if (spareVoters < 0) return { kind: 'start', ids: down.map(m => m.id) };
  const heir = members.find(m => m.role === 'voter' && m.health === 'healthy');
  if (heir && down.some(m => m.id === leaderId)) return { kind: 'move-leader', to: heir.id };
  // etcd takes one learner at a time: a dead one blocks every add.
  const lost = learners.find(m => m.health === 'unhealthy') ?? down[0];
  if (lost) return { kind: 'remove', id: lost.id };
  const learner = learners.find(m => m.health === 'healthy') ?? learners[0];
  if (!learner) return voters < wanted ? { kind: 'add-learner' } : undefined;
  if (voters >= wanted) return { kind: 'remove', id: learner.id };
  return learner.health === 'healthy' ? { kind: 'promote', id: learner.id } : { kind: 'start', ids: [learner.id] };
}

/** Returns the state after a successful step. A learner that was added has yet to start. */
export function afterStep({ members, leaderId }: Situation, step: MembershipStep): Situation {
  const keep = leaderId === undefined ? {} : { leaderId };
  switch (step.kind) {
    case 'add-learner':
      return { ...keep, members: [...members, { id: newId(members), role: 'learner', health: 'unknown' }] };
    case 'promote':
      return { ...keep, members: members.map(m => (m.id === step.id ? { ...m, role: 'voter' } : m)) };
    case 'remove':
      return { ...(leaderId === step.id ? {} : keep), members: members.filter(m => m.id !== step.id) };
    case 'start':
      return { ...keep, members: members.map(m => (step.ids.includes(m.id) ? { ...m, health: 'healthy' } : m)) };
    case 'move-leader':
      return { members, leaderId: step.to };
  }
}

/** One step of a recovery plan, and the state of the cluster after it. */
export interface RecoveryStep {
  readonly step: MembershipStep;
  readonly after: QuorumStatus;
}

/** Returns the steps to full health in order, or none if the cluster is already healthy. */
export function recoveryPlan(situation: Situation): readonly RecoveryStep[] {
  const wanted = wantedVoters(situation);
  const legs: RecoveryStep[] = [];
  let now = situation;
  for (;;) {
    const step = nextStep(now, wanted);
    if (!step) return legs;
    now = afterStep(now, step);
    legs.push({ step, after: quorumStatusOf(now.members) });
  }
}

/** The ID of a member that is not there yet. */
function newId(members: readonly MemberState[]): string {
  let n = 1;
  while (members.some(m => m.id === `new-${n}`)) n += 1;
  return `new-${n}`;
}
