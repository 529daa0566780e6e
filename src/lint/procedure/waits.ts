// Checks steps that wait for or require a state. A wait that can succeed also establishes that state.
import { isIgnored } from '../task-effects.ts';
import type { ClusterState } from './cluster-state.ts';
import { advice, type Findings, relatedLocation } from './findings.ts';
import type { Node } from './nodes.ts';
import { isChange, nodesOf, type ProcedureStep } from './steps.ts';

/** Reports a step that requires a member on a node that is not one. `what` describes the step. */
export function* checkIsMember(state: ClusterState, step: ProcedureStep, node: Node, what: string): Findings {
  const membership = state.of(node).at('membership', step.at);
  if (membership?.value !== 'none') return;
  const addsLater = state.after(step).some(other => isChange(other, 'add-learner') && nodesOf(other).includes(node));
  yield {
    code: 'impossible-step',
    occurrence: step.at,
    node,
    isError: state.isCertain && (membership.by !== undefined || addsLater),
    message: `${what}, but it is not a member at that point`,
    hint: advice('first add it with `etcdctl_member` and `state: learner`, and start it', 'add-member', node),
    related: relatedLocation(membership, 'it is removed here'),
  };
}

/** Reports a step that needs etcd to run on the node when nothing has started it. */
export function* checkRuns(state: ClusterState, step: ProcedureStep, node: Node, what: string): Findings {
  if (!state.isDown(node, step)) return;
  const service = state.of(node).last('service');
  const starts = (other: ProcedureStep): boolean =>
    other.kind === 'commit'
      ? other.edits.some(({ present }) => present.includes(node))
      : other.kind === 'start' && other.node === node;
  const isVoter = state.get(node, 'membership', step) === 'voter';
  yield {
    code: 'impossible-step',
    occurrence: step.at,
    node,
    // This is an error only if the node has no etcd role. Otherwise BCM may start etcd, because it restarts a unit that
    // was stopped by hand.
    isError: state.isCertain && state.hasRole(node, step) === false && state.after(step).some(starts),
    message: `${what}, but no task has started etcd there${state.get(node, 'isTakenDown', step) ? ' again' : ''}`,
    hint: isVoter
      ? advice(`start ${node.label} before this task, or remove its member`, 'restore-member', node)
      : advice('start it before this task: `cmsh_overlay` puts it into the overlay for learners', 'add-member', node),
    related: relatedLocation(service, 'etcd is stopped from here on'),
  };
}

export function* checkLearner(state: ClusterState, step: ProcedureStep, node: Node, what: string): Findings {
  if (state.get(node, 'membership', step) === 'none') yield* checkIsMember(state, step, node, what);
  else yield* checkRuns(state, step, node, what);
}

export function* awaitMember(state: ClusterState, step: ProcedureStep<'await-learner' | 'await-member'>): Findings {
  const { node } = step;
  if (!isIgnored(step.at)) yield* checkLearner(state, step, node, `this waits for ${node.label}`);
  state.set(node, 'service', 'running', step);
  if (step.kind === 'await-learner' || state.get(node, 'isSynced', step) === undefined)
    state.set(node, 'isSynced', true, step);
}

export function* awaitUnit(state: ClusterState, step: ProcedureStep<'await-active' | 'await-inactive'>): Findings {
  const { node, at: occurrence } = step;
  const isActive = step.kind === 'await-active';
  if (isIgnored(occurrence)) {
    state.set(node, 'service', undefined, step);
    return;
  }
  const service = state.of(node).at('service', occurrence);
  if (isActive) yield* checkRuns(state, step, node, `this waits until etcd runs on ${node.label}`);
  else if (service?.by && !state.isDown(node, step)) {
    yield {
      code: 'impossible-step',
      occurrence,
      node,
      message: `this waits until etcd is stopped on ${node.label}, but no task has stopped it`,
      hint: advice('first take the node out of its overlay, with `nodes_absent`', 'remove-member', node),
      related: relatedLocation(service, 'etcd runs from here on'),
    };
  }
  const isPending =
    service?.value === (isActive ? 'starting' : 'stopping') && service.by?.task.module.name === 'cmsh_overlay';
  if (isPending && occurrence.params.timeout === 0) {
    yield {
      code: 'impossible-step',
      occurrence,
      message: `\`timeout: 0\` checks ${node.label} only once, but BCM applies a commit some time later`,
      hint: advice('remove `timeout`', isActive ? 'add-member' : 'remove-member', node),
      related: relatedLocation(service, 'the commit'),
    };
  }
  state.set(node, 'service', isActive ? 'running' : 'stopped', step);
}

export function* awaitHealth(state: ClusterState, step: ProcedureStep<'await-health'>): Findings {
  const { at: occurrence } = step;
  if (isIgnored(occurrence)) return;
  const withRole = (role: string) => state.nodes.filter(node => state.get(node, 'membership', step) === role);
  for (const node of withRole('voter')) {
    yield* checkRuns(state, step, node, `this waits until the voter ${node.label} is healthy`);
    if (!state.isDown(node, step)) state.of(node).set('service', 'running', occurrence);
  }
  const { voters, learners } = occurrence.params;
  const [learner] = withRole('learner');
  if (learner && learners === 0) {
    yield {
      code: 'impossible-step',
      occurrence,
      node: learner,
      message: `this waits until there is no learner, but no task has promoted or removed ${learner.label}`,
      hint: advice('promote it first, with `state: voter`', 'add-member', learner),
      related: relatedLocation(state.of(learner).last('membership'), 'it is added here'),
    };
  }
  if (typeof voters !== 'number') return;
  const count = state.shared.at('voterCount', occurrence);
  if (count && count.value !== voters) {
    yield {
      code: 'impossible-step',
      occurrence,
      message: `this waits for \`voters: ${voters}\`, but the tasks before it leave ${count.value}`,
      hint: 'correct the number, or the changes; a learner is not a voter until it is promoted',
      related: relatedLocation(count, `there are ${count.value} from here on`),
    };
  }
  state.shared.set('voterCount', voters, occurrence);
}

export function* moveLeader(state: ClusterState, step: ProcedureStep<'move-leader'>): Findings {
  const { node, at: occurrence } = step;
  const isLearner = node !== undefined && state.get(node, 'membership', step) === 'learner';
  state.shared.set('leader', isLearner ? undefined : node, occurrence);
  for (const other of state.nodes)
    if (state.get(other, 'isCopyCurrent', step) && node) state.of(other).set('isCopyCurrent', false, occurrence);
  if (!node) return;
  const what = `leadership is moved to ${node.label}`;
  if (!isLearner) {
    yield* checkLearner(state, step, node, what);
    return;
  }
  yield {
    code: 'impossible-step',
    occurrence,
    node,
    message: `${what}, but it is still a learner`,
    hint: advice('promote it first, with `state: voter`', 'add-member', node),
  };
}
