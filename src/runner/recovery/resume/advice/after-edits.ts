// The ways to go on after an edit that has changed or moved completed tasks.

import { isShippedStep, type Where } from '../../../../core/event.ts';
import { isFinal, type RecordedRun } from '../../../../core/recorded-run.ts';
import { canChange, isDerived, type ReachedTask, type ResultFlow } from '../../../interpreter/state/result-flow.ts';
import { byPosition, isInHandler } from '../../../journal/positions.ts';
import { type EditedRun, replay } from '../edited-tasks.ts';
import { InvalidStart } from '../named-steps.ts';
import { openReadings } from '../passed-readings.ts';
import { failedHostsOf, isInsideShippedPlaybook, startingAt } from '../starting-point.ts';
import { waysPastReadings } from './after-readings.ts';
import { describeTasks, goingBackIn, type Way } from './way.ts';

/** The effect of an edit on the completed part of a run. */
export interface Reach {
  /** Says which completed tasks the edit has changed. */
  readonly description: string;
  /** The ways that make the edit take effect in them, or the reason why the run cannot go back. */
  readonly back: readonly Way[] | InvalidStart;
  /** The way that leaves them as they are. After tasks have moved, there may be none. */
  readonly keep: Way | undefined;
  /** True if the completed work is known to be wrong. Only then does going back come first among the choices. */
  readonly prefersBack: boolean;
  /** Digests of the differing tasks as they are now, so that a later resume does not ask about them again. */
  readonly accepted: readonly string[];
}

const KEEP = 'If the completed tasks can stay as they were before the edit';

/** Returns undefined if the edit changes no completed task. */
export async function reachOfEdits(editedRun: EditedRun): Promise<Reach | undefined> {
  const { recordedRun: run } = editedRun.deps;
  const hasOnlyShippedSteps = run?.ended.every(({ where }) => isShippedStep(where));
  if (!run || (hasOnlyShippedSteps && !editedRun.edits.hasAny)) return undefined;
  const { pass, edited, displaced, accepted, isAmbiguous, isOutdated, lookups } = await replay(editedRun, run);
  // A handler comes last, because it runs again with the tasks that notify it.
  const [first] = [...edited, ...displaced].sort(
    (a, b) => Number(isInHandler(a)) - Number(isInHandler(b)) || byPosition(a.task, b.task),
  );
  if (!first) return undefined;

  const hasMoved = displaced.length > 0;
  const start = hasMoved ? goingBackIn(run, first.task) : toEdited(first, edited, pass.resultFlow, run);
  if (editedRun.edits.hasOtherMeaning && !editedRun.edits.hasAny && lookups.length === 0) {
    const keep = hasMoved ? await realigning(first, editedRun, run) : { answers: {} };
    return {
      description: `the run began under an earlier release, and this one would do something else at ${describeTasks([...edited, ...displaced])}`,
      back: waysBack({ purpose: `For the present meaning, go back to “${first.name}”`, ...start }, editedRun, run),
      keep: keep && {
        ...keep,
        purpose: `To keep the completed tasks${hasMoved ? ', and add those that would run now' : ''}`,
      },
      prefersBack: false,
      accepted,
    };
  }
  const causes = `the value of ${lookups.join(' or ') || 'a lookup'}`;
  const isOnlyOfLookups = !editedRun.edits.hasAny || (lookups.length > 0 && !hasMoved && !isOutdated);
  if (isOnlyOfLookups) {
    const purpose = `If the present value is right for them, go back to “${first.name}”`;
    return {
      description: `${causes} has changed, so completed tasks would now do something else: ${describeTasks(edited)}`,
      back: waysBack({ purpose, ...start }, editedRun, run),
      keep: { purpose: 'If they were right with the earlier value', answers: {} },
      prefersBack: false,
      accepted,
    };
  }
  const purpose = hasMoved
    ? `Go back to “${first.name}”, if the completed tasks must run again after the edit`
    : `Go back to “${first.name}”, so that the edit takes effect`;
  const back = waysBack({ purpose, ...start }, editedRun, run);
  const alsoChanged = lookups.length > 0 ? `; ${causes} has changed too` : '';
  if (isAmbiguous) {
    const description = `after the edit, it is unclear which “${first.name}” has completed; give the tasks names, and resume again`;
    return { description, back, keep: undefined, prefersBack: false, accepted };
  }
  return {
    description: hasMoved
      ? `the edit has added, moved or removed work among the completed tasks, from “${first.name}” on`
      : `the edit may have changed completed tasks: ${describeTasks(edited)}${alsoChanged}`,
    back,
    keep: hasMoved ? await realigning(first, editedRun, run) : { purpose: KEEP, answers: {} },
    prefersBack: isOutdated,
    accepted,
  };
}

/** Goes back to the first edited task, but spares the hosts and the changes that the edit cannot concern. */
function toEdited(
  first: Where,
  edited: readonly Where[],
  resultFlow: ResultFlow,
  run: RecordedRun,
): Omit<Way, 'purpose'> {
  const failed = failedHostsOf(run);
  const isOnlyOfFailed = edited.every(({ host, within }) => failed.includes(host) && within.length === 0);
  const { answers, repeats } = goingBackIn(run, first.task, isOnlyOfFailed ? failed : undefined);
  const assumeDone = hasDoubts(run) || run.rewind ? [] : unaffectedChanges(repeats, edited, resultFlow, run);
  return { answers: { ...answers, assumeDone }, repeats: repeats.filter(({ task }) => !assumeDone.includes(task)) };
}

function waysBack(way: Way, { plan, deps }: EditedRun, run: RecordedRun): Reach['back'] {
  const { answers } = way;
  if (answers.from === run.rewind?.from) return waysPastReadings(way, openReadings(run, deps.options));
  try {
    return waysPastReadings(way, openReadings(startingAt(run, plan, answers), deps.options));
  } catch (error) {
    if (error instanceof InvalidStart) return error;
    throw error;
  }
}

const hasDoubts = ({ changes = [] }: RecordedRun): boolean => changes.some(({ doubts }) => doubts);

/** Keeps each completed task at its new position. A second replay shows which of them are not found again. */
async function realigning(
  { task: from, name }: Where,
  editedRun: EditedRun,
  run: RecordedRun,
): Promise<Way | undefined> {
  // The journal knows doubts, half-done procedures and blocks to take back only by their positions.
  if (hasDoubts(run) || isInsideShippedPlaybook(run) || run.undoable?.length) return undefined;
  const answers = { realignAt: { from, name } };
  const { pass } = await replay(editedRun, startingAt(run, editedRun.plan, answers));
  const lost = pass.former.unclaimedChanges;
  return {
    purpose: `${KEEP}, run only the new and the remaining ones`,
    answers,
    drawback:
      lost.length === 0
        ? undefined
        : `repeats ${describeTasks(lost)} if that is still in the playbook, under another name`,
  };
}

/**
 * An edit of a fact or of a read has no effect on a host until a task uses the result. Returns the positions of the
 * changes before that task, which need not run again.
 */
function unaffectedChanges(
  repeats: readonly Where[],
  executions: readonly Where[],
  resultFlow: ResultFlow,
  { ended, interrupted }: RecordedRun,
): readonly string[] {
  const edited = new Set(executions.map(({ task }) => task));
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
  const isUnaffected = ({ task, within }: Where): boolean =>
    before.has(task) && !open.has(task) && within.length === 0 && !isInHandler({ task });
  return [...new Set(repeats.filter(isUnaffected).map(({ task }) => task))];
}
