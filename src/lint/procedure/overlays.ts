// Models BCM's reaction when a commit changes which nodes have the etcd role.
import { textIfKnown } from '../../language/analysis/occurrences/static-values.ts';
import type { OverlayEdit } from './action.ts';
import type { ClusterState } from './cluster-state.ts';
import { advice, type Findings, relatedLocation } from './findings.ts';
import { checkWithGuard } from './guard-verdict.ts';
import { mayBeSame, type Node } from './nodes.ts';
import { JOIN_OPTION, optionsOf } from './overlay-edits.ts';
import { restart, start, stop } from './services.ts';
import { isChange, nodesOf, type ProcedureStep } from './steps.ts';

type Commit = ProcedureStep<'commit'>;

/** The priority of the overlay that BCM creates for etcd. */
const DEFAULT_PRIORITY = 500;

export function* commit(state: ClusterState, step: Commit): Findings {
  const edits: OverlayEdit[] = [];
  for (const edit of step.edits) {
    const findings = [...checkEdit(state, step, edit)];
    yield* findings;
    // Go on as if the mistake were corrected.
    edits.push(findings.length > 0 ? { ...edit, isExact: false } : edit);
  }
  const named = new Set(nodesOf(step));
  const affected = state.nodes.filter(
    node => named.has(node) || edits.some(edit => dropsUnnamed(state, step, edit, node)),
  );
  const before = affected.map(node => ({
    node,
    hadRole: state.hasRole(node, step),
    wasLearning: state.get(node, 'learners', step),
  }));
  for (const edit of edits) {
    const dropped = edit.isExact ? state.nodes.filter(node => !edit.present.includes(node)) : [];
    for (const node of dropped) state.of(node).set(edit.purpose, isListed(edit) ? false : undefined, step.at);
    for (const node of edit.absent) state.set(node, edit.purpose, false, step);
    for (const node of edit.present) state.set(node, edit.purpose, true, step);
  }
  for (const { node, hadRole, wasLearning } of before) {
    const hasRole = state.hasRole(node, step);
    if (hasRole === true && hadRole !== true) yield* checkJoins(state, step, node);
    if (hasRole === false) yield* loseRole(state, step, node, wasLearning === true);
    else if (hasRole === true && hadRole === false) yield* gainRole(state, step, node);
    else if (hasRole === undefined || hadRole === undefined) state.set(node, 'service', undefined, step);
    else if (wasLearning !== state.get(node, 'learners', step)) yield* move(state, step, node);
  }
}

const dropsUnnamed = (state: ClusterState, step: Commit, edit: OverlayEdit, node: Node): boolean =>
  edit.isExact && state.get(node, edit.purpose, step) === true;

/** False if the overlay's whole `nodes` list comes from an expression. */
const isListed = ({ entry }: OverlayEdit): boolean => typeof entry.nodes !== 'string';

function* gainRole(state: ClusterState, step: Commit, node: Node): Findings {
  const restarts = `BCM restarts all other members when ${node.label} gets the etcd role`;
  yield* checkWithGuard(state, step, node, restarts, (_, ids) => ({
    kind: 'restart',
    ids,
    together: true,
  }));
  yield* start(state, step, node);
}

function* checkJoins(state: ClusterState, step: Commit, node: Node): Findings {
  const edits = step.edits.filter(({ present }) => present.includes(node));
  const [edit] = edits;
  if (!edit || !awaitsFirstStart(state, step, node)) return;
  if (edits.some(({ joins, purpose }) => joins ?? purpose === 'learners')) return;
  const remedy =
    edit.purpose === 'voters'
      ? `start it through a clone of that overlay whose role has \`options_present: [${JOIN_OPTION}]\`, and move it when it is in sync`
      : `give the role of ${edit.label} \`options_present: [${JOIN_OPTION}]\``;
  yield {
    code: 'unprepared-start',
    occurrence: step.at,
    node,
    message: `${edit.label} starts the new member ${node.label} without ${JOIN_OPTION}, so it does not join the cluster`,
    hint: advice(remedy, 'add-member', node),
  };
}

/** True if the playbook has added the node as a learner, and no step since then can have started it. */
function awaitsFirstStart(state: ClusterState, step: Commit, node: Node): boolean {
  if (state.get(node, 'membership', step) !== 'learner') return false;
  const mayStart = (other: ProcedureStep): boolean =>
    other.kind === 'unknown'
      ? other.mayAffectEtcd
      : /^(?:commit|start|restart)$/.test(other.kind) && nodesOf(other).includes(node);
  const isAddition = (other: ProcedureStep): boolean => isChange(other, 'add-learner') && nodesOf(other).includes(node);
  const last = state.before(step).findLast(other => isAddition(other) || mayStart(other));
  return last !== undefined && isAddition(last);
}

