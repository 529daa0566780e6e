// Keeps quorate's own time limits from running out while a member is starting.
import type { Probe, Progress, Service } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import { LIMITS } from '../core/limits/site-limits.ts';
import { valuesWithin } from '../core/limits/within.ts';
import { isStarting, lastServed, type ProcessStart, READY_LINE, startLimit } from '../core/platform/starting.ts';
import { storeIn } from '../core/survey/cluster-cache.ts';
import { withoutReadCache } from './read-cache.ts';
import { hasStalledSince, patienceMs } from './stalls.ts';

const POLL_MS = 10_000;
/** A host that is off must not hold up a wait. An answer that comes later counts at the next poll. */
const USUAL_ANSWER_MS = 200;
/** A younger process may be one more attempt of an etcd that keeps failing. */
const SURVIVAL_MS = 1000;

/** Reads the start of the member on a host. Returns undefined if it has no process, or if that cannot be read. */
export function readStartOn(probe: Probe, host: string): Promise<ProcessStart | undefined> {
  return orNothing(async () => {
    const node = withoutReadCache(host === probe.name ? probe : probe.peer(host));
    return await probe.platform.etcd.readStart?.(node);
  });
}

/** Describes the start of a process whose supervisor does not learn when it is ready. */
export async function startByLog(host: Probe, { readLog }: Service, ageMs: number): Promise<ProcessStart> {
  // A quiet log lacks the line that ends a start.
  const servedAtMs = storeIn(host.clusterCache, lastServed).get(host.name) ?? Number.NEGATIVE_INFINITY;
  if (servedAtMs > host.clock.now() - ageMs) return { ageMs, isReady: true };
  // The log of an older process may be long, and its start is over in any case.
  if (ageMs >= 2 * storeIn(host.clusterCache, startLimit).ms) return { ageMs, isReady: true };
  const log = await readLog(host, { minutes: Math.ceil(ageMs / 600) / 100 });
  return { ageMs, isReady: log?.includes(READY_LINE) === true };
}

/** The time during which a wait has seen one member starting. */
interface SeenStart {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly state: 'starting' | 'ended' | 'overdue';
}

/** A time limit of a wait. */
export interface Limit {
  readonly ms: number;
  /** When the limit began to run, as at the last progress. The default is the beginning of the wait. */
  readonly sinceMs?: number | undefined;
  /** The task's parameter that sets the limit. If the user has chosen its value, no start extends it. */
  readonly parameter?: string;
  /** True if nothing extends the limit, whoever has chosen it. */
  readonly isFixed?: true;
}

/** Follows the starts of members during one wait. A wait of a few seconds costs no read. */
export class StartWatch {
  readonly #probe: Probe;
  readonly #hosts: readonly string[] | undefined;
  readonly #beganMs: number;
  readonly #seen = new Map<string, SeenStart>();
  readonly #pending = new Map<string, Promise<void>>();
  #refreshedMs: number;

  /** Without `hosts`, it follows every host on which the run knows of a member. */
  constructor(probe: Probe, hosts?: readonly string[]) {
    this.#probe = probe;
    this.#hosts = hosts;
    this.#beganMs = probe.clock.now();
    this.#refreshedMs = this.#beganMs;
  }

  /** The hosts whose members were starting when they were last read. */
  get starting(): readonly string[] {
    return this.#hostsIn('starting');
  }

  /** Names the members that the wait is held up by, if there are any. */
  get progress(): Progress | undefined {
    const { starting } = this;
    if (starting.length === 0) return undefined;
    return { text: `etcd is still starting on ${starting.join(', ')}`, limitMs: this.#limitMs };
  }

  /** Completes the message of a wait that has failed with the starts that have not ended. */
  explain(message: string): string {
    const overdue = this.#hostsIn('overdue');
    if (overdue.length === 0) return this.progress ? `${message}; ${this.progress.text}` : message;
    return `${message}; etcd on ${overdue.join(', ')} has not finished its start within ${this.#limitMs / 1000} s (start_timeout)`;
  }

  get waitedMs(): number {
    return this.#probe.clock.now() - this.#beganMs;
  }

  /** Returns the time from the beginning of the wait to the end of a limit, unless that is extended. */
  dueAfterMs({ ms, sinceMs = this.#beganMs }: Limit): number {
    return sinceMs - this.#beganMs + ms;
  }

  /**
   * True if a limit has passed. One of quorate's own counts from the end of the last start, and a stall extends it. Call
   * this at each poll.
   */
  async hasPassed(limit: Limit): Promise<boolean> {
    const { clock, clusterCache, frozen, isChosenByUser } = this.#probe;
    const { ms: limitMs, parameter, isFixed } = limit;
    const hasRunOut = (): boolean => this.waitedMs >= this.dueAfterMs(limit);
    if (limitMs <= 0 || frozen || isFixed) return hasRunOut();
    if (clock.now() - this.#refreshedMs >= Math.min(POLL_MS, limitMs / 2)) await this.refresh(USUAL_ANSWER_MS);
    if (!hasRunOut()) return false;
    if (parameter !== undefined && isChosenByUser?.(parameter) !== false) return true;
    const extraMs = hasStalledSince(clusterCache, this.#beganMs) ? patienceMs(clusterCache) : 0;
    if (this.waitedMs < this.dueAfterMs(limit) + extraMs) return false;
    if (!this.#hasStartWithin(limitMs)) await this.refresh();
    return !this.#hasStartWithin(limitMs);
  }

  /** Reads the starts now. */
  async refresh(limitMs: number = LIMITS.read.ms): Promise<void> {
    this.#refreshedMs = this.#probe.clock.now();
    for (const host of this.#hosts ?? memberHosts(this.#probe)) {
      if (this.#pending.has(host)) continue;
      const reading = readStartOn(this.#probe, host).then(start => {
        this.#pending.delete(host);
        this.#note(host, start);
      });
      this.#pending.set(host, reading);
    }
    await valuesWithin(this.#probe, limitMs, this.#pending);
  }

  get #limitMs(): number {
    return storeIn(this.#probe.clusterCache, startLimit).ms;
  }

  #note(host: string, start: ProcessStart | undefined): void {
    const untilMs = this.#probe.clock.now();
    const before = this.#seen.get(host);
    if (!start || start.isReady || start.ageMs < SURVIVAL_MS) {
      if (before?.state === 'starting') this.#seen.set(host, { ...before, untilMs, state: 'ended' });
      return;
    }
    // A member whose start is cut off and repeated gets no new limit.
    const fromMs = before?.fromMs ?? untilMs - start.ageMs;
    const state = isStarting({ ...start, ageMs: untilMs - fromMs }, this.#limitMs) ? 'starting' : 'overdue';
    this.#seen.set(host, { fromMs, untilMs, state });
  }

  #hasStartWithin(ms: number): boolean {
    const nowMs = this.#probe.clock.now();
    return this.#seen.values().some(({ state, untilMs }) => state !== 'overdue' && nowMs - untilMs < ms);
  }

  #hostsIn(wanted: SeenStart['state']): readonly string[] {
    return [...this.#seen].flatMap(([host, { state }]) => (state === wanted ? [host] : [])).toSorted();
  }
}

export function memberHosts({ clusterCache, cluster, group }: Probe): ReadonlySet<string> {
  const seen = [...clusterCache.members.values()].flatMap(({ hosts }) => hosts);
  return new Set([...group(cluster.group), ...seen]);
}
