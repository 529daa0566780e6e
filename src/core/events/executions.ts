import { executionKey, type Where } from '../event.ts';

/** How many executions to keep if only their count and the latest ones matter. A long run must not keep them all. */
export const MAX_KEPT_EXECUTIONS = 10_000;

/**
 * Stores a value for each task execution, in insertion order. For a loop, the items count, but the loop itself does
 * not.
 */
export class Executions<T = Where> {
  readonly #values = new Map<string, T>();
  /** The loops for which an item has been added. */
  readonly #loops = new Set<string>();
  readonly #maxKept: number;
  #dropped = 0;

  /** Once there are more than `maxKept` values, the older half is dropped but still counted. */
  constructor(maxKept = Number.POSITIVE_INFINITY) {
    this.#maxKept = maxKept;
  }

  /** Adds a value, unless there is one for this execution. */
  add(where: Where, value: T): void {
    const key = executionKey(where);
    if (where.item !== undefined) {
      const { item: _, ...loop } = where;
      this.#loops.add(executionKey(loop));
    } else if (this.#loops.delete(key)) return;
    if (!this.#values.has(key)) this.#values.set(key, value);
    if (this.#values.size <= this.#maxKept) return;
    for (const old of this.#values.keys().take(this.#maxKept / 2)) {
      this.#values.delete(old);
      this.#dropped += 1;
    }
  }

  delete(where: Where): void {
    this.#values.delete(executionKey(where));
  }

  get all(): readonly T[] {
    return [...this.#values.values()];
  }

  get size(): number {
    return this.#dropped + this.#values.size;
  }
}
