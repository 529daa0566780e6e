// When a node loses its role, BCM may restart the other members. That changes no verdict and holds no task back, but a
// task that fails during the restart is repeated, and the run does not end before the restart would have come.
import { clusterKey } from '../../../core/cluster.ts';
import { executionKey, type RunEvent, type Where } from '../../../core/event.ts';
import { EffectFailed, type Failure } from '../../../core/failure.ts';
import type { ClusterAccess, ServiceRisk } from '../../../core/guard.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { storeIn } from '../../../core/survey/cluster-cache.ts';
import { type PossibleRestart, possibleRestarts, requestedStarts } from '../../../core/survey/possible-restart.ts';
import { pause } from '../../../host/retry.ts';
import { waiterOf } from '../../interpreter/run-context.ts';
import type { ClusterContext } from '../cluster-context.ts';
import { areQuorum } from '../life-cycle/cluster-record.ts';
import { isOutOfService, type MemberRow } from '../life-cycle/member.ts';
import { clusterAt, probeForRun, readMembership } from '../membership.ts';

/** How long a restart can make tasks fail: the members stop, start and elect a leader, and a request times out. */
const DISTURBANCE_MS = 30_000;
const RETRY_MS = 1_000;

interface Restart extends PossibleRestart {
  readonly access: ClusterAccess;
  readonly committedAtMs: number;
}

/** Follows a run's events, so that a resume knows of the commits of earlier processes. */
export class PossibleRestarts {
  readonly #safety: ClusterContext;
  /** The stops that a guard has judged, by their executions. */
  readonly #stops = new Map<string, ServiceRisk>();
  /** The restart that the latest commit may cause in each cluster. */
  readonly #restarts = new Map<string, Restart>();

  constructor(safety: ClusterContext) {
    this.#safety = safety;
  }

  add(event: RunEvent, atMs: number): void {
    if (event.type === 'judged') {
      const { risk } = event.verdict;
      if (risk.kind === 'service' && risk.mayRestart) this.#stops.set(executionKey(event.where), risk);
    }
    if (event.type === 'configured')
      for (const risk of event.effects) if (risk.kind === 'service') this.#noteCommit(risk, atMs);
    if (event.type === 'changing') this.#noteStarts(event.starts ?? [], event.where, atMs);
    // The commit lies between these two events. A process that is killed there records only the first.
    if (event.type === 'changing' || event.type === 'settling')
      this.#noteCommit(this.#stops.get(executionKey(event.where)), atMs);
  }

  /** If such a restart may have caused the failure of a task, waits until it is over and returns true. */
  async waitIfCauseOf(failure: Failure, where: Where): Promise<boolean> {
    if (failure instanceof EffectFailed) return false;
    const safety = this.#safety;
    for (const restart of this.#dueAfter(safety.deps.clock.now() - DISTURBANCE_MS)) {
      if (safety.halted(false) || !(await this.#hasJustBegun(restart))) continue;
      const because = `${restart.by} has restarted etcd meanwhile: ${failure.message}`;
      safety.emit({ type: 'retry', where, attempt: 1, attempts: 2, waitMs: RETRY_MS, because });
      await pause(waiterOf(safety), RETRY_MS);
      await readMembership(safety, undefined, clusterAt(restart.access, safety));
      return true;
    }
    return false;
  }

  /** Waits until no restart can begin any more. Returns false if there was none to wait for. */
  async waitUntilDue(): Promise<boolean> {
    const safety = this.#safety;
    const { clock, stop, abort } = safety.deps;
    const last = this.#dueAfter(clock.now()).at(-1);
    if (!last || safety.halted(false)) return false;
    safety.emit({ type: 'waiting', message: `${this.#describe(last)}, so the run waits and then checks the voters` });
    await pause(waiterOf(safety, AbortSignal.any([stop, abort])), last.dueByMs - clock.now());
    return true;
  }

  /** Warns of the restarts that may follow a run that ends early. */
  warnIfPending(): void {
    for (const restart of this.#dueAfter(this.#safety.deps.clock.now()))
      this.#safety.emit({ type: 'warning', message: this.#describe(restart) });
  }

  #noteStarts(hosts: readonly string[], { module }: Where, atMs: number): void {
    const { connections } = this.#safety;
    for (const host of hosts) {
      if (connections.platform.provisioner?.serviceLog?.modules.includes(module))
        storeIn(connections.clusterCache, requestedStarts).set(host, atMs);
    }
  }

  #noteCommit(cause: ServiceRisk | undefined, committedAtMs: number): void {
    if (!cause?.mayRestart) return;
    const { access } = cause;
    const { by, hosts, withinMs } = cause.mayRestart;
    const voters = () => this.#votersOn(hosts, access);
    const restart = { by, access, committedAtMs, dueByMs: committedAtMs + withinMs, voters };
    this.#restarts.set(clusterKey(access), restart);
    storeIn(this.#safety.connections.clusterCache, possibleRestarts).set(clusterKey(access), restart);
  }

  #votersOn(hosts: readonly string[], access: ClusterAccess): readonly MemberRow[] {
    const cluster = this.#safety.history.at(access);
    const voters = cluster?.members.filter(row => row.mustServe && !isOutOfService(row)) ?? [];
    return cluster && areQuorum(voters, cluster) ? voters.filter(({ host }) => hosts.includes(host)) : [];
  }

  /** Returns the restarts of voters that can begin after a time, the latest last. */
  #dueAfter(timeMs: number): readonly Restart[] {
    const due = [...this.#restarts.values()].filter(({ dueByMs, voters }) => dueByMs > timeMs && voters().length > 0);
    return due.toSorted((a, b) => a.dueByMs - b.dueByMs);
  }

  /** True if a voter has no active process, or one that was started after the commit and a moment ago. */
  async #hasJustBegun({ voters, committedAtMs }: Restart): Promise<boolean> {
    const probes = voters().map(({ host }) => probeForRun(host, this.#safety));
    const agesMs = await Promise.all(probes.map(probe => orNothing(() => probe.platform.etcd.readAgeMs(probe))));
    const limitMs = Math.min(DISTURBANCE_MS, this.#safety.deps.clock.now() - committedAtMs);
    return agesMs.some(ageMs => ageMs !== undefined && ageMs <= limitMs);
  }

  #describe({ by, dueByMs, voters }: Restart): string {
    const hosts = voters().map(({ host }) => host);
    const seconds = Math.ceil((dueByMs - this.#safety.deps.clock.now()) / 1000);
    return `${by} may still restart etcd on ${hosts.toSorted().join(', ')} in the next ${seconds} s`;
  }
}
