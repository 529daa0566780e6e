// Keeps check mode, and so the dry run, from waiting again and again for a host that is off.
import { Unreachable } from '../../../core/failure.ts';
import type { Clock } from '../../../core/host.ts';

/** An attempt that fails sooner costs little to repeat, and may only have met a busy sshd. */
const SLOW_MS = 1000;
/** After this time the host is tried again, because a task may be waiting for it to come up. */
const REUSE_MS = 10_000;

export class SilentHosts {
  readonly #failures = new Map<string, { readonly error: Unreachable; readonly untilMs: number }>();

  /** Calls `connect`, unless a slow attempt with the same key has just failed. In that case, it throws that error. */
  async connect<T>(key: string, clock: Clock, connect: () => Promise<T>): Promise<T> {
    const startMs = clock.now();
    const last = this.#failures.get(key);
    if (last && startMs < last.untilMs) throw last.error;
    try {
      return await connect();
    } catch (error) {
      if (error instanceof Unreachable && clock.now() - startMs >= SLOW_MS)
        this.#failures.set(key, { error, untilMs: clock.now() + REUSE_MS });
      throw error;
    }
  }
}
