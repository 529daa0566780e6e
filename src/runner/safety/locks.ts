import { Failure } from '../../core/failure.ts';
import type { ClusterAccess } from '../../core/guard.ts';
import type { Login } from '../../core/inventory.ts';
import type { HeldLock } from '../../core/lock.ts';
import { NotMeasured } from '../../host/timeouts.ts';
import type { Connections } from '../interpreter/hosts/connections.ts';
import { hostOf, optionsOutsideTasks, withoutGateways } from '../interpreter/hosts/host.ts';
import { loginOfGuards } from '../interpreter/hosts/login.ts';
import type { RunDeps } from '../run-deps.ts';
import { targetCluster } from './membership.ts';

/** Errors after which the run may continue without a lock. The guards decide what may be changed then. */
const errorsWithoutLock: ReadonlySet<string> = new Set(['no-quorum', 'no-space', 'unreachable', 'task-failed']);

/** The host and user through which a lock is taken. */
export interface LockClient {
  readonly host: string;
  readonly login?: Login | undefined;
}

/** The locks on the memberships that a run changes, held from the first change of each until the end of the run. */
export class Locks {
  readonly #deps: RunDeps;
  readonly #connections: Connections;
  readonly #held = new Map<string, HeldLock>();
  #warned = false;

  constructor(deps: RunDeps, connections: Connections) {
    this.#deps = deps;
    this.#connections = connections;
  }

  /**
   * Takes the lock of a cluster, or confirms that the run still holds it. Throws Failure `locked` if another run holds
   * it. If etcd cannot store the lock, the run continues without it and emits a warning.
   */
  async hold(client: LockClient, access: ClusterAccess): Promise<void> {
    const cluster = JSON.stringify(access);
    const held = this.#held.get(cluster);
    try {
      if (held) await held.confirm();
      else {
        const lock = await this.#deps.lock.take(this.#hostFor(client), access);
        this.#held.set(cluster, lock);
        if (lock.note !== undefined) this.#warnOnce(lock.note);
      }
    } catch (error) {
      if (!(error instanceof Failure) || !(errorsWithoutLock.has(error.code) || error instanceof NotMeasured))
        throw error;
      this.#warnOnce(
        `the membership lock cannot be stored in etcd (${error.message}): only runs that use the same state directory are blocked`,
      );
    }
  }

  /** True unless the run's own cluster is known to be unlocked. Never throws. */
  async mayBeHeld(): Promise<boolean> {
    const { access, host } = this.#target;
    if (host === undefined) return true;
    return (await this.#deps.lock.isFree?.(this.#hostFor({ host }), access).catch(() => false)) !== true;
  }

  /** Writes the identity of the run's own cluster, if the run holds its lock. */
  async writeIdentity(): Promise<void> {
    const { access, host } = this.#target;
    if (host !== undefined && this.#held.size > 0) await this.#deps.identity?.write(this.#hostFor({ host }), access);
  }

  /** The run's own cluster, and the host through which it is locked. */
  get #target(): { readonly access: ClusterAccess; readonly host: string | undefined } {
    const { access, hosts } = targetCluster({ deps: this.#deps, inventory: this.#deps.inventory });
    return { access, host: hosts[0] };
  }

  #warnOnce(message: string): void {
    if (this.#warned) return;
    this.#warned = true;
    this.#deps.emit({ type: 'warning', message });
  }

  /** Releases all locks; with `earlier`, also locks left behind by earlier processes of the run. Never throws. */
  async release(earlier: boolean): Promise<void> {
    await Promise.all([...this.#held.values()].map(async held => await held.release()));
    if (earlier && this.#held.size === 0) await this.freeEarlier();
  }

  /** Releases the lock that an earlier process of the run has left behind. Never throws. */
  async freeEarlier(): Promise<void> {
    const { access, host } = this.#target;
    if (host !== undefined) await this.#deps.lock.free(this.#hostFor({ host }), access);
  }

  /**
   * Returns a host for lock commands. It ignores the task and the run's abort signal, because the lock is released
   * last.
   */
  #hostFor({ host, login = this.#connections.defaultLogin }: LockClient) {
    const options = optionsOutsideTasks('lock', { connections: this.#connections, deps: this.#deps });
    const { signal } = new AbortController();
    return hostOf(
      host,
      withoutGateways({ ...options, login: login && loginOfGuards(login), signal, reach: 'own-keys' }),
    );
  }
}
