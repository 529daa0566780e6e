import { after } from '../core/timer.ts';

/** A semaphore permit, held until it is released. */
export interface Turn {
  /** True if others worked in between, so that earlier observations may be outdated. */
  readonly waited: boolean;
  release(): void;
}

/** Gives turns in order of arrival, at most `width` at once. */
export class Semaphore {
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(width: number) {
    this.#free = Math.max(width, 1);
  }

  /** Waits for a turn. The caller releases it in a `finally`. */
  async acquire(): Promise<Turn> {
    const waited = this.#free === 0;
    if (waited) await new Promise<void>(resolve => this.#waiting.push(resolve));
    else this.#free -= 1;
    return { waited, release: () => this.#release() };
  }

  #release(): void {
    const next = this.#waiting.shift();
    if (next) next();
    else this.#free += 1;
  }
}

/**
 * Returns the values of work that has ended, or throws its first error. Unlike with `Promise.all`, nothing continues in
 * the background then.
 */
export function valuesOf<T>(ends: readonly PromiseSettledResult<T>[]): readonly T[] {
  return ends.map(end => {
    if (end.status === 'rejected') throw end.reason;
    return end.value;
  });
}

/** Does `work` when it has a turn. After `longestMs`, work that has not ended no longer keeps others waiting. */
export async function inTurn<T>(turns: Semaphore, longestMs: number, work: () => Promise<T>): Promise<T> {
  const { release } = await turns.acquire();
  let isReleased = false;
  const end = () => {
    if (!isReleased) release();
    isReleased = true;
  };
  const cancel = after(longestMs, end);
  try {
    return await work();
  } finally {
    cancel();
    end();
  }
}
