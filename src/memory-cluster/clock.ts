import type { Clock } from '../core/host.ts';
import { VirtualClock } from '../runner/recovery/simulation/virtual-clock.ts';

export const BEGIN_MS = Date.UTC(2030, 0, 1);

/**
 * A virtual clock that advances only while a run or a test sleeps. At other times the cluster is frozen, even if it has
 * scheduled work.
 */
export class ClusterClock implements Clock {
  readonly #clock: VirtualClock;
  readonly #realWork = new Set<Promise<unknown>>();
  #skippedMs = 0;
  #sleepers = 0;
  #resume = (): void => {};

  constructor(nowMs: number) {
    this.#clock = new VirtualClock(nowMs, async () => {
      while (this.#realWork.size > 0) {
        await Promise.allSettled(this.#realWork);
        await new Promise(setImmediate);
      }
      if (this.#sleepers > 0) return;
      await new Promise<void>(resolve => {
        this.#resume = resolve;
      });
      // Yield before advancing the clock, because the sleeping caller may have other work to do first.
      await new Promise(setImmediate);
    });
  }

  now(): number {
    return this.#clock.now() + this.#skippedMs;
  }

  /** Jumps over a time in which nothing happens. The cluster's scheduled work is put off by as much. */
  skip(ms: number): void {
    this.#skippedMs += ms;
  }

  async sleep(ms: number, signal = new AbortController().signal): Promise<void> {
    this.#sleepers += 1;
    this.#resume();
    try {
      await this.#clock.sleep(ms, signal);
    } finally {
      this.#sleepers -= 1;
    }
  }

  /** Freezes the virtual clock during real work, such as reading a local file. */
  standStill<T>(work: Promise<T>): Promise<T> {
    this.#realWork.add(work);
    return work.finally(() => this.#realWork.delete(work));
  }

  /** Schedules the cluster's own work. Unlike `sleep`, this does not advance the clock. */
  after(delayMs: number, action: () => void): void {
    void this.#clock.sleep(delayMs, new AbortController().signal).then(action);
  }
}
