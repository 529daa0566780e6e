// After `--from`, tasks run a second time, and find what they did the first time. The results of that first time still
// say what the run owes: a task that changed something counts as changed, and its handlers stay notified.

import { executionKey, isShippedStep, type Where } from '../../../core/event.ts';
import { type FormerResult, type HasDigest, isFinal } from '../../../core/recorded-run.ts';
import { maskWhere } from '../../journal/masking/mask-event.ts';
import { playNumber } from '../../journal/positions.ts';
import { recordsOfTask } from '../../journal/same-task.ts';
import type { RunDeps } from '../../run-deps.ts';

const positionKey = (where: Where): string => `${executionKey(where)} ${where.module}`;

/** An edit may have moved a task. One without a name is called like its module, and is found only by its position. */
function nameKey(where: Where): string {
  const { name, module } = where;
  return name === module ? positionKey(where) : positionKey({ ...where, task: `${playNumber(where)} ${name}` });
}

export class FormerResults {
  readonly #deps: RunDeps;
  readonly #all: readonly FormerResult[];
  readonly #byKey = new Map<string, FormerResult>();
  /** The former changes whose handlers this pass has not notified yet, by host. */
  readonly #notifiers: Map<string, FormerResult[]>;
  /** The results that are kept and have not been restored yet, by host. */
  readonly #kept: Map<string, FormerResult[]>;

  constructor(deps: RunDeps) {
    this.#deps = deps;
    this.#all = deps.recordedRun?.former?.filter(({ where, status }) => isFinal(status) && !isShippedStep(where)) ?? [];
    for (const record of this.#all)
      for (const key of [positionKey(record.where), nameKey(record.where)])
        if (this.#byKey.get(key)?.status !== 'changed') this.#byKey.set(key, record);
    this.#kept = Map.groupBy(deps.recordedRun?.former?.filter(({ isKept }) => isKept) ?? [], ({ where }) => where.host);
    this.#notifiers = Map.groupBy(
      this.#all.filter(({ notified }) => notified),
      ({ where }) => where.host,
    );
  }

  get isEmpty(): boolean {
    return this.#all.length === 0 && this.#kept.size === 0;
  }

  /** Returns the result that this execution had before `--from`. A change takes precedence over later results. */
  of(where: Where): FormerResult | undefined {
    if (this.isEmpty) return undefined;
    const masked = maskWhere(where, this.#deps.mask);
    return this.#byKey.get(nameKey(masked)) ?? this.#byKey.get(positionKey(masked));
  }

  /** Consumes the result that is kept for this execution. */
  takeKept(where: Where, digestOf: () => HasDigest): FormerResult | undefined {
    const masked = maskWhere(where, this.#deps.mask);
    const kept = this.#kept.get(masked.host) ?? [];
    const movable = kept.filter(({ isKept }) => isKept === 'anywhere');
    const inPlace = kept.filter(({ isKept }) => isKept === 'in-place');
    const found =
      inPlace.find(record => positionKey(record.where) === positionKey(masked)) ??
      inPlace.find(record => this.#deps.acceptedEdits && nameKey(record.where) === nameKey(masked)) ??
      recordsOfTask(movable, masked, digestOf)[0];
    if (found) kept.splice(kept.indexOf(found), 1);
    return found;
  }

  /** The changes that were to be kept, and for which the pass has found no task. */
  get unclaimedChanges(): readonly Where[] {
    return [...this.#kept.values()].flat().flatMap(({ where, madeChange }) => (madeChange ? [where] : []));
  }

  /** Returns the names of the handlers that former changes on a host have notified. Each change counts only once. */
  takeNotified(host: string, isDue: (change: Where) => boolean): readonly string[] {
    const notifiers = this.#notifiers.get(host) ?? [];
    this.#notifiers.set(
      host,
      notifiers.filter(({ where }) => !isDue(where)),
    );
    return notifiers.flatMap(({ where, notified = [] }) => (isDue(where) ? notified : []));
  }
}
