// Checks the steps that take snapshots or act on a member's data directory.
import { touchesDataDirectory } from '../../host/shell-analysis/data-directory.ts';
import { textIfKnown } from '../../language/analysis/occurrences/static-values.ts';
import { mayBeChosenTogether } from '../choices.ts';
import { alwaysTogether, sameText, savesSnapshot, withExpressions } from '../task-effects.ts';
import type { ClusterState } from './cluster-state.ts';
import { advice, type Findings, relatedLocation } from './findings.ts';
import type { Node } from './nodes.ts';
import type { ProcedureStep } from './steps.ts';
import { checkLearner } from './waits.ts';

export function* snapshot(state: ClusterState, step: ProcedureStep<'snapshot'>): Findings {
  const { node, at: occurrence } = step;
  const earlier = state.before(step);
  const isFirst = state.isComplete && !earlier.some(({ kind }) => kind === 'snapshot');
  const change = earlier.find(
    ({ kind, at }) => kind === 'membership' && (alwaysTogether(at, occurrence) || mayBeChosenTogether(at, occurrence)),
  );
  if (isFirst && change) {
    yield {
      code: 'late-snapshot',
      occurrence,
      message: 'the first snapshot is taken only after a membership change',
      hint: 'add `etcd_snapshot` before the change too, so that you can restore it if the change fails',
      related: { occurrence: change.at, message: 'the membership change' },
    };
  }
  const membership = node && state.of(node).last('membership');
  // A learner's data may be incomplete. etcd 3.4 hangs on a snapshot request to a learner, and later versions refuse
  // it.
  if (membership?.value === 'learner' && membership.by) {
    yield {
      code: 'learner-snapshot',
      occurrence,
      message: 'the snapshot is taken from a member that is still a learner',
      hint: 'take it from a voter: without `member`, `etcd_snapshot` selects a healthy one',
      related: relatedLocation(membership, 'the learner is added here'),
    };
  } else if (node) yield* checkLearner(state, step, node, `the snapshot is taken from ${node.label}`);
  yield* checkLasts(step, textIfKnown(occurrence.params.directory), 'snapshot');
  // The guard counts only snapshots that a module has verified, not those from a plain `etcdctl snapshot save`.
  state.shared.set('snapshot', savesSnapshot(occurrence) ? 'stale' : 'fresh', occurrence);
}

function* checkLasts({ at: occurrence }: ProcedureStep, path: string | undefined, what: string): Findings {
  if (path === undefined || !(/^\/(?:tmp|run|dev\/shm)(?:\/|$)/.test(path) || touchesDataDirectory(path))) return;
  yield {
    code: 'unusable-copy',
    occurrence,
    message: `the ${what} goes to ${path} on the node, where it is lost together with what it is to protect`,
    hint: 'use storage that is not tied to a node, such as /cm/shared/backup/etcd, as `quorate run snapshot` does',
  };
}

function* checkStopped(state: ClusterState, step: ProcedureStep, node: Node, what: string): Findings {
  const service = state.of(node).at('service', step.at);
  const isRestarted =
    state.get(node, 'membership', step) === 'none' && service === undefined && state.hasRole(node, step);
  if (!isRestarted && (service === undefined || service.value === 'stopped')) return;
  const wait = 'wait with `systemd_check` and `state: inactive`';
  const isStopping = service?.value === 'stopping';
  yield {
    code: 'live-data',
    occurrence: step.at,
    node,
    message: isStopping
      ? `the data of ${node.label} are ${what}, and no task has waited until BCM has stopped etcd there`
      : `the data of ${node.label} are ${what}, and no task has stopped etcd there`,
    hint: advice(
      isStopping ? `first ${wait}` : `first take the node out of its overlay, and ${wait}`,
      playbookFor[step.kind] ?? 'remove-member',
      node,
    ),
    related: isStopping ? relatedLocation(service, 'the commit') : undefined,
  };
}

const playbookFor: Partial<Record<ProcedureStep['kind'], 'backup-member' | 'restore-member'>> = {
  copy: 'backup-member',
  restore: 'restore-member',
};

export function* wipe(state: ClusterState, step: ProcedureStep<'wipe'>): Findings {
  const { node } = step;
  yield* checkStopped(state, step, node, 'removed');
  const isLost = state.get(node, 'data', step) === 'own' && state.get(node, 'membership', step) !== 'none';
  state.set(node, 'data', isLost ? 'lost' : 'empty', step);
}

export function* copy(state: ClusterState, step: ProcedureStep<'copy'>): Findings {
  const { node, at: occurrence } = step;
  yield* checkStopped(state, step, node, 'copied');
  yield* checkLasts(step, textIfKnown(step.path), 'copy');
  const data = state.of(node).at('data', occurrence);
  if (data?.value === 'lost' || data?.value === 'empty') {
    yield {
      code: 'unusable-copy',
      occurrence,
      node,
      message: `the data of ${node.label} are copied after they were removed`,
      hint: advice('copy it first', 'backup-member', node),
      related: relatedLocation(data, 'it is removed here'),
    };
  }
  state.set(node, 'isCopyCurrent', true, step);
}

export function* restore(state: ClusterState, step: ProcedureStep<'restore'>): Findings {
  const { node, at: occurrence } = step;
  yield* checkStopped(state, step, node, 'replaced');
  const problem = restoreProblem(state, step);
  if (problem) yield { code: 'unusable-copy', occurrence, node, ...problem };
  state.set(node, 'data', 'own', step);
}

function restoreProblem(state: ClusterState, step: ProcedureStep<'restore'>) {
  const { node, at } = step;
  const rejoin = advice('let the member join with an empty data directory instead', 'replace-online-member', node);
  const membership = state.get(node, 'membership', step);
  if (membership === 'none' || membership === 'learner')
    return {
      message: `a copy is restored on ${node.label}, but it can only belong to a member that no longer exists`,
      hint: rejoin,
    };
  const current = state.of(node).at('isCopyCurrent', at);
  if (current?.value === false && at.params.on_stale === 'fail')
    return {
      message: `the copy of ${node.label} is stale by then, so it is not restored`,
      hint: rejoin,
      related: relatedLocation(current, 'it becomes stale here'),
    };
  const path = step.path.replace(/\/$/, '');
  const copies = state.before(step).filter(other => other.kind === 'copy');
  const own = copies.flatMap(other =>
    other.kind === 'copy' && other.node === node ? [other.path.replace(/\/$/, '')] : [],
  );
  // BCM's node names differ only in their number, and a copy is usually in a folder named after its node.
  const unnumbered = (name: string): string => name.replace(/(?<!\d)\d+$/, '0');
  const folders = path.split('/').filter(folder => unnumbered(folder) === unnumbered(String(node.name)));
  const isOther =
    own.length > 0
      ? own.every(made => sameText(made, path) === 'different')
      : folders.length > 0 && !folders.includes(String(node.name));
  if (!isOther) return undefined;
  return {
    message: `${withExpressions(path)} does not look like the copy of ${node.label}, and the data of another member cannot be used`,
    hint: advice('name the copy that was made of this node', 'restore-member', node),
  };
}
