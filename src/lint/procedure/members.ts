// Checks the steps that add, promote and remove members.
import { shellCommand } from '../../core/manual-steps.ts';
import { alwaysTogether, compareMembers, describeMember, isIgnored, sameText } from '../task-effects.ts';
import type { ClusterState } from './cluster-state.ts';
import { advice, type Findings, relatedLocation } from './findings.ts';
import { checkWithGuard } from './guard-verdict.ts';
import { commandName, isItem, type Node } from './nodes.ts';
import { isChange, nodesOf, type ProcedureStep } from './steps.ts';
import { checkLearner } from './waits.ts';

type Change = ProcedureStep<'membership'>;

export function* changeMembership(state: ClusterState, step: Change): Findings {
  yield* checkVerified(state, step);
  const { change } = step.risk;
  if (change === 'update') return;
  if (change === 'promote') yield* promote(state, step);
  else if (change === 'remove') yield* remove(state, step);
  else yield* add(state, step);
  if (state.shared.last('snapshot')?.value !== 'none') state.shared.set('snapshot', 'stale', step.at);
}

function* add(state: ClusterState, step: Change): Findings {
  const { node, at: occurrence } = step;
  const isVoter = step.risk.change === 'add-voter';
  const learner = state.nodes.find(other => other !== node && state.get(other, 'membership', step) === 'learner');
  const added = learner && state.of(learner).last('membership');
  if (
    learner &&
    !isVoter &&
    sameText(added?.by?.params.environment_module, occurrence.params.environment_module) !== 'different'
  ) {
    yield {
      code: 'impossible-step',
      occurrence,
      isError: state.isCertain && added?.by !== undefined && !isItem(node),
      node: learner,
      message: `${node.label} is added while ${learner.label} is still a learner, and etcd allows only one at a time`,
      hint: advice(`start and promote ${learner.label} first`, 'add-member', learner),
      related: relatedLocation(added, 'the other learner is added here'),
    };
  }
  const membership = state.of(node).at('membership', occurrence);
  if (membership?.value === 'voter' && !membership.by) {
    yield {
      code: 'impossible-step',
      occurrence,
      node,
      message: `${node.label} is still a voter, so this does not add it anew`,
      hint: advice('remove its member first, with `state: absent`', 'replace-online-member', node),
    };
  } else yield* checkWithGuard(state, step, node, `${node.label} is added`, () => ({ kind: 'add-learner' }));
  if (membership?.value === 'none' && membership.by && state.get(node, 'voters', step)) {
    yield {
      code: 'unprepared-start',
      occurrence,
      node,
      message: `${node.label} is added again while BCM still runs it as a voter`,
      hint: advice('take it out of its overlay first, with `nodes_absent`', 'replace-online-member', node),
      related: relatedLocation(membership, 'it is removed here'),
    };
  }
  if (membership?.value === 'voter' && membership.by) return;
  state.set(node, 'membership', isVoter ? 'voter' : 'learner', step);
  state.set(node, 'isSynced', false, step);
  if (isVoter) state.shared.set('voterCount', undefined);
}

function* promote(state: ClusterState, step: Change): Findings {
  const { node } = step;
  const role = state.get(node, 'membership', step);
  yield* checkSynced(state, step);
  yield* checkLearner(state, step, node, `${node.label} is promoted`);
  if (role === 'learner' && !state.isDown(node, step))
    yield* checkWithGuard(state, step, node, `${node.label} is promoted`, id => ({ kind: 'promote', id }));
  if (role !== 'voter') countVoters(state, step, role === 'learner' ? 1 : undefined);
  state.set(node, 'membership', 'voter', step);
  state.set(node, 'service', undefined, step);
}

/**
 * Reports a promotion that does not wait for the learner to catch up. etcd promotes even a learner that is dead or far
 * behind, which then counts toward the quorum.
 */
function* checkSynced(state: ClusterState, step: Change): Findings {
  const { node, at: occurrence } = step;
  const synced = state.of(node).last('isSynced');
  if (synced?.value !== false) return;
  const isRestarted = synced.by !== undefined && synced.by !== state.of(node).last('membership')?.by;
  const wait = 'add `wait_for_learner` before it, because etcd also promotes a learner that is dead or far behind';
  const addFirst =
    'no task adds it: `state: voter` only promotes, so add it with `state: learner` first, start it, and add `wait_for_learner`';
  yield {
    code: 'unwatched-promotion',
    occurrence,
    node,
    message: `${describeMember(step.risk.member)} is promoted, and no task has waited until it is in sync`,
    hint: advice(synced.by ? wait : addFirst, 'add-member', node),
    related: relatedLocation(synced, isRestarted ? 'it is restarted here' : 'it is added here'),
  };
}

function* remove(state: ClusterState, step: Change): Findings {
  const { node } = step;
  const role = state.get(node, 'membership', step);
  yield* checkReplacedFirst(state, step);
  if (role === 'voter') {
    yield* checkWithGuard(state, step, node, `${node.label} is removed`, id => ({ kind: 'remove', id }));
    yield* checkHasSnapshot(state, step);
  }
  if (role === 'voter' || role === undefined) countVoters(state, step, role && -1);
  state.set(node, 'membership', 'none', step);
  // A removed member exits, but BCM keeps starting it as long as it has the role.
  if (state.get(node, 'service', step) !== 'stopped')
    state.set(node, 'service', state.hasRole(node, step) === false ? 'stopped' : undefined, step);
  const data = state.get(node, 'data', step);
  if (data === 'own' || data === 'lost') state.set(node, 'data', data === 'own' ? 'obsolete' : 'empty', step);
}

