import type { Choice } from '../../../core/commands/choice.ts';
import { executionKey, isShippedStep, type Where } from '../../../core/event.ts';
import type { Failure } from '../../../core/failure.ts';
import type { Out } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { neverReportsChange, type Step, type Task } from '../../../core/plan.ts';
import {
  type HasDigest,
  type InterruptedChange,
  isCompleted,
  type RecordedResult,
} from '../../../core/recorded-run.ts';
import { storeIn } from '../../../core/survey/cluster-cache.ts';
import type { ValueMap } from '../../../core/value.ts';
import type { Attempt, RecalledResult, Resume, Staleness } from '../../interpreter/parts.ts';
import { type ChangedLookup, isReplaying, type RunContext } from '../../interpreter/run-context.ts';
import type { VariableScope } from '../../interpreter/variables/scope.ts';
import { ChangeLog } from '../../journal/change-log.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';
import { HandlerLog } from '../../journal/pending-handlers.ts';
import { recordsOfTask } from '../../journal/same-task.ts';
import type { Answers } from '../../run-deps.ts';
import { choicesForLoop, questionOnLookups, questionOnStaleTask } from './advice/after-stale-results.ts';
import { recordAnswers } from './answers.ts';
import { findCompletedAction } from './completed-action.ts';
import { executionsDoneByHand } from './done-by-hand.ts';
import { Decisions } from './interrupted-task.ts';
import { lookAhead } from './look-ahead.ts';
import { recoverJob } from './recorded-job.ts';
import { RecordedLookups } from './recorded-lookups.ts';
import { repetitionsOf } from './repetitions.ts';
import { ResumeState } from './resume-state.ts';
import { HANDLERS } from './starting-point.ts';
import { isUnverifiedStart } from './unverified-start.ts';

/** The passes of a resume share these decisions and readings, so that they all see the same values. */
const hiddenResults = () => ({
  repeatedTasks: new Set<string>(),
  readings: new Map<RecordedResult, Promise<ValueMap | undefined>>(),
});

/** Gives the interpreter the results of the earlier processes of a run. */
export class Resumption extends ResumeState implements Resume {
  readonly decisions: Decisions;
  readonly changeLog: ChangeLog;
  readonly recordedLookups: RecordedLookups;
  /** The handlers that this process has run. */
  readonly handlerLog = new HandlerLog();
  #hasRecordedAnswers = false;
  readonly #run: RunContext;
  readonly #completed: ReadonlyMap<string, RecordedResult>;
  /** The executions that `--repeat` runs again. */
  readonly #repetitions: ReadonlyMap<string, Where>;
  /** The failed executions that `--assume-done` names, and that this pass has not reached yet. */
  readonly #doneByHand: Set<RecordedResult>;
  /** The hosts whose latest change is such a repetition. */
  readonly #repeatingHosts = new Set<string>();

