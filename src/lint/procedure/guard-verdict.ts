import { assessChange, type MemberChange, type RefusalReason } from '../../etcd/model/quorum-impact.ts';
import type { MemberState } from '../../etcd/model/quorum-status.ts';
import type { ClusterState } from './cluster-state.ts';
import { advice, type Findings, needsAllow, relatedLocation } from './findings.ts';
import { isItem, type Node } from './nodes.ts';
import type { ProcedureStep } from './steps.ts';

/** The cluster sizes to try. etcd recommends at most seven voters. */
const SIZES = [7, 6, 5, 4, 3, 2, 1];

/**
 * Builds the change for the guard to assess, from the member ID of the step's node and the IDs of the other members.
 */
type Change = (id: string, others: readonly string[]) => MemberChange;

/**
 * Returns the reasons why the guard would refuse a change. It applies the guard's rules to every cluster size that fits
 * the playbook, with all other voters healthy. Risks listed in the task's `allow` are ignored.
 */
function reasonsToRefuse(
  state: ClusterState,
  step: ProcedureStep,
  subject: Node,
  change: Change,
): readonly RefusalReason[] {
  const named = state.nodes.flatMap((node, index): MemberState | [] => {
    const role = state.get(node, 'membership', step);
    if (role === undefined || role === 'none') return [];
    const isUnchecked = role === 'voter' && state.get(node, 'service', step) === 'starting';
    return { id: String(index), role, health: state.isDown(node, step) || isUnchecked ? 'unhealthy' : 'healthy' };
  });
  const voters = named.filter(({ role }) => role === 'voter').length;
  const count = state.shared.at('voterCount', step.at)?.value;
  const snapshotFresh = (state.shared.at('snapshot', step.at)?.value ?? 'fresh') === 'fresh';
  const id = String(state.nodes.indexOf(subject));
  const reasons = SIZES.filter(size => (count === undefined ? size > voters : size === Math.max(count, voters))).map(
    size => {
      const others = Array.from(
        { length: size - voters },
        (_, i): MemberState => ({ id: `#${i}`, role: 'voter', health: 'healthy' }),
      );
      const members = [...named, ...others];
      const ids = members.map(member => member.id).filter(other => other !== id);
      const { refusals } = assessChange(members, change(id, ids), { snapshotFresh });
      return refusals.filter(reason => !step.at.task.allow.includes(reason));
    },
  );
  return reasons.some(({ length }) => length === 0) ? [] : (reasons[0] ?? []);
}

/** Reports a change that the guard would refuse. `what` describes the step for the message. */
export function* checkWithGuard(
  state: ClusterState,
  step: ProcedureStep,
  node: Node,
  what: string,
  change: Change,
): Findings {
  const reasons = reasonsToRefuse(state, step, node, change);
  const [reason] = reasons;
  if (reason === undefined) return;
  const occurrence = step.at;
  const isVoter = (other: Node): boolean => state.get(other, 'membership', step) === 'voter';
  if (reason === 'no-snapshot') {
    const snapshot = state.shared.last('snapshot');
    const lacking =
      snapshot?.value === 'stale'
        ? 'the last snapshot is older than the last membership change'
        : 'no task has taken a snapshot';
    yield {
      code: 'missing-snapshot',
      occurrence,
      message: `${what}, and ${lacking}, ${needsAllow(reason)}`,
      hint: advice(snapshotRemedy(state, step), isVoter(node) ? 'restore-member' : 'add-member', node),
      related: relatedLocation(snapshot, 'the membership changes here'),
    };
    return;
  }
  const down = state.nodes.find(other => isVoter(other) && state.isDown(other, step));
  const unchecked = state.nodes.find(other => isVoter(other) && state.get(other, 'service', step) === 'starting');
  const cause = down ?? unchecked;
  const service = cause && state.of(cause).last('service');
  const [condition, remedy] = explanation(reason, { node, down, unchecked });
  // A loop item gives only a warning, because an unknown list may have just one item.
  const isError = state.isCertain && !isItem(node) && (cause === undefined || (down !== undefined && down !== node));
  // An error keeps the run from starting, whatever it allows.
  const consequence = isError ? `so the guard refuses it (${reason})` : needsAllow(...reasons);
  yield {
    code: 'refused-change',
    occurrence,
    node,
    isError,
    message: `${what} ${condition}, ${consequence}`,
    hint: reasons.includes('no-snapshot') ? `${snapshotRemedy(state, step)}, and ${remedy}` : remedy,
    related: relatedLocation(service, down ? 'it is stopped here' : 'it is started here'),
  };
}

/** A first snapshot that follows a membership change would be reported as `late-snapshot`, so two are needed then. */
function snapshotRemedy(state: ClusterState, step: ProcedureStep): string {
  const earlier = new Set(state.before(step).map(({ kind }) => kind));
  if (earlier.has('snapshot') || !earlier.has('membership')) return 'add `etcd_snapshot` right before this task';
  return 'add `etcd_snapshot` twice: before the first membership change, and right before this task';
}

interface Involved {
  readonly node: Node;
  readonly down: Node | undefined;
  readonly unchecked: Node | undefined;
}

function explanation(
  reason: RefusalReason,
  { node, down, unchecked }: Involved,
): readonly [condition: string, hint: string] {
  if (down === node)
    return [
      `while ${node.label} is still down`,
      advice(
        'run it with `--allow voters-down`; `allow: [voters-down]` on the task only tells lint that you will',
        'restore-member',
        node,
      ),
    ];
  if (down && isItem(down) && isItem(node))
    return [
      'while that of an earlier item is still stopped',
      'move the stop, the start and an `etcd_health` task into a file, and loop over its `include_tasks`',
    ];
  if (down)
    return [
      `while the voter ${down.label} is stopped`,
      advice(`first start ${down.label} again and add \`etcd_health\`, or remove its member`, 'remove-member', down),
    ];
  if (unchecked)
    return [
      `before ${unchecked.label} is known to be healthy again`,
      'add `etcd_health` before this task; `quorate run rolling-restart` restarts members one at a time',
    ];
  if (reason === 'last-voter')
    return ['although it is the last voter', advice('add another member first', 'add-member', undefined)];
  return [
    'although the other voters have no quorum',
    advice('remove the member before it is stopped', 'remove-member', node),
  ];
}