function countVoters(state: ClusterState, { at }: ProcedureStep, difference: number | undefined): void {
  const count = state.shared.at('voterCount', at)?.value;
  const isKnown = count !== undefined && difference !== undefined && !state.isLooped(at);
  state.shared.set('voterCount', isKnown ? count + difference : undefined, at);
}

/** Reports a removal without any snapshot. A snapshot taken afterwards is reported as `late-snapshot` instead. */
function* checkHasSnapshot(state: ClusterState, step: Change): Findings {
  if (state.shared.last('snapshot')?.value !== 'none' || state.steps.some(({ kind }) => kind === 'snapshot')) return;
  if (state.before(step).some(other => isChange(other, 'remove'))) return;
  yield {
    code: 'missing-snapshot',
    occurrence: step.at,
    message: `${step.node.label} is removed, and no task has taken a snapshot`,
    hint: advice('add `etcd_snapshot` before the first change', 'remove-member', step.node),
  };
}

/**
 * Reports a healthy member that is removed before its replacement is added. Adding first preserves the fault tolerance,
 * and only a dead member must be removed first.
 */
function* checkReplacedFirst(state: ClusterState, step: Change): Findings {
  const { at: occurrence, node } = step;
  const inPlay = (other: ProcedureStep): boolean => other.at.play === occurrence.play;
  const isAdd = (other: ProcedureStep): boolean => isChange(other, 'add-learner', 'add-voter');
  const earlier = state.before(step).filter(inPlay);
  const next = state.after(step).filter(other => inPlay(other) && other.kind === 'membership');
  const hint = (replacement: Node): string =>
    'add the new member first, and remove the old one when the new one is a voter, so that the cluster always tolerates as many failures as before; ' +
    `or use the shipped playbook: ${migration(node, replacement)}`;
  const promotion = next.find(other => isChange(other, 'promote'));
  const [learner] = promotion ? nodesOf(promotion) : [];
  if (promotion && learner && learner !== node && state.get(learner, 'membership', step) === 'learner') {
    const message = `${node.label} is removed while ${learner.label} is still a learner`;
    yield {
      code: 'removed-before-added',
      occurrence,
      message,
      hint: hint(learner),
      related: { occurrence: promotion.at, message: 'it is promoted here' },
    };
  }
  const addition = next.find(isAdd);
  if (addition?.kind !== 'membership' || earlier.some(other => isAdd(other) || isChange(other, 'remove'))) return;
  if (compareMembers(step.risk.member, addition.risk.member) === 'same') return;
  const provesHealth = ({ kind, at }: ProcedureStep): boolean =>
    kind === 'await-health' && !isIgnored(at) && at.conditions.isSubsetOf(occurrence.conditions);
  // A condition that mentions health or failure suggests that the removed member has failed.
  if (!earlier.some(provesHealth) || [...occurrence.conditions].some(text => /health|fail|dead|down/i.test(text)))
    return;
  yield {
    code: 'removed-before-added',
    occurrence,
    message: `${describeMember(step.risk.member)} is removed before ${describeMember(addition.risk.member)} is added, although every voter is healthy at that point`,
    hint: hint(addition.node),
    related: { occurrence: addition.at, message: 'its replacement is added here' },
  };
}

const migration = (from: Node, to: Node): string =>
  shellCommand(['quorate', 'run', 'migrate-member', '-e', `from=${commandName(from)}`, '-e', `to=${commandName(to)}`]);

/**
 * Reports consecutive membership changes without a check between them. Each change assumes that the cluster is healthy
 * after the previous one.
 */
function* checkVerified(state: ClusterState, step: Change): Findings {
  const earlier = state.before(step);
  const checked = earlier.findLastIndex(({ kind }) =>
    ['await-health', 'await-learner', 'await-member', 'look'].includes(kind),
  );
  const previous = earlier
    .slice(checked + 1)
    .findLast(
      other => other.kind === 'membership' && needsCheckBetween(other, step) && alwaysTogether(other.at, step.at),
    );
  if (!previous) return;
  const found = { code: 'unverified-change', occurrence: step.at } as const;
  if (previous.at.task.id === step.at.task.id) {
    yield {
      ...found,
      message:
        'with more than one item, this changes the membership several times without checking the cluster in between',
      hint: 'move the change and an `etcd_health` task into a file, and loop over its `include_tasks`',
    };
    return;
  }
  yield {
    ...found,
    message: 'this changes the membership again, and no task has checked the cluster since the previous change',
    hint: 'add an `etcd_health` task between them, or `wait_for_learner` after adding a learner',
    related: { occurrence: previous.at, message: 'the previous change' },
  };
}

/**
 * True if two membership changes need a health check between them. A repeated change does not, because it has no
 * effect, and `checkSynced` covers adding and then promoting a learner.
 */
function needsCheckBetween({ risk: one }: Change, { risk: other }: Change): boolean {
  const same = compareMembers(one.member, other.member);
  if (one.change === 'add-learner' && other.change === 'promote') return same === 'different';
  return one.change !== other.change || same !== 'same';
}
