import { executionKey, type Where } from '../../../core/event.ts';
import type { Out } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import type { Task } from '../../../core/plan.ts';
import { type InterruptedChange, isCompleted, type RecordedResult } from '../../../core/recorded-run.ts';
import { storeIn } from '../../../core/survey/cluster-cache.ts';
import { isMap, type ValueMap } from '../../../core/value.ts';
import type { Attempt, Recollection, Resume } from '../../interpreter/parts.ts';
import type { RunContext } from '../../interpreter/run-context.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';
import type { UndoLog } from '../undo/undo-log.ts';
import { findCompletedAction } from './completed-action.ts';
import { Decisions } from './interrupted-task.ts';
import { isOpenStart } from './open-start.ts';
import { recoverJob } from './recorded-job.ts';
import { ResumeState } from './resume-state.ts';

/** The passes of a resume share these decisions and readings, so that they all see the same values. */
const hiddenResults = () => ({
  repeatedTasks: new Set<string>(),
  readings: new Map<RecordedResult, Promise<ValueMap | undefined>>(),
});

/** Gives the interpreter the results of the earlier processes of a run. */
export class Resumption implements Resume {
  readonly results: ResumeState;
  readonly decisions: Decisions;
  lookAhead: Resume['lookAhead'];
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

  get repeatedTasks(): Set<string> {
    return storeIn(this.#run.connections.clusterCache, hiddenResults).repeatedTasks;
  }

  readOnce(record: RecordedResult, read: () => Promise<ValueMap | undefined>): Promise<ValueMap | undefined> {
    const { readings } = storeIn(this.#run.connections.clusterCache, hiddenResults);
    const reading = readings.get(record) ?? read();
    readings.set(record, reading);
    return reading;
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
    return { record, runsAgain };
  }

  hasOpenLabel(include: string, within: readonly string[]): boolean {
    const { recordedRun, mask } = this.#run.deps;
    const labels = mask(within);
    const isInside = ({ where }: { readonly where: Where }): boolean =>
      `${where.task}.`.startsWith(`${include}.`) && labels.every((label, depth) => where.within[depth] === label);
    return recordedRun !== undefined && (recordedRun.ended.some(isInside) || recordedRun.interrupted.some(isInside));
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
   * True if the task must run again: `check_mode` has kept it from running, its evidence or its effect on the run is
   * hidden, its evidence is too old, or it was done on a head node that is no longer the active one.
   */
  #isInsufficient(record: RecordedResult, { module }: Task): boolean {
    if (record.status === 'unknown') return !(isMap(record.result) && 'changed' in record.result);
    if (!isCompleted(record)) return false;
    if (record.notMade) return true;
    const { recordedRun, clock } = this.#run.deps;
    if (module.kind === 'converge' && module.ofHost && recordedRun?.otherHeads?.includes(record.where.on)) return true;
    const proves = module.kind === 'act' && module.proves !== undefined;
    const setsUpRun = module.kind === 'control' && (module.addsHosts === true || module.readsVars !== undefined);
    // A simulation keeps hidden values in its records, and only has to predict what a repeated read would see.
    const isSimulatedRead = module.kind === 'observe' && this.#run.connections.frozen;
    if (record.withheld && (proves || setsUpRun || isSimulatedRead)) return true;
    return proves && this.results.isLatest(record) && clock.now() - record.endedAtMs > LIMITS.snapshotReuse.ms;
  }
}
