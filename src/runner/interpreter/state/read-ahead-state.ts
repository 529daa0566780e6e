import type { Task } from '../../../core/plan.ts';
import type { Machine } from '../../../core/template.ts';

/** The calls with which an expression can change something. */
const EFFECTS: readonly PropertyKey[] = ['run', 'fetch', 'save', 'plugin'] satisfies (keyof Machine)[];

/** The reads that were prefetched for one host. */
export interface PrefetchWindow {
  /** The tasks that have not started yet. */
  readonly tasks: Set<Task>;
  readonly results: Map<string, Promise<unknown>>;
  readonly requestedAtMs: number;
}

/** The observations that were started before their tasks. */
export class ReadAhead {
  /** The prefetched reads of each host. */
  readonly windows = new Map<string, PrefetchWindow>();

  /**
   * Drops the prefetched results of all hosts, since hosts can share files. Call it before anything that may change a
   * host.
   */
  discard(): void {
    for (const { results } of this.windows.values()) results.clear();
  }

  /** Wraps the machine so that lookups with side effects discard the prefetched results. */
  watch(machine: Machine): Machine {
    return new Proxy(machine, {
      get: (target, name) => {
        const member = Reflect.get(target, name);
        if (!EFFECTS.includes(name)) return member;
        return (...args: unknown[]) => {
          this.discard();
          return member(...args);
        };
      },
    });
  }
}
