import type { Handler } from '../../../core/plan.ts';
import { type RoleInclude, RoleIncludes } from '../variables/role-includes.ts';

/** A handler that was notified and has not run yet. */
export interface PendingHandler {
  readonly handler: string;
  readonly hosts: readonly string[];
}

/** The notified handlers, by host. */
export class NotifiedHandlers {
  readonly includes = new RoleIncludes();
  /** For each host, the includes for which the handler is to run. Undefined stands for a use without an include. */
  readonly #hosts = new Map<Handler, Map<string, readonly (RoleInclude | undefined)[]>>();
  readonly #names = new Map<Handler, string>();
  /** Hosts where the notification came from this process, not from an earlier one. */
  readonly #notifiedLive = new Map<Handler, Set<string>>();
  readonly #dropped = new Map<Handler, readonly string[]>();
  readonly #failed = new Map<Handler, Set<string>>();

  /**
   * Marks a handler as notified on a host. `name` is its rendered name, and `live` is true if the notifying task ran in
   * this process.
   */
  notify(handler: Handler, host: string, name: string, live: boolean): void {
    this.#failed.get(handler)?.delete(host);
    if (live) this.#notifiedLive.getOrInsert(handler, new Set()).add(host);
    const earlier = this.runsOf(handler, host);
    const include = this.includes.of(handler, host);
    const isAnother = earlier.length === 0 || (include?.passesVars === true && !earlier.includes(include));
    const hosts = this.#hosts.get(handler) ?? new Map();
    this.#hosts.set(handler, hosts.set(host, isAnother ? [...earlier, include] : earlier));
    this.#names.set(handler, name);
  }

  /** A handler runs once, and once more for each further `include_role` with `vars` that has notified it. */
  runsOf(handler: Handler, host: string): readonly (RoleInclude | undefined)[] {
    return this.#hosts.get(handler)?.get(host) ?? [];
  }

  /** Keeps a handler that has failed from running again in this process, unless a task notifies it anew. */
  leaveToResume(handler: Handler, host: string): void {
    this.#failed.getOrInsert(handler, new Set()).add(host);
  }

  has(handler: Handler, host: string): boolean {
    return this.#hosts.get(handler)?.has(host) === true && !this.#failed.get(handler)?.has(host);
  }

  /** True if the notification is from an earlier process, which may also have run the handler. */
  isRecalled(handler: Handler, host: string): boolean {
    return this.#notifiedLive.get(handler)?.has(host) !== true;
  }

  done(handler: Handler, host: string): void {
    this.#notifiedLive.get(handler)?.delete(host);
    this.#hosts.get(handler)?.delete(host);
  }

  /** Gives up the handler on a host whose play has ended early, if it is notified there. */
  drop(handler: Handler, host: string): void {
    if (this.runsOf(handler, host).length === 0) return;
    this.#dropped.set(handler, [...(this.#dropped.get(handler) ?? []), host]);
    this.done(handler, host);
  }

  get dropped(): readonly PendingHandler[] {
    return [...this.#dropped].map(([handler, hosts]) => ({ handler: this.#names.get(handler) ?? '', hosts }));
  }

  get left(): readonly PendingHandler[] {
    return [...this.#hosts]
      .filter(([, hosts]) => hosts.size > 0)
      .map(([handler, hosts]) => ({ handler: this.#names.get(handler) ?? '', hosts: [...hosts.keys()] }));
  }
}
