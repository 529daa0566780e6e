import { Cancelled } from '../../../core/failure.ts';
import type { Clock } from '../../../core/host.ts';

interface Sleeper {
  readonly atMs: number;
  wake(): void;
}

/**
 * A clock that skips waiting times: once all other work is done, it jumps to the end of the shortest `sleep`. `settled`
 * resolves when no real work, such as reading from a host, is in progress.
 */
export class VirtualClock implements Clock {
  #nowMs: number;
  readonly #settled: () => Promise<void>;
  readonly #sleepers = new Set<Sleeper>();
  #isRunning = false;

  constructor(nowMs: number, settled: () => Promise<void>) {
    this.#nowMs = nowMs;
    this.#settled = settled;
  }

  now(): number {
    return this.#nowMs;
  }

  async sleep(ms: number, signal: AbortSignal): Promise<void> {
    if (signal.aborted) throw new Cancelled('stopped');
    await new Promise<void>((resolve, reject) => {
      const leave = () => {
        this.#sleepers.delete(sleeper);
        signal.removeEventListener('abort', stop);
      };
      const stop = () => {
        leave();
        reject(new Cancelled('stopped'));
      };
      const wake = () => {
        leave();
        resolve();
      };
      const sleeper = { atMs: this.#nowMs + ms, wake };
      this.#sleepers.add(sleeper);
      signal.addEventListener('abort', stop);
      if (!this.#isRunning) void this.#run();
    });
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#sleepers.size > 0) {
      await runDueWork();
      await this.#settled();
      const [next] = [...this.#sleepers].sort((a, b) => a.atMs - b.atMs);
      if (!next) break;
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.wake();
    }
    this.#isRunning = false;
  }
}

/** Runs all pending callbacks. */
export function runDueWork(): Promise<void> {
  return new Promise(resolve => setImmediate(resolve));
}
