import { isDeepStrictEqual } from 'node:util';
import type { ClusterHosts } from '../../../core/cluster.ts';
import type { WatchedVoter, Where } from '../../../core/event.ts';
import type { ClusterAccess, MembershipView } from '../../../core/guard.ts';
import { Semaphore } from '../../../core/limits/parallel.ts';
import { isFresh } from '../../../host/cache-rules.ts';
import type { ClusterContext } from '../cluster-context.ts';
import {
  clusterOn,
  memberOn,
  membersText,
  readAndRecordMembership,
  readMembership,
  reportMembers,
  reportView,
  targetCluster,
} from '../membership.ts';
import { haltIfClusterBootstrapped } from '../other-clusters.ts';

/** Consecutive commands whose effect on the members has not been checked yet. */
interface Series {
  readonly names: Set<string>;
  readonly hosts: Set<string>;
  readonly startMs: number;
}

/** A cheaper way to learn a cluster's present members. If it returns undefined, they are read as usual. */
type Shortcut = (cluster: ClusterHosts) => Promise<MembershipView | undefined>;

/**
 * Detects how commands of unknown effect have changed the members. A watched voter that is found down is harmed.
 * Reading the members takes much longer than a typical command, so consecutive commands share one comparison. Code that
 * relies on the result must call `compare` first.
 */
export class CommandWatch {
  readonly #safety: ClusterContext;
  readonly #mutex = new Semaphore(1);
  /** The membership reads in progress, which commands on several hosts share. */
  readonly #readings = new Map<ClusterAccess, Promise<MembershipView | undefined>>();
  /**
   * The members of each cluster before the commands whose effect has not been checked yet. A value is undefined if they
   * could not be read.
   */
  readonly #viewsBefore = new Map<ClusterAccess, MembershipView | undefined>();
  #series: Series | undefined;
  #firstCommandMs: number | undefined;
  #runningCommands = 0;
  /** For messages: the commands of this process that have stopped a voter, by the voter's ID. */
  readonly #culprits = new Map<string, string>();

  constructor(safety: ClusterContext) {
    this.#safety = safety;
  }

