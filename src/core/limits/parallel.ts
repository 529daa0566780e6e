import { after } from '../timer.ts';

export interface Permit {
  /** True if the caller had to wait for the permit, so that its earlier observations may be outdated. */
  readonly waited: boolean;
  release(): void;
}

/** Grants permits in order of arrival, at most `width` at a time. */
export class Semaphore {
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(width: number) {
    this.#free = Math.max(width, 1);
  }

  /** Waits for a permit. The caller must release it in a `finally`. */
  async acquire(): Promise<Permit> {
    const waited = this.#free === 0;
    if (waited) await new Promise<void>(resolve => this.#waiting.push(resolve));
    else this.#free -= 1;
    return { waited, release: () => this.#release() };
  }

  /** Runs the work once it has a permit. */
  async run<T>(work: () => Promise<T>): Promise<T> {
    const { release } = await this.acquire();
    return await work().finally(release);
  }

  /** Runs the work for all items. Unlike with `Promise.all`, none is still running when the first error is thrown. */
  async map<T, U>(items: readonly T[], work: (item: T, index: number) => Promise<U>): Promise<U[]> {
    const ends = await Promise.allSettled(items.map((item, index) => this.run(() => work(item, index))));
    return ends.map(end => {
      if (end.status === 'rejected') throw end.reason;
      return end.value;
    });
  }

  #release(): void {
    const next = this.#waiting.shift();
    if (next) next();
    else this.#free += 1;
  }
}

/** Runs `work` under a semaphore permit. The permit is released after `maxHoldMs` even if the work has not finished. */
export async function withPermit<T>(semaphore: Semaphore, maxHoldMs: number, work: () => Promise<T>): Promise<T> {
  const { release } = await semaphore.acquire();
  let isReleased = false;
  const end = () => {
    if (!isReleased) release();
    isReleased = true;
  };
  const cancel = after(maxHoldMs, end);
  try {
    return await work();
  } finally {
    cancel();
    end();
  }
}
