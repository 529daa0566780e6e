// Checks the steps that start and stop etcd, through systemd or BCM.
import type { ClusterState } from './cluster-state.ts';
import { advice, type Findings, needsAllow, relatedLocation } from './findings.ts';
import { checkWithGuard } from './guard-verdict.ts';
import type { Node } from './nodes.ts';
import { isChange, nodesOf, type ProcedureStep } from './steps.ts';

export function* stop(state: ClusterState, step: ProcedureStep, node: Node): Findings {
  if (!state.isDown(node, step)) yield* checkStop(state, step, node, 'stop');
  if (state.get(node, 'service', step) === 'stopped') return;
  const isMember = state.get(node, 'membership', step) !== 'none';
  state.set(node, 'service', step.kind === 'commit' && isMember ? 'stopping' : 'stopped', step);
  state.set(node, 'isTakenDown', true, step);
}

/**
 * Simulates a restart. After a restart through systemd, the member counts as running, because the run itself waits
 * until it is healthy.
 */
export function* restart(state: ClusterState, step: ProcedureStep, node: Node): Findings {
  if (state.isDown(node, step) || state.get(node, 'membership', step) === 'none') {
    yield* start(state, step, node);
    return;
  }
  yield* checkStop(state, step, node, 'restart');
  state.set(node, 'service', step.kind === 'commit' ? 'starting' : 'running', step);
  if (state.get(node, 'membership', step) === 'learner') state.set(node, 'isSynced', false, step);
}

function* checkStop(state: ClusterState, step: ProcedureStep, node: Node, kind: 'stop' | 'restart'): Findings {
  if (state.get(node, 'membership', step) !== 'voter') return;
  const what = `etcd on ${node.label} is ${kind === 'stop' ? 'stopped' : 'restarted'}`;
  yield* checkWithGuard(state, step, node, what, id => ({ kind, ids: [id], together: false }));
  const leader = state.shared.at('leader', step.at);
  if (leader?.value !== node || step.at.task.allow.includes('leader')) return;
  yield {
    code: 'refused-change',
    occurrence: step.at,
    node,
    message: `${what} while it leads, ${needsAllow('leader')}`,
    hint: advice('move leadership with `away_from`, not `to`', 'remove-member', node),
    related: relatedLocation(leader, 'leadership is moved to it here'),
  };
}

export function* start(state: ClusterState, step: ProcedureStep, node: Node): Findings {
  const service = state.get(node, 'service', step);
  if (service === 'running') return;
  yield* checkPrepared(state, step, node);
  state.set(node, 'service', 'starting', step);
  state.set(node, 'isTakenDown', false, step);
  state.set(node, 'data', 'own', step);
  if (state.get(node, 'isCopyCurrent', step)) state.set(node, 'isCopyCurrent', false, step);
}

function* checkPrepared(state: ClusterState, step: ProcedureStep, node: Node): Findings {
  const found = { code: 'unprepared-start', occurrence: step.at, node } as const;
  const membership = state.of(node).at('membership', step.at);
  const data = state.of(node).at('data', step.at);
  if (membership?.value === 'none') {
    const addition = state.after(step).find(other => isChange(other, 'add-learner') && nodesOf(other).includes(node));
    yield {
      ...found,
      message: `etcd is started on ${node.label} before it is a member`,
      hint: advice('first add it with `etcdctl_member` and `state: learner`', 'add-member', node),
      related: addition
        ? { occurrence: addition.at, message: 'it is added here' }
        : relatedLocation(membership, 'it is removed here'),
    };
  } else if (data?.value === 'obsolete') {
    yield {
      ...found,
      message: `etcd is started on ${node.label} with the data of its removed member, which the cluster rejects`,
      hint: advice('first empty its data directory: `directory` with `state: empty`', 'replace-failed-member', node),
      related: relatedLocation(data, 'it is removed here'),
    };
  } else if (data?.value === 'lost') {
    yield {
      ...found,
      message: `etcd is started on ${node.label} without its data, but the cluster still knows its old member`,
      hint: advice('remove the member and add it again as a learner', 'replace-failed-member', node),
      related: relatedLocation(data, 'the data are removed here'),
    };
  }
}
