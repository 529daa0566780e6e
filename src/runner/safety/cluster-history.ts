import { clusterKey } from '../../core/cluster.ts';
import { executionKey, type RunEvent } from '../../core/event.ts';
import {
  type ClusterAccess,
  type KnownMembership,
  type MembershipView,
  type OwnChange,
  refusalsOf,
  type Verdict,
} from '../../core/guard.ts';
import { type Comparison, ExpectedCluster } from './expected-cluster.ts';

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
  readonly #own: ClusterAccess;
  readonly #comparison: Comparison;
  /** The clusters by access route. Several routes may share one cluster. */
  readonly #clusters = new Map<string, ExpectedCluster>();
  /** The guard's verdicts for each task execution, kept until its change begins. */
  readonly #judged = new Map<string, Verdict[]>();
  readonly #readings = new Map<string, Reading>();
  readonly #changes: OwnChange[] = [];
  #locksTaken = 0;
  #recheckedRevision = 0;
  /**
   * True once a `seen` event has arrived. Format 2 journals have none, so their `membership` events are used instead.
   */
  #hasSeen = false;

  constructor(own: ClusterAccess, comparison: Comparison) {
    this.#own = own;
    this.#comparison = comparison;
  }

  get clusters(): readonly ExpectedCluster[] {
    return [...new Set(this.#clusters.values())];
  }

  /** Returns a cluster's expected state, or undefined if the run has not read it. */
  at(access: ClusterAccess): ExpectedCluster | undefined {
    return this.#clusters.get(clusterKey(access));
  }

  /**
   * Returns the members that a guard should expect in the cluster reached by `access`. If the run has not used these
   * access settings yet, the current view `now` identifies the cluster.
   */
  known(access: ClusterAccess, now?: MembershipView): KnownMembership | undefined {
    return this.#find(access, now)?.known;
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
    return this.clusters.flatMap(({ differences }) => differences);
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
    const first = this.at(this.#own)?.first;
    const lockWrites = first && first.quorumStatus.spareVoters >= 0 ? 2 * this.#locksTaken : 0;
    const confirmed = Math.max(first?.revision ?? 0, this.#recheckedRevision);
    if (confirmed === 0 && checked === 0) return undefined;
    return Math.max(confirmed + lockWrites, checked + Math.max(0, lockWrites - 1));
  }

  add(event: RunEvent): void {
    switch (event.type) {
      case 'seen':
        this.#hasSeen = true;
        this.#see(event.access, event.view, event.isOwnDoing);
        break;
      case 'membership':
        if (!this.#hasSeen) this.#see(this.#own, event.view);
        break;
      case 'dry-run':
        // Readable members are reported before the dry run, so no report by now means that the cluster was unreadable.
        if (!this.#hasSeen && this.#clusters.size === 0) this.#see(this.#own, undefined);
        break;
      case 'planned-changes':
        this.#locksTaken += 1;
        break;
      case 'resumed':
        this.#judged.clear();
        break;
      case 'rechecked':
        for (const cluster of this.clusters) cluster.startOver();
        this.#locksTaken = 0;
        this.#recheckedRevision = event.revision ?? 0;
        break;
      case 'judged':
        this.#addVerdict(event);
        break;
      case 'changing':
        this.#addChange(event);
        break;
      default:
        break;
    }
  }

  #find(access: ClusterAccess, view: MembershipView | undefined): ExpectedCluster | undefined {
    return this.at(access) ?? this.clusters.find(({ latest }) => view && latest?.clusterId === view.clusterId);
  }

  #see(access: ClusterAccess, view: MembershipView | undefined, isOwnDoing?: boolean): void {
    const known = this.#find(access, view);
    known?.see(view, isOwnDoing);
    this.#clusters.set(clusterKey(access), known ?? new ExpectedCluster(access, view, this.#comparison));
  }

  #addVerdict({ where, verdict }: Extract<RunEvent, { type: 'judged' }>): void {
    const { risk, before } = verdict;
    if (!('access' in risk)) return;
    if (before && before.healthy === before.voters) this.at(risk.access)?.endRestarts();
    const key = executionKey(where);
    // After a prompt or a retry, the guard judges the same risk again.
    const others = this.#judged.get(key)?.filter(other => JSON.stringify(other.risk) !== JSON.stringify(risk)) ?? [];
    this.#judged.set(key, [...others, verdict]);
  }

  #addChange({ where, changes, starts = [], mayStop }: Extract<RunEvent, { type: 'changing' }>): void {
    const verdicts = this.#judged.get(executionKey(where)) ?? [];
    const risks = verdicts.map(({ risk }) => risk);
    this.#judged.delete(executionKey(where));
    // If a change begins despite outside membership changes, the user has allowed it, so accept the current members.
    const isDespiteOthers = verdicts.flatMap(refusalsOf).some(({ name }) => name === 'cluster-changed');
    if (isDespiteOthers) for (const cluster of this.clusters) cluster.acceptMembers();
    for (const risk of risks) if ('access' in risk) (this.at(risk.access) ?? this.at(this.#own))?.change(risk);
    for (const cluster of this.clusters) {
      cluster.mayStart(starts);
      if (mayStop) cluster.mayStop([where.on]);
    }
    // Keep only changes that affect members or services, since a run may have millions of others.
    if (
      risks.length > 0 ||
      starts.length > 0 ||
      changes.some(({ after }) => after === 'stopped' || after === 'started')
    )
      this.#changes.push({ module: where.module, on: where.on, changes, risks, starts });
  }
}