function* loseRole(state: ClusterState, step: Commit, node: Node, wasLearning: boolean): Findings {
  const returns = (other: ProcedureStep): boolean =>
    other.kind === 'commit' &&
    other.edits.some(({ purpose, present }) => purpose === 'voters' && present.includes(node));
  const next = state
    .after(step)
    .find(other => returns(other) || (isChange(other, 'remove') && nodesOf(other).includes(node)));
  if (!wasLearning || !next || !returns(next)) {
    yield* stop(state, step, node);
    return;
  }
  yield {
    code: 'unsafe-overlay',
    occurrence: step.at,
    message: `${node.label} is moved in two commits: BCM stops it after the first, and restarts all members after the second`,
    hint: advice('move it with one `cmsh_overlay` that has both overlays', 'add-member', node),
    related: { occurrence: next.at, message: 'the second commit' },
  };
  state.set(node, 'voters', true, step);
}

function* move(state: ClusterState, step: Commit, node: Node): Findings {
  const service = state.of(node).at('service', step.at);
  if (service?.value === 'starting' && state.get(node, 'membership', step) === 'learner') {
    yield {
      code: 'unprepared-start',
      occurrence: step.at,
      node,
      message: `${node.label} leaves the overlay for learners before it is known to have joined, so it may start without ${JOIN_OPTION}`,
      hint: advice('add `wait_for_learner` before this task', 'add-member', node),
      related: relatedLocation(service, 'it is started here'),
    };
  }
  yield* restart(state, step, node);
}

function* checkEdit(state: ClusterState, step: Commit, edit: OverlayEdit): Findings {
  const problem =
    edit.purpose === 'voters' ? problemForVoters(state, step, edit) : problemForLearners(state, step, edit);
  if (!problem || step.at.task.allow.length > 0) return;
  const node = edit.present.at(-1);
  const isLeaving = state.steps.some(other => isChange(other, 'remove') && (!node || nodesOf(other).includes(node)));
  const [message, remedy] = problem;
  yield {
    code: 'unsafe-overlay',
    occurrence: step.at,
    message,
    hint: advice(remedy, isLeaving ? 'remove-member' : 'add-member', node),
  };
}

type Problem = readonly [message: string, remedy: string];

function problemForVoters(state: ClusterState, step: Commit, edit: OverlayEdit): Problem | undefined {
  const { label, entry, present } = edit;
  const changesNode = (node: Node): boolean =>
    state.steps.some(
      other =>
        other !== step && other.kind !== 'move-leader' && other.kind !== 'snapshot' && nodesOf(other).includes(node),
    );
  // If the list includes a node that the playbook does not otherwise touch, assume that it is complete on purpose.
  if (edit.isExact && isListed(edit) && present.every(changesNode) && present.length < 3) {
    return entry.nodes === undefined
      ? [`this switches off ${label}, so all members lose the etcd role`, 'take out single nodes with `nodes_absent`']
      : [
          `\`nodes\` is the exact list, so all other members in ${label} lose the etcd role`,
          'write `nodes_present`, or `nodes_absent`',
        ];
  }
  if (optionsOf(edit.entry).includes('--initial-cluster-state'))
    return [
      `this changes how all members in ${label} start, so BCM restarts them at once`,
      'set the option in a clone of the overlay that has only the new node',
    ];
  return undefined;
}

function problemForLearners(
  state: ClusterState,
  step: Commit,
  { label, entry, present }: OverlayEdit,
): Problem | undefined {
  const { priority, categories, all_head_nodes: allHeadNodes } = entry;
  const [learner] = present.filter(node => state.get(node, 'membership', step) === 'learner');
  const others = present.filter(
    node => learner && !mayBeSame(node, learner) && state.get(node, 'membership', step) !== 'learner',
  );
  if (learner && others.length > 0)
    return [
      `${label} is for the new member, but also takes over ${others.map(other => other.label).join(', ')}`,
      `list only ${learner.label}`,
    ];
  if (present.length > 0 && typeof priority === 'number' && priority <= DEFAULT_PRIORITY)
    return [
      `with priority ${priority}, ${label} does not override the overlay of the voters, which usually has ${DEFAULT_PRIORITY}`,
      'write `priority: 510`',
    ];
  if (allHeadNodes === true || (Array.isArray(categories) && categories.some(name => textIfKnown(name))))
    return [
      `${label} starts etcd on a whole group of nodes, but only one learner can join at a time`,
      'name the node in `nodes`',
    ];
  return undefined;
}
