import type { OverlayEdit } from './action.ts';
import type { ClusterState, NodeState } from './cluster-state.ts';
import { mayBeSame, type Node } from './nodes.ts';
import { isChange, nodesOf, type ProcedureStep } from './steps.ts';

const OUTSIDE: Partial<NodeState> = { membership: 'none', service: 'stopped', voters: false, learners: false };
const VOTER: Partial<NodeState> = {
  membership: 'voter',
  service: 'running',
  voters: true,
  learners: false,
  data: 'own',
};
const STOPPED_VOTER: Partial<NodeState> = { membership: 'voter', learners: false };

/**
 * Infers each node's initial state from the playbook. A node that it adds is not yet a member, and a node that it stops
 * or removes is a running voter.
 */
export function inferInitialState(state: ClusterState): void {
  for (const node of state.nodes) {
    const own = state.steps.filter(step => nodesOf(step).includes(node));
    const { membership, service, voters, learners, data } = presumedState(node, own, state);
    const facts = state.of(node);
    facts.set('membership', membership);
    facts.set('service', service);
    facts.set('voters', voters);
    facts.set('learners', learners);
    facts.set('data', data);
    facts.set('isSynced', false);
  }
}

function presumedState(node: Node, own: readonly ProcedureStep[], state: ClusterState): Partial<NodeState> {
  const edits = (step: ProcedureStep, purpose: OverlayEdit['purpose'], list: 'present' | 'absent'): boolean =>
    step.kind === 'commit' && step.edits.some(edit => edit.purpose === purpose && edit[list].includes(node));
  const isAdd = (step: ProcedureStep): boolean => isChange(step, 'add-learner', 'add-voter');
  const leaves = (step: ProcedureStep): boolean =>
    isChange(step, 'remove') || step.kind === 'copy' || edits(step, 'voters', 'absent');
  const first = own.find(step => isAdd(step) || leaves(step));
  if (first && isAdd(first)) return OUTSIDE;
  if (state.mayBeAddedInLoop(node)) return {};
  const awaitsLearner = (step: ProcedureStep): boolean => step.kind === 'await-learner' || isChange(step, 'promote');
  const earlier = first ? own.slice(0, own.indexOf(first)) : own;
  const starts = earlier.find(step => edits(step, 'learners', 'present'));
  if (starts) {
    // A conditional task may be completing a partly finished addition, so the node's initial state is then unknown.
    const mayBeAdded = state.steps.some(step => isAdd(step) && nodesOf(step).some(other => mayBeSame(node, other)));
    // A node listed together with a newly added one is more likely an existing voter.
    const isBeside = state.steps.some(
      step => isAdd(step) && nodesOf(step).some(other => nodesOf(starts).includes(other)),
    );
    return mayBeAdded || isBeside || starts.at.conditions.size > 0 ? {} : OUTSIDE;
  }
  if (earlier.some(awaitsLearner)) return {};
  const leavesOnlyLearners =
    own.some(step => edits(step, 'learners', 'absent')) &&
    !own.some(step => edits(step, 'voters', 'absent') || edits(step, 'voters', 'present'));
  if (leavesOnlyLearners) return { membership: 'learner', voters: false, learners: true };
  const restores = own.findIndex(step => step.kind === 'restore');
  const stops = own.findIndex(step => leaves(step) || step.kind === 'stop' || step.kind === 'restart');
  if (restores >= 0 && (stops < 0 || restores < stops)) {
    const returns = own.some(step => edits(step, 'voters', 'present'));
    return returns ? { ...STOPPED_VOTER, voters: false } : STOPPED_VOTER;
  }
  if (stops >= 0) return VOTER;
  if (!own.some(step => step.kind === 'wipe')) return {};
  // A node that is being given the etcd role was not a member before.
  return own.some(step => edits(step, 'voters', 'present')) ? OUTSIDE : { service: 'running' };
}
