// Finds the completed tasks that an edit has changed, and the ways to go on from there.

import { executionKey, isShippedStep, type Where } from '../../../../core/event.ts';
import { hostsOf, type Plan } from '../../../../core/plan.ts';
import { isFinal, type RecordedResult, type RecordedRun } from '../../../../core/recorded-run.ts';
import { faultOf } from '../../../interpreter/fault.ts';
import { Connections } from '../../../interpreter/hosts/connections.ts';
import type { Edits, Revisited } from '../../../interpreter/run-context.ts';
import { canChange, isDerived, type ReachedTask, type ResultFlow } from '../../../interpreter/state/result-flow.ts';
import { runPlays } from '../../../interpreter/steps/run-plays.ts';
import { secretsOfPlan } from '../../../interpreter/variables/role-secrets.ts';
import { maskWhere } from '../../../journal/masking/mask-event.ts';
import { byPosition, isInHandler } from '../../../journal/positions.ts';
import { isAtOrAfter } from '../../../journal/rewind.ts';
import type { RunDeps } from '../../../run-deps.ts';
import type { Assemble } from '../../pass-parts.ts';
import { failedHostsOf } from '../starting-point.ts';
import { completedChanges, describeTasks, goingBack, type Way } from './way.ts';

/** What an edit means for the completed part of a run. */
export interface Reach {
  /** Says which completed tasks the edit has changed. */
  readonly description: string;
  /** The way that makes the edit take effect in them. */
  readonly back: Way;
  /** The way that leaves them as they are. After tasks have moved, there may be none. */
  readonly keep: Way | undefined;
}

/** Replays the journal with the edited playbook. Returns undefined if the edit changes no completed task. */
export async function reachOfEdits(
  plan: Plan,
  deps: RunDeps,
  edits: Edits,
  assemble: Assemble,
): Promise<Reach | undefined> {
  const { recordedRun: run } = deps;
  if (!run || run.ended.every(({ where }) => isShippedStep(where))) return undefined;
  const { revisited, resultFlow } = await replay(plan, deps, edits, assemble);
  const recorded = Map.groupBy(run.ended, ({ where }) => where.host);
  const recordsOf = ({ where }: Revisited): readonly RecordedResult[] => recorded.get(where.host) ?? [];
  const hasMovedTasks = revisited.some(one => hasMoved(one, recordsOf(one)));
  const added = revisited.filter(one => isAddedAmongCompleted(one, recordsOf(one)));
  const isRenamed = ({ where, record }: Revisited): boolean => record !== undefined && record.where.name !== where.name;
  const displaced = [...revisited.filter(one => hasMovedTasks && isRenamed(one)), ...added];
  const reached = [...revisited.filter(({ isEdited }) => isEdited), ...displaced].map(({ where }) => where);
  // A handler comes last, because it runs again with the tasks that notify it.
  const [first] = reached.toSorted(
    (a, b) => Number(isInHandler(a)) - Number(isInHandler(b)) || byPosition(a.task, b.task),
  );
  if (!first) return undefined;

  const purpose = `Go back to “${first.name}”, so that the edit takes effect`;
  if (hasMovedTasks || added.length > 0) {
    const description = `the edit has added or moved work among the completed tasks, from “${first.name}” on`;
    return {
      description,
      back: { purpose, ...goingBack(first.task, completedChanges(run)) },
      keep: realigning(first, run),
    };
  }
  const failed = failedHostsOf(run);
  const isOnlyOfFailed = reached.every(({ host, within }) => failed.includes(host) && within.length === 0);
  const { answers, repeats } = goingBack(first.task, completedChanges(run), isOnlyOfFailed ? failed : undefined);
  const assumeDone = hasDoubts(run) ? [] : unaffectedChanges(repeats, reached, resultFlow, run);
  return {
    description: `the edit may have changed completed tasks: ${describeTasks(reached)}`,
    back: {
      purpose,
      answers: { ...answers, assumeDone },
      repeats: repeats.filter(({ task }) => !assumeDone.includes(task)),
    },
    keep: { purpose: 'If the completed tasks can stay as they were before the edit', answers: {} },
  };
}

const hasDoubts = ({ changes = [] }: RecordedRun): boolean => changes.some(({ doubts }) => doubts);