  /** Call before a command. Returns the function to call after it, whether it has succeeded or not. */
  async begin({ name, on }: Where): Promise<() => Promise<void>> {
    const { clock, persisted } = this.#safety.deps;
    const cluster = this.#clusterOf(on);
    const before = await this.#baseline(cluster);
    this.#runningCommands += 1;
    const { watchedVoters, harmedVoters } = this.#safety.history;
    const healthy = before ? this.#withHosts(before, cluster) : [];
    if (this.#watch([...watchedVoters, ...healthy, ...harmedVoters])) await persisted?.();
    const startMs = clock.now();
    this.#firstCommandMs ??= startMs;
    return async () => {
      this.#runningCommands -= 1;
      this.#series ??= { names: new Set(), hosts: new Set(), startMs };
      this.#series.names.add(name);
      this.#series.hosts.add(on);
      // A long series is compared in between, so that warnings are not delayed.
      if (!isFresh('series', clock.now() - this.#series.startMs)) await this.compare();
    };
  }

  /**
   * Warns if the commands so far have changed the membership, and records the voters that they stopped. If they all ran
   * on the host `continuesOn`, the check is deferred instead.
   */
  async compare(continuesOn?: string, shortcut?: Shortcut): Promise<void> {
    await this.#mutex.run(async () => {
      await this.#readInherited();
      const series = this.#series;
      if (series?.hosts.values().some(host => host !== continuesOn)) await this.#compareSeries(series, shortcut);
      if (this.#runningCommands === 0 && !this.#series) this.#watch(this.#safety.history.harmedVoters);
    });
  }

  /** Describes the stop of a harmed voter, for example `tidy up stopped a voter on node001`. */
  describeHarm({ id, on }: WatchedVoter): string {
    return `${this.#culprits.get(id) ?? 'a command of this run may have'} stopped a voter on ${on}`;
  }

  /** Returns the current or a very recent member list, or undefined if it cannot be read. */
  async recentView(cluster: ClusterHosts): Promise<MembershipView | undefined> {
    const { history, deps } = this.#safety;
    const { access } = cluster;
    const last = history.lastReading(access);
    if (last && isFresh('series', deps.clock.now() - last.atMs)) return last.view;
    const reading = this.#readings.get(access) ?? readAndRecordMembership(this.#safety, cluster);
    this.#readings.set(access, reading);
    return await reading.finally(() => this.#readings.delete(access));
  }

  /**
   * Returns the host's cluster. For a host without etcd it returns the run's cluster, which a command there can still
   * reach.
   */
  #clusterOf(host: string): ClusterHosts {
    return clusterOn(host, this.#safety) ?? targetCluster(this.#safety);
  }

  #clustersOf(hosts: Iterable<string>): readonly ClusterHosts[] {
    const clusters = [...hosts].map(host => this.#clusterOf(host));
    return [...new Map(clusters.map(cluster => [cluster.access, cluster])).values()];
  }

  /** Reads the health of the voters that an earlier process of the run was watching. */
  async #readInherited(): Promise<void> {
    const { history } = this.#safety;
    for (const cluster of this.#clustersOf(history.watchedVoters.map(({ on }) => on)))
      if (!history.lastReading(cluster.access)) await readAndRecordMembership(this.#safety, cluster);
  }

  async #compareSeries(series: Series, shortcut?: Shortcut): Promise<void> {
    this.#series = undefined;
    for (const cluster of this.#clustersOf(series.hosts)) {
      const before = await this.#baseline(cluster);
      const after = before && ((await shortcut?.(cluster)) ?? (await readMembership(this.#safety, undefined, cluster)));
      if (before) this.#report(series, cluster, before, after);
      const commands = { name: anyOf(series.names), hosts: [...series.hosts], sinceMs: this.#firstCommandMs ?? 0 };
      await haltIfClusterBootstrapped(this.#safety, cluster, commands, { before, after });
    }
    this.#viewsBefore.clear();
  }

  /** Journals the watched voters. A later entry for a voter wins. Returns false if the list is unchanged. */
  #watch(entries: readonly WatchedVoter[]): boolean {
    const { history, kind, emit } = this.#safety;
    const voters = [...new Map(entries.map(voter => [voter.id, voter])).values()];
    if (kind.predicts || isDeepStrictEqual(voters, history.watchedVoters)) return false;
    emit({ type: 'watching', voters });
    return true;
  }

  /** The healthy voters, each with its own host. */
  #withHosts(view: MembershipView, { hosts }: ClusterHosts): readonly WatchedVoter[] {
    const hostOf = new Map(hosts.map(host => [memberOn(host, view, this.#safety)?.id, host]));
    return [...healthyVoters(view)].map(id => ({ id, on: hostOf.get(id) ?? 'another host' }));
  }

  async #baseline(cluster: ClusterHosts): Promise<MembershipView | undefined> {
    const { access } = cluster;
    const { history } = this.#safety;
    const known = history.lastReading(access) && history.known(access)?.view;
    if (!this.#viewsBefore.has(access)) this.#viewsBefore.set(access, known ?? (await this.recentView(cluster)));
    return this.#viewsBefore.get(access);
  }

  #report({ names, hosts }: Series, { access }: ClusterHosts, before: MembershipView, after?: MembershipView): void {
    const safety = this.#safety;
    const [name, on] = [anyOf(names), anyOf(hosts)];
    const hasChanged = after !== undefined && membersText(before) !== membersText(after);
    reportView(safety, access, after, hasChanged);
    if (after) reportMembers(safety, access, { before, view: after });
    if (hasChanged) {
      const message = `${name} on ${on} changed the membership: ${membersText(before)} → ${membersText(after)}`;
      safety.emit({ type: 'warning', message });
    }
    const stopped = safety.history.harmedVoters.filter(({ id }) => healthyVoters(before).has(id));
    for (const { id } of stopped) this.#culprits.set(id, name);
    // The host from which a voter was stopped is the one from which it may be started again.
    const stoppedRemotely = stopped.filter(voter => !hosts.has(voter.on)).map(({ id }) => ({ id, on }));
    this.#watch([...safety.history.watchedVoters, ...stoppedRemotely]);
  }
}

/** The IDs of the healthy voters. */
export function healthyVoters(view: MembershipView | undefined): ReadonlySet<string> {
  const voters = view?.members.filter(({ role, health }) => role === 'voter' && health === 'healthy') ?? [];
  return new Set(voters.map(({ id }) => id));
}

/** Formats names as `a`, `a or b` or `a, … or z`. */
function anyOf([first = '', ...others]: Iterable<string>): string {
  return others.length === 0 ? first : `${first}${others.length > 1 ? ', …' : ''} or ${others.at(-1)}`;
}
