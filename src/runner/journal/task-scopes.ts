import { isPartOf, type RunEvent, type Where } from '../../core/event.ts';

/** Follows the events of one process to learn for which hosts, and for which loop items, each task works. */
export class TaskScopes {
  /** The hosts for which a task works: by its ID for `run_once`, and by its ID and host for `play_on`. */
  readonly #servedHosts = new Map<string, ReadonlySet<string>>();
  /** The number of loops that enclose the steps of each include. */
  readonly #loopDepths = new Map<string, number>();

  add(event: RunEvent): void {
    if (event.type === 'include-entered' && event.within.length > 0)
      this.#loopDepths.set(event.step, event.within.length);
    if (event.type !== 'task-started') return;
    const { task, hosts, once, onceFor, callers } = event;
    if (once || onceFor) this.#serve(task, onceFor ?? hosts);
    if (callers) for (const host of hosts) this.#serve(`${task} ${host}`, callers);
  }

  /** True if the task, or an include around it, has `run_once`. */
  isOnce({ task }: Where): boolean {
    return this.#servedHosts.has(task);
  }

  hostsOf({ task, host }: Where): readonly string[] {
    return [host, ...(this.#servedHosts.get(task) ?? []), ...(this.#servedHosts.get(`${task} ${host}`) ?? [])];
  }

  /** False if one include has run the two for different items. To repeat a finished item would leave it half done. */
  isSameIteration(one: Where, other: Where): boolean {
    return this.#loopDepths
      .entries()
      .filter(([step]) => isPartOf(one.task, step) && isPartOf(other.task, step))
      .every(([, depth]) => one.within[depth - 1] === other.within[depth - 1]);
  }

  #serve(key: string, hosts: readonly string[]): void {
    this.#servedHosts.set(key, new Set([...(this.#servedHosts.get(key) ?? []), ...hosts]));
  }
}
