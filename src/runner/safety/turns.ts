import { type Permit, Semaphore } from '../../core/limits/parallel.ts';
import type { Task } from '../../core/plan.ts';
import type { Attempt } from '../interpreter/parts.ts';

/**
 * Lets one change at a time reach the members: each is checked, made and settled before the next one is checked. A host
 * keeps its turn until its loop ends, so that its member is proven once, and not after each item.
 */
export class Turns {
  readonly #mutex = new Semaphore(1);
  /** By host: the turn that it has kept after an item. */
  readonly #kept = new Map<string, Permit>();

  /** Waits for the turn. The caller must release it in a `finally`. */
  async acquire({ task, where: { host } }: Attempt): Promise<Permit> {
    const kept = this.#kept.get(host);
    this.#kept.delete(host);
    const permit = kept ?? (await this.#mutex.acquire());
    const release = keepsTurn(task) ? (): void => void this.#kept.set(host, permit) : permit.release;
    return { waited: permit.waited && !kept, release };
  }

  endLoop(host: string): void {
    this.#kept.get(host)?.release();
    this.#kept.delete(host);
  }

  run<T>(work: () => Promise<T>): Promise<T> {
    return this.#mutex.run(work);
  }
}

/** A loop that waits between its items, or leaves them running, may be waiting for the other hosts. */
function keepsTurn({ loop, until, retries, async }: Task): boolean {
  return loop !== undefined && !loop.isParallel && (loop.pause ?? until[0] ?? retries ?? async) === undefined;
}