/** Keeps each completed task at its new position. One that has neither a name nor a hash cannot be found there. */
function realigning({ task: from, name }: Where, run: RecordedRun): Way | undefined {
  const hasShippedStep = run.ended.some(({ where }) => isShippedStep(where) && isAtOrAfter(where, from));
  // The journal knows doubts, shipped steps and blocks to take back only by their positions.
  if (hasDoubts(run) || hasShippedStep || run.undoable?.length) return undefined;
  const isLost = ({ where, digest }: RecordedResult): boolean => where.name === where.module && digest === undefined;
  const lost = new Set(run.ended.filter(isLost).map(({ where }) => executionKey(where)));
  return {
    purpose: 'If the completed tasks can stay as they were before the edit, run only the new and the remaining ones',
    answers: { realignAt: { from, name } },
    repeats: goingBack(from, completedChanges(run)).repeats.filter(where => lost.has(executionKey(where))),
  };
}

/**
 * An edit of a fact or of a read has no effect on a host until a task uses the result. Returns the positions of the
 * changes before that task, which need not run again.
 */
function unaffectedChanges(
  repeats: readonly Where[],
  reached: readonly Where[],
  resultFlow: ResultFlow,
  { ended, interrupted }: RecordedRun,
): readonly string[] {
  const edited = new Set(reached.map(({ task }) => task));
  const tasks = resultFlow.before(undefined);
  const isAffected = (one: ReachedTask): boolean =>
    [one, ...resultFlow.sourcesOf(one)].some(({ task }) => edited.has(task.id));
  // The variables of `include_vars` and `add_host` are not results, so their uses are unknown.
  const hasEffect = ({ task }: ReachedTask): boolean =>
    canChange(task) || (edited.has(task.id) && task.module.kind === 'control' && !isDerived(task));
  const end = tasks.findIndex(one => hasEffect(one) && isAffected(one));
  const before = new Set((end < 0 ? tasks : tasks.slice(0, end)).map(({ task }) => task.id));
  // For a task that has failed somewhere, `--assume-done` would say that its work was done by hand.
  const open = new Set(
    [...ended.filter(({ status }) => !isFinal(status)), ...interrupted].map(({ where }) => where.task),
  );
  const isUnaffected = ({ task, within }: Where): boolean => before.has(task) && !open.has(task) && within.length === 0;
  return [...new Set(repeats.filter(isUnaffected).map(({ task }) => task))];
}

async function replay(plan: Plan, deps: RunDeps, edits: Edits, assemble: Assemble) {
  for (const secret of secretsOfPlan(plan, deps.inventory)) deps.hide(secret);
  const kind = { name: 'edits', predicts: true, edits, revisited: [] as Revisited[] } as const;
  const connections = new Connections(deps, deps.clock.now().toString(36), deps.connect);
  const { pass } = assemble(deps, { kind, hosts: hostsOf(plan), connections, emit: () => {} });
  // The resume itself reports whatever stops this replay.
  await runPlays(plan, pass).catch(faultOf);
  await connections.close(new Set());
  const revisited = kind.revisited.map(one => ({ ...one, where: maskWhere(one.where, deps.mask) }));
  return { revisited, resultFlow: pass.resultFlow };
}

/** True if the journal has this task at another position, and another task in its place. */
function hasMoved({ where, record, digest }: Revisited, records: readonly RecordedResult[]): boolean {
  // A task without a name is called like its module.
  const hasName = where.name !== where.module && records.some(other => other.where.name === where.name);
  const isSameTask = (other: RecordedResult): boolean =>
    hasName ? other.where.name === where.name : digest !== undefined && other.digest === digest;
  if (isShippedStep(where) || (record && isSameTask(record))) return false;
  const alike = records.filter(isSameTask);
  const isInPlace = alike.some(other => other.where.task === where.task);
  return !isInPlace && alike.some(other => record !== undefined || isFinal(other.status));
}

/** True for a new task or item. A resume runs everything after it, also the tasks that it would otherwise restore. */
function isAddedAmongCompleted({ where, record }: Revisited, records: readonly RecordedResult[]): boolean {
  if (record || isShippedStep(where) || records.some(other => executionKey(other.where) === executionKey(where)))
    return false;
  return records.some(
    ({ where: other, status, mustRunAgain }) =>
      isFinal(status) && !mustRunAgain && other.task !== where.task && isAtOrAfter(other, where.task),
  );
}
