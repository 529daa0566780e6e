import { clusterKey } from '../../core/cluster.ts';
import type { RunEvent, WatchedVoter } from '../../core/event.ts';
import type { ClusterAccess, KnownMembership, MembershipView, OwnChange } from '../../core/guard.ts';
import { ownChangeOf } from '../../core/survey/half-done.ts';
import { advance, emptyRecord, findCluster, type RunRecord, verdictsAt } from './life-cycle/advance.ts';
import { type ClusterRecord, knownMembership, type Site, touchedHosts } from './life-cycle/cluster-record.ts';
import { differencesIn, memberDifferencesIn } from './life-cycle/differences.ts';

/** The last attempt of this process to read a cluster. */
interface Reading {
  /** The membership that was read, or undefined if the read failed. */
  readonly view: MembershipView | undefined;
  readonly atMs: number;
}

/**
 * Records what a run has observed and changed in its clusters, across resumes. It is built only from events, so it
 * always agrees with the journal.
 */
export class ClusterHistory {
  readonly #site: Site;
  #record: RunRecord;
  /** The events from which the record was built. */
  readonly #events: RunEvent[] = [];
  readonly #readings = new Map<string, Reading>();
  readonly #changes: OwnChange[] = [];
  #locksTaken = 0;
  #recheckedRevision = 0;

  constructor(targetAccess: ClusterAccess, site: Site) {
    this.#record = emptyRecord(targetAccess);
    this.#site = site;
  }

  get clusters(): readonly ClusterRecord[] {
    return this.#record.clusters;
  }

  /** The access settings of the clusters on whose hosts the run has changed something. */
  get examined(): readonly ClusterAccess[] {
    return this.clusters.flatMap(({ examinedThrough }) => examinedThrough ?? []);
  }

  /** The voters that commands of unknown effect have stopped, or may have stopped. */
  get watchedVoters(): readonly WatchedVoter[] {
    return this.#record.watched;
  }

  /** Undefined until the run is about to change the members. */
  get apiServers(): RunRecord['apiServers'] {
    return this.#record.apiServers;
  }

  get plannedStops(): readonly string[] {
    return this.#record.plannedStops;
  }

  get harmedVoters(): readonly WatchedVoter[] {
    const harmed = this.clusters.flatMap(({ members }) => members.filter(({ state }) => state === 'harmed'));
    return this.watchedVoters.filter(voter => harmed.some(({ id }) => id === voter.id));
  }

  /** True if the member on this host awaits its proof. */
  isTouched(host: string): boolean {
    return this.clusters.some(cluster => touchedHosts(cluster).has(host));
  }

  /**
   * Returns the hosts whose members still serve after a stop that was not planned to last. Deleting a key counts as such a
   * stop, so these members must be proven like touched ones.
   */
  stillServing(access: ClusterAccess): readonly string[] {
    const rows = this.at(access)?.members.filter(({ state, serves }) => state === 'stopped' && serves) ?? [];
    return rows.map(({ host }) => host).filter(host => !this.plannedStops.includes(host));
  }

  /** Returns the present record of a cluster, or undefined if the run has not read it. */
  at(access: ClusterAccess): ClusterRecord | undefined {
    return findCluster(this.#record, access);
  }

  /**
   * Returns the members that a guard should expect in the cluster reached by `access`. If the run has not used these
   * access settings yet, the current view `now` identifies the cluster.
   */
  known(access: ClusterAccess, now?: MembershipView): KnownMembership | undefined {
    const cluster = findCluster(this.#record, access, now);
    return cluster && knownMembership(cluster);
  }

  /** Returns this process's last attempt to read the cluster, if any. Reads by earlier processes are not included. */
  lastReading(access: ClusterAccess): Reading | undefined {
    return this.#readings.get(clusterKey(access));
  }

  /** Returns the last known members. Check mode adds nothing to the history, so there the last read is used. */
  lastView(access: ClusterAccess): MembershipView | undefined {
    return this.known(access)?.view ?? this.lastReading(access)?.view;
  }

  noteReading(access: ClusterAccess, reading: Reading): void {
    this.#readings.set(clusterKey(access), reading);
  }

  /** The changes to any cluster that the run did not cause. */
  get differences(): readonly string[] {
    return this.clusters.flatMap(cluster => differencesIn(cluster, this.#site));
  }

  differencesAt(access: ClusterAccess): readonly string[] {
    const cluster = this.at(access);
    return cluster ? differencesIn(cluster, this.#site) : [];
  }

  /** Like `differencesAt`, but only for the cluster's identity and member list. */
  memberDifferencesAt(access: ClusterAccess): readonly string[] {
    const cluster = this.at(access);
    return cluster ? memberDifferencesIn(cluster, this.#site) : [];
  }

  /** All changes that the run has begun, in order. */
  get changes(): readonly OwnChange[] {
    return this.#changes;
  }

  /**
   * Returns the revision that the run's cluster would have if nobody else had written to it, or undefined if no
   * revision is known. `checked` is the highest revision that tasks have read. Taking and releasing the lock are one
   * write each, and tasks run between the two.
   */
  expectedRevision(checked: number): number | undefined {
    const first = this.at(this.#record.own)?.first;
    const lockWrites = first && first.quorumStatus.spareVoters >= 0 ? 2 * this.#locksTaken : 0;
    const confirmed = Math.max(first?.revision ?? 0, this.#recheckedRevision);
    if (confirmed === 0 && checked === 0) return undefined;
    return Math.max(confirmed + lockWrites, checked + Math.max(0, lockWrites - 1));
  }

  add(event: RunEvent): void {
    if (event.type === 'planned-changes') this.#locksTaken += 1;
    if (event.type === 'rechecked') {
      this.#locksTaken = 0;
      this.#recheckedRevision = event.revision ?? 0;
    }
    if (event.type === 'changing') this.#addChange(event);
    if (event.type === 'configured' && event.effects.length > 0)
      this.#changes.push({
        module: 'command',
        on: 'localhost',
        changes: [],
        risks: event.effects,
        starts: [],
        isCommit: true,
      });
    if (event.type === 'seen' && event.view) this.#replayIfMisplaced(event.view);
    const record = advance(this.#record, event, this.#site);
    if (record !== this.#record) this.#events.push(event);
    this.#record = record;
  }

  /** A resume reads its journal before it has learned the addresses that the inventory lacks. */
  #replayIfMisplaced({ members }: MembershipView): void {
    const site = this.#site;
    const rows = this.clusters.flatMap(cluster => cluster.members);
    if (members.some(member => rows.some(({ id, host }) => id === member.id && host !== site.hostOf(member))))
      this.#record = this.#events.reduce(
        (record, event) => advance(record, event, site),
        emptyRecord(this.#record.own),
      );
  }

  #addChange(event: Extract<RunEvent, { type: 'changing' }>): void {
    const change = ownChangeOf(event, verdictsAt(this.#record, event.where));
    const { risks, starts, changes } = change;
    // Keep only changes that affect members, services or BCM's devices, since a run may have millions of others.
    if (
      risks.length > 0 ||
      starts.length > 0 ||
      change.module === 'cmsh_device' ||
      changes.some(({ after }) => after === 'stopped' || after === 'started' || after === 'restarted')
    )
      this.#changes.push(change);
  }
}
