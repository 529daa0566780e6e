// A resume evaluates the lists of loops and the files of includes again, so they may no longer fit the recorded results.

import { adviceIn } from '../../../core/commands/advice.ts';
import { executionKey, isInside, isNamedIn, isShippedStep, type Where } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import { isCompleted, isFinal, type RecordedResult } from '../../../core/recorded-run.ts';
import { countOf } from '../../../core/units/count-of.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';
import type { InterpreterHooks } from '../parts.ts';
import type { RunContext } from '../run-context.ts';
import type { Iteration } from '../variables/loop.ts';

/** The present list of a loop does not fit its results. The journal has only the labels or positions of the items. */
export class LoopChanged extends Failure {}

export interface ItemDifferences {
  /** The results of the completed items that the list no longer has. */
  readonly gone: readonly RecordedResult[];
  /** The items of the list, without those that are new. */
  readonly known: readonly Iteration[];
}

/** Returns for each label what may stand for it once the run has finished. The items of shipped steps are no secret. */
function lastingNamesOf(where: Where, iterations: readonly Iteration[]): ReadonlyMap<string, string> {
  return new Map(
    iterations.map(({ label = '', hasChosenLabel }, index) => [
      label,
      hasChosenLabel || isShippedStep(where) ? label : `#${index + 1}`,
    ]),
  );
}

export class RecordedLoops {
  readonly #run: RunContext & Pick<InterpreterHooks, 'resume'>;
  readonly #rescued: ReadonlyMap<string, RecordedResult>;
  #completed: ReadonlySet<string> | undefined;
  /** The recorded results of items, by their loops. */
  #items: ReadonlyMap<string, readonly RecordedResult[]> | undefined;
  /** How often each loop has begun in this pass. */
  readonly #counts = new Map<string, number>();

  constructor(run: RunContext & Pick<InterpreterHooks, 'resume'>) {
    this.#run = run;
    const rescued = run.deps.recordedRun?.ended.filter(({ status }) => status === 'rescued');
    this.#rescued = new Map(rescued?.map(record => [executionKey(record.where), record]));
  }

  /**
   * Throws the recorded failure of a loop or an include that was rescued before anything in it ran. If its cause is
   * gone, the block would otherwise go on, although the `rescue` section may have rolled it back.
   */
  rethrowIfRescued(where: Where): void {
    if (this.#run.resume.isLive(where.host)) return;
    const { error } = this.#rescued.get(this.#keyOf(where)) ?? {};
    if (error && !this.#hasResultsIn(where)) throw new Failure(error.code, error.message, adviceIn(error));
  }

  /**
   * Returns the items to run, and records their number if they are hidden or secret. If that number was another one
   * before, it throws `LoopChanged`, unless the user has declared the loop done.
   */
  itemsToRun(where: Where, iterations: readonly Iteration[], isHidden: boolean): readonly Iteration[] {
    const { deps, emit } = this.#run;
    deps.nameItems?.(where, lastingNamesOf(where, iterations));
    if (isShippedStep(where)) return iterations;
    const { length } = iterations;
    const recorded = this.#takeLength(where) ?? length;
    if (recorded !== length && (recorded === 0 || this.#hasResultsIn(where))) {
      this.requireAssumedDone(
        where,
        `had ${countOf(recorded, 'hidden item')} and now has ${length}, so the resume cannot tell which are done`,
      );
      emit({ type: 'hidden-loop', where, length: 0 });
      return [];
    }
    if (isHidden || iterations.some(({ label }) => deps.mask(label) !== label))
      emit({ type: 'hidden-loop', where, length });
    return iterations;
  }

  /** Compares the items that a loop has now with those of its results. */
  compareItems(where: Where, iterations: readonly Iteration[]): ItemDifferences {
    const { deps, resume } = this.#run;
    if (resume.isLive(where.host) || isShippedStep(where)) return { gone: [], known: iterations };
    this.#items ??= Map.groupBy(
      deps.recordedRun?.ended.filter(record => record.where.item !== undefined) ?? [],
      ({ where: { item: _, ...loop } }) => executionKey(loop),
    );
    const records = this.#items.get(this.#keyOf(where)) ?? [];
    const labels = new Set(iterations.map(({ label }) => deps.mask(label)));
    const recorded = new Set(records.map(record => record.where.item));
    const gone = records.filter(record => isCompleted(record) && !labels.has(record.where.item));
    return { gone, known: iterations.filter(({ label }) => recorded.has(deps.mask(label))) };
  }

  /** True if an earlier process has completed all items of this loop. */
  wasCompleted(where: Where): boolean {
    const { ended = [] } = this.#run.deps.recordedRun ?? {};
    this.#completed ??= new Set(
      ended.filter(record => isCompleted(record) && !record.mustRunAgain).map(record => executionKey(record.where)),
    );
    return this.#completed.has(this.#keyOf(where));
  }

  /** Throws `LoopChanged`, unless `--assume-done` names the loop. */
  requireAssumedDone(where: Where, difference: string): void {
    const { recordedRun, options } = this.#run.deps;
    // For a change in doubt, that option only says that the completed items still hold.
    const isInDoubt = recordedRun?.changes?.some(change => change.doubts && change.where.task === where.task);
    if (!isInDoubt && isNamedIn(options.assumeDone, where)) return;
    throw new LoopChanged('outcome-unknown', `the loop of “${where.name}” on ${where.host} ${difference}`, {
      note: 'a plain resume works if you make the list what it was',
      choices: this.#run.resume.choicesForLoop(where, !isInDoubt),
    });
  }

  #takeLength(where: Where): number | undefined {
    const { deps, resume } = this.#run;
    if (resume.isLive(where.host) || deps.recordedRun?.undoes) return undefined;
    const key = this.#keyOf(where);
    const count = this.#counts.get(key) ?? 0;
    this.#counts.set(key, count + 1);
    return deps.recordedRun?.loopLengths?.get(key)?.[count];
  }

  #hasResultsIn(loop: Where): boolean {
    const { recordedRun, mask } = this.#run.deps;
    const kept = recordedRun?.ended.filter(({ status, mustRunAgain }) => isFinal(status) && !mustRunAgain) ?? [];
    const step = { ...maskWhere(loop, mask), step: loop.task };
    return [...kept, ...(recordedRun?.interrupted ?? [])].some(({ where }) => {
      // The tasks of an include can run on other hosts.
      if (where.task !== loop.task) return isInside(where, { ...step, host: where.host });
      return isInside(where, step) && executionKey(where) !== executionKey(step);
    });
  }

  #keyOf(where: Where): string {
    return executionKey(maskWhere(where, this.#run.deps.mask));
  }
}