  constructor(run: RunContext) {
    const { recordedRun, options, mask } = run.deps;
    super(recordedRun, where => maskWhere(where, mask));
    this.#repetitions = repetitionsOf(recordedRun, options);
    // However their interrupted attempts have ended, these run again.
    for (const where of this.#repetitions.values()) this.settled(where);
    this.#doneByHand = new Set(executionsDoneByHand(recordedRun, options));
    this.recordedLookups = new RecordedLookups(run.deps, this.#repetitions);
    this.decisions = new Decisions(run);
    this.changeLog = new ChangeLog(recordedRun?.changes);
    this.#run = run;
    const completed = run.kind.name === 'recheck' ? run.kind.completed : [];
    this.#completed = new Map(completed.map(record => [executionKey(record.where), record]));
  }

  get repeatedTasks(): Set<string> {
    return storeIn(this.#run.connections.clusterCache, hiddenResults).repeatedTasks;
  }

  /** Writes the user's answers to the journal, unless that is done. */
  recordAnswers(): void {
    if (!this.#hasRecordedAnswers) recordAnswers(this.#run);
    this.#hasRecordedAnswers = true;
  }

  /** False if this process has ended before its first task. */
  get hasBegun(): boolean {
    return this.#hasRecordedAnswers;
  }

  /** The answers that the next resume needs again, because the journal does not have them. */
  get openAnswers(): Answers {
    const { options, recordedRun } = this.#run.deps;
    if (!this.#hasRecordedAnswers) return options;
    return recordedRun?.onlyHandlers ? { from: HANDLERS } : {};
  }

  questionOn(where: Where, why: Staleness): Failure {
    return questionOnStaleTask(where, why, this.#run.deps, this.openAnswers);
  }

  questionOnLookups(changes: readonly ChangedLookup[]): Failure {
    return questionOnLookups(changes, this.#run.deps, this.openAnswers);
  }

  choicesForLoop(loop: Where, canAssumeDone: boolean): readonly Choice[] {
    return choicesForLoop(loop, canAssumeDone, this.#run.deps, this.openAnswers);
  }

  readOnce(record: RecordedResult, read: () => Promise<ValueMap | undefined>): Promise<ValueMap | undefined> {
    const { readings } = storeIn(this.#run.connections.clusterCache, hiddenResults);
    return readings.getOrInsertComputed(record, read);
  }

  recall(where: Where, task?: Task, isLive?: boolean): RecalledResult | undefined {
    const record = this.takeResult(where, isLive);
    if (!record) return undefined;
    if (!task) return { record, runsAgain: false };
    // An undo needs the values of that time, so a result that lacks some cannot be read again.
    if (this.#run.kind.name === 'undo' && isReplaying(this.#run) && record.withheld && task.register !== undefined)
      return undefined;
    if (isReplaying(this.#run)) return { record, runsAgain: false };
    const runsAgain =
      this.#isRepeated(record, task) ||
      record.mustRunAgain === true ||
      this.#isInsufficient(record, task) ||
      isUnverifiedStart(record, task, this.#run.deps.recordedRun);
    return { record, runsAgain };
  }

  isDoneByHand(where: Where, digestOf: () => HasDigest): boolean {
    if (this.#doneByHand.size === 0) return false;
    const { mask, acceptedEdits } = this.#run.deps;
    const masked = maskWhere(where, mask);
    const failed = [...this.#doneByHand];
    const [found] = acceptedEdits
      ? recordsOfTask(failed, masked, digestOf)
      : failed.filter(record => executionKey(record.where) === executionKey(masked));
    return found !== undefined && this.#doneByHand.delete(found);
  }

  lookAhead(steps: readonly Step[], names: VariableScope): void {
    if (this.#run.kind.name === 'lost-values') lookAhead(steps, names);
  }

  completedAction(attempt: Attempt): RecordedResult | undefined {
    return findCompletedAction(this.#completed, attempt);
  }

  async outcomeOf(
    interrupted: InterruptedChange,
    attempt: Attempt,
    hasChanged = false,
  ): Promise<Out | 'done' | 'again'> {
    const { task, where } = attempt;
    const isOneJob = task.module.kind === 'act' && task.module.isOneJob;
    const outcome = isOneJob ? await recoverJob(interrupted, attempt) : undefined;
    // The result of the command that ran says nothing about the one that an edit has put in its place.
    if (outcome === undefined || (hasChanged && outcome !== 'never'))
      return await this.decisions.of(interrupted, where);
    this.settled(where);
    this.#run.emit({ type: 'decided', where, decision: outcome === 'never' ? 'again' : 'done', how: 'record' });
    return outcome === 'never' ? 'again' : outcome;
  }

  /** True for a task that the user wants repeated, and for the waits and checks between it and the next change. */
  #isRepeated(record: RecordedResult, task: Task): boolean {
    const { where } = record;
    if (this.#repetitions.size === 0) return false;
    if (this.#repetitions.has(executionKey(where))) {
      this.#repeatingHosts.add(where.host);
      return true;
    }
    if (this.changeLog.has(where) || isShippedStep(where)) this.#repeatingHosts.delete(where.host);
    return this.#repeatingHosts.has(where.host) && isCompleted(record) && isWaitOrCheck(task, record);
  }

  /**
   * True if the task must run again: it is a check with `check_mode` that is shipped or hidden, its evidence or its effect on the run is
   * hidden, its evidence is too old, or it was done on a head node that is no longer the active one.
   */
  #isInsufficient(record: RecordedResult, { module }: Task): boolean {
    if (record.notMade && (record.withheld || isShippedStep(record.where))) return true;
    if (!isCompleted(record)) return false;
    const { recordedRun, clock, prompts } = this.#run.deps;
    if (module.kind === 'converge' && module.ofHost && recordedRun?.otherHeads?.includes(record.where.on)) return true;
    const proves = module.kind === 'act' && module.proves !== undefined;
    const setsUpRun = module.kind === 'control' && (module.addsHosts === true || module.readsVars !== undefined);
    // A simulation keeps hidden values in its records, and only has to predict what a repeated read would see.
    const isSimulatedRead = module.kind === 'observe' && this.#run.connections.frozen;
    if (record.withheld && (proves || setsUpRun || isSimulatedRead)) return true;
    // Under `--step`, the snapshot can be renewed after a question only if this process has taken it.
    const isOld = prompts.step !== undefined || clock.now() - record.endedAtMs > LIMITS.snapshotReuse.ms;
    return proves && this.isLatest(record) && isOld;
  }
}

/**
 * True if a task that changed nothing is a wait or a check, and can be repeated. A task with `register` but no `until`
 * is excluded, because completed tasks may depend on its result.
 */
function isWaitOrCheck(task: Task, { status }: RecordedResult): boolean {
  const { module, register, until } = task;
  if (module.setsFacts || task.poll || (register !== undefined && until.length === 0)) return false;
  if (module.kind === 'act') return neverReportsChange(task) || status === 'changed';
  return module.kind === 'observe' || module.awaitsOthers === true;
}
