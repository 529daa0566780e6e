import { executionKey, type Where } from '../../../core/event.ts';
import type { Out } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import type { Task } from '../../../core/plan.ts';
import { type InterruptedChange, isCompleted, type RecordedResult } from '../../../core/recorded-run.ts';
import type { Attempt, Recollection, Resume } from '../../interpreter/parts.ts';
import type { RunContext } from '../../interpreter/run-context.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';
import type { UndoLog } from '../undo/undo-log.ts';
import { findCompletedAction } from './completed-action.ts';
import { Decisions } from './interrupted-task.ts';
import { isOpenStart } from './open-start.ts';
import { recoverJob } from './recorded-job.ts';
import { ResumeState } from './resume-state.ts';

/** Gives the interpreter the results of the earlier processes of a run. */
export class Resumption implements Resume {
  readonly results: ResumeState;
  readonly decisions: Decisions;
  readonly #run: RunContext;
  readonly #undo: Pick<UndoLog, 'isReplaying'>;
  readonly #completed: ReadonlyMap<string, RecordedResult> | undefined;

  /** `completed` is given only for the pass in which a resumed run repeats its checks. */
  constructor(run: RunContext, undo: Pick<UndoLog, 'isReplaying'>, completed?: readonly RecordedResult[]) {
    this.results = new ResumeState(run.deps.recordedRun, where => maskWhere(where, run.deps.mask));
    this.decisions = new Decisions(run);
    this.#run = run;
    this.#undo = undo;
    this.#completed = completed && new Map(completed.map(record => [executionKey(record.where), record]));
  }

  get isRechecking(): boolean {
    return this.#completed !== undefined;
  }

  isLive(host: string): boolean {
    return this.results.isLive(host);
  }

  recall(where: Where, task?: Task, isLive?: boolean): Recollection | undefined {
    const record = this.results.takeResult(where, isLive);
    if (!record) return undefined;
    if (!task) return { record, runsAgain: false };
    // An undo needs the values of that time, so a result that lacks some cannot be read again.
    if (this.#undo.isReplaying)
      return record.withheld && task.register !== undefined ? undefined : { record, runsAgain: false };
    const runsAgain = this.#isInsufficient(record, task) || isOpenStart(record, task, this.#run.deps.recordedRun);
    if (runsAgain && !record.notMade) this.results.reopen(where, record);
    return { record, runsAgain };
  }

  hostOf(task: string, within: readonly string[]): string | undefined {
    return this.results.hostOf(task, within);
  }

  completedAction(attempt: Attempt): RecordedResult | undefined {
    return this.#completed && findCompletedAction(this.#completed, attempt);
  }

  interruptedChange(where: Where): InterruptedChange | undefined {
    return this.results.interruptedChange(where);
  }

  async outcomeOf(interrupted: InterruptedChange, attempt: Attempt): Promise<Out | 'done' | 'again'> {
    const { task, where } = attempt;
    const isOneJob = task.module.kind === 'act' && task.module.isOneJob;
    const outcome = isOneJob ? await recoverJob(interrupted, attempt) : undefined;
    if (outcome === undefined) return await this.decisions.of(interrupted, where);
    this.settled(where);
    this.#run.emit({ type: 'decided', where, decision: outcome === 'never' ? 'again' : 'done', how: 'record' });
    return outcome === 'never' ? 'again' : outcome;
  }

  settled(where: Where): void {
    this.results.settled(where);
  }

  /**
   * True if the task must run again: its secret values are missing, its evidence is too old, or it was done on a head
   * node that is no longer the active one.
   */
  #isInsufficient(record: RecordedResult, { module, register }: Task): boolean {
    if (!isCompleted(record)) return false;
    if (record.notMade) return true;
    const { recordedRun, clock } = this.#run.deps;
    if (module.kind === 'converge' && module.ofHost && recordedRun?.otherHeads?.includes(record.where.on)) return true;
    const proves = module.kind === 'act' && module.proves !== undefined;
    const setsFacts = module.kind === 'control' && (module.namesFacts === true || module.readsVars !== undefined);
    if (record.withheld && (register !== undefined || proves || setsFacts)) return true;
    return proves && this.results.isLatest(record) && clock.now() - record.endedAtMs > LIMITS.snapshotReuse.ms;
  }
}
