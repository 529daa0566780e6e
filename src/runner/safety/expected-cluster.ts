import type { ClusterAccess, Guard, KnownMembership, MembershipRisk, MembershipView, Risk } from '../../core/guard.ts';

type Member = MembershipView['members'][number];

/** The functions needed to compare two membership views. */
export interface Comparison extends Pick<Guard, 'drift'> {
  /** The inventory host on which a member runs. */
  hostOf(member: Member): string | undefined;
}

/** A wildcard for commands that do not specify which hosts they affect. */
const ANY_HOST = '*';

/**
 * Tracks the states that a cluster can be in if only this run has changed it. It stores the last view that the run can
 * explain, and the run's own changes since. These changes may or may not have taken effect, because BCM applies them
 * with a delay and the run can be killed at any moment.
 */
export class ExpectedCluster {
  readonly access: ClusterAccess;
  readonly #comparison: Comparison;
  /** The view that the run's checks are based on. Each view here is undefined if the cluster was unreadable. */
  #first: MembershipView | undefined;
  #expected: MembershipView | undefined;
  #latest: MembershipView | undefined;
  /** The last view whose member list the run can explain, ignoring health, and the run's membership changes since. */
  #baseline: MembershipView | undefined;
  #memberChanges: MembershipRisk[] = [];
  /** Hosts on which the run may have stopped or started etcd. A restart is both. */
  readonly #stopped = new Set<string>();
  readonly #started = new Set<string>();
  #isRestored = false;

  constructor(access: ClusterAccess, view: MembershipView | undefined, comparison: Comparison) {
    this.access = access;
    this.#comparison = comparison;
    this.#first = view;
    this.#expected = view;
    this.#baseline = view;
    this.#latest = view;
  }

  get first(): MembershipView | undefined {
    return this.#first;
  }

  get latest(): MembershipView | undefined {
    return this.#latest;
  }

  /**
   * The expected membership, against which a guard compares the actual members. Undefined during a restore, which
   * replaces the cluster.
   */
  get known(): KnownMembership | undefined {
    if (!this.#baseline || this.#isRestored) return undefined;
    return { view: this.#baseline, since: [...this.#memberChanges] };
  }

  /** Lists the changes in the latest view that the run cannot have caused, one clause each. */
  get differences(): readonly string[] {
    return [...this.memberDifferences, ...this.#healthDifferences()];
  }

  /** Like `differences`, but only for the cluster's identity and member list. */
  get memberDifferences(): readonly string[] {
    const [view, now] = [this.#baseline, this.#latest];
    if (!view || !now || this.#isRestoredCluster(now)) return [];
    return this.#comparison.drift({ view, since: this.#memberChanges }, now);
  }

  /** Records a view. It becomes the expected state only if the run explains it, so outside changes stay visible. */
  see(view: MembershipView | undefined, isOwnDoing = false): void {
    this.#latest = view;
    if (isOwnDoing || this.differences.length === 0) this.#accept();
    else if (this.memberDifferences.length === 0 && !this.#isRestored) this.acceptMembers();
  }

  /** Makes the members of the latest view the expected ones. */
  acceptMembers(): void {
    if (!this.#latest) return;
    this.#baseline = this.#latest;
    this.#memberChanges = [];
  }

  /** Makes the latest view the new baseline, after the run's checks were repeated on it. */
  startOver(): void {
    this.#accept();
    this.#first = this.#latest;
    this.#expected = this.#latest;
    this.#baseline = this.#latest;
  }

  /** Records a change that the run is about to make. */
  change(risk: Risk): void {
    if (risk.kind === 'membership') this.#memberChanges.push(risk);
    if (risk.kind !== 'service') return;
    const hosts = risk.anyHost ? [ANY_HOST] : risk.hosts;
    this.mayStop(hosts);
    if (risk.effect === 'restart') this.mayStart(hosts);
    if (risk.effect === 'restore') this.#isRestored = true;
  }

  mayStop(hosts: readonly string[]): void {
    for (const host of hosts) this.#stopped.add(host);
  }

  mayStart(hosts: readonly string[]): void {
    for (const host of hosts) this.#started.add(host);
  }

  /** Marks earlier restarts as finished. Call this when a guard has found all voters healthy before another change. */
  endRestarts(): void {
    if (this.differences.length > 0) return;
    for (const host of this.#stopped.intersection(this.#started)) {
      this.#stopped.delete(host);
      this.#started.delete(host);
    }
  }

  #accept(): void {
    const now = this.#latest ?? this.#withoutStopped();
    this.acceptMembers();
    if (this.#latest && this.#isRestoredCluster(this.#latest)) {
      this.#isRestored = false;
      this.#stopped.clear();
    }
    this.#expected = now;
    for (const member of now?.members ?? []) {
      if (this.#isAmong(member, this.#stopped) && this.#isAmong(member, this.#started)) continue;
      const reached = isHealthy(member) ? this.#started : this.#stopped;
      reached.delete(this.#hostOf(member));
    }
  }

  /** The expected view after the run's own stops have made the cluster unreadable. */
  #withoutStopped(): MembershipView | undefined {
    const view = this.#expected;
    const after = (member: Member): Member =>
      this.#isAmong(member, this.#stopped) ? { ...member, health: 'unhealthy' } : member;
    return view && { ...view, members: view.members.map(after) };
  }

  #isRestoredCluster(now: MembershipView): boolean {
    return this.#isRestored && now.clusterId !== this.#expected?.clusterId && this.#started.size > 0;
  }

  #healthDifferences(): readonly string[] {
    const [view, now] = [this.#expected, this.#latest];
    if (!now)
      return view && this.#isQuorum(view, this.#stopped) ? ['the cluster has no quorum, or cannot be read'] : [];
    if (!view) return this.#isQuorum(now, this.#started) ? [describeQuorum(now)] : [];
    const clauses = votersOf(now).flatMap(member => {
      const before = votersOf(view).find(({ id }) => id === member.id);
      if (!before || isHealthy(before) === isHealthy(member)) return [];
      if (this.#isAmong(member, isHealthy(member) ? this.#started : this.#stopped)) return [];
      return [`${member.name || member.peerUrl} ${isHealthy(member) ? 'is healthy again' : 'no longer answers'}`];
    });
    const regainsQuorum = clauses.length > 0 && !this.#isQuorum(view) && this.#isQuorum(now);
    return regainsQuorum ? [...clauses, describeQuorum(now)] : clauses;
  }

  /** True if the healthy voters are a quorum even without those on the hosts `except`. */
  #isQuorum(view: MembershipView, except: ReadonlySet<string> = new Set()): boolean {
    const healthy = votersOf(view).filter(member => isHealthy(member) && !this.#isAmong(member, except));
    return healthy.length >= view.quorumStatus.quorum;
  }

  #isAmong(member: Member, hosts: ReadonlySet<string>): boolean {
    return hosts.has(ANY_HOST) || hosts.has(this.#hostOf(member));
  }

  #hostOf(member: Member): string {
    return this.#comparison.hostOf(member) ?? '';
  }
}

const isHealthy = ({ health }: Member): boolean => health === 'healthy';

const votersOf = ({ members }: MembershipView): readonly Member[] => members.filter(({ role }) => role === 'voter');

function describeQuorum({ quorumStatus: { healthy, voters } }: MembershipView): string {
  return `the cluster has a quorum again (${healthy} of ${voters} voters are healthy)`;
}
