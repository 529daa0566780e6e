import { isDeepStrictEqual } from 'node:util';
import { clusterKey } from '../../../core/cluster.ts';
import type { RunEvent } from '../../../core/event.ts';
import type { ClusterAccess } from '../../../core/guard.ts';
import { checkKey, type Measurement } from '../../../core/survey/checks.ts';

/** What the run has measured of one cluster. */
export class ClusterProof {
  readonly access: ClusterAccess;
  /** The hosts whose connections this process has tested. */
  readonly connectedHosts = new Set<string>();
  /** The last examination of all connections, until the next change. */
  latest: { readonly checks: readonly Measurement[]; readonly atMs: number } | undefined;
  readonly #passed: Set<string>;
  #recorded: RunEvent | undefined;

  constructor(access: ClusterAccess, passed: readonly string[] = []) {
    this.access = access;
    this.#passed = new Set(passed);
  }

  /** True if the cluster has passed no check, as when it had no quorum. */
  get isEmpty(): boolean {
    return this.#passed.size === 0;
  }

  /** Returns the checks that fail although they passed before. */
  worseAmong(checks: readonly Measurement[]): readonly Measurement[] {
    return checks.filter(check => check.result === 'failed' && this.#passed.has(checkKey(check)));
  }

  /** Makes these results the ones with which later results are compared. */
  accept(checks: readonly Measurement[]): void {
    for (const check of checks) {
      if (check.result === 'passed') this.#passed.add(checkKey(check));
      if (check.result === 'failed') this.#passed.delete(checkKey(check));
    }
  }

  /** Stops expecting anything of a member that the run stops on purpose. */
  release(host: string): void {
    this.connectedHosts.delete(host);
    for (const key of this.#passed) if (key.split(' ').slice(1).includes(host)) this.#passed.delete(key);
  }

  /** Returns the event that records the present state, or undefined if the last one still does. */
  takeEvent(touched: ReadonlyMap<string, string>): RunEvent | undefined {
    const unproven = [...touched].map(([on, cause]) => ({ on, cause }));
    const event = { type: 'examined', access: this.access, passed: [...this.#passed], unproven } as const;
    if (isDeepStrictEqual(event, this.#recorded)) return undefined;
    this.#recorded = event;
    return event;
  }
}

/** What a run has measured of the clusters that it has changed, including in its earlier processes. */
export class ProofLog {
  /** The first examination of each cluster by this process, which concurrent changes wait for. */
  readonly firstExaminations = new Map<ClusterProof, Promise<void>>();
  /** The kinds of checks of which the run has said that they cannot be made. */
  readonly untestedKinds = new Set<string>();
  #clusters: ClusterProof[] = [];

  constructor(history: readonly RunEvent[] = []) {
    for (const event of history) {
      if (event.type === 'rechecked') this.forget();
      if (event.type !== 'examined') continue;
      const others = this.#clusters.filter(({ access }) => clusterKey(access) !== clusterKey(event.access));
      this.#clusters = [...others, new ClusterProof(event.access, event.passed)];
    }
    for (const cluster of this.#clusters) this.firstExaminations.set(cluster, Promise.resolve());
  }

  get clusters(): readonly ClusterProof[] {
    return this.#clusters;
  }

  of(access: ClusterAccess): ClusterProof {
    const known = this.#clusters.find(cluster => clusterKey(cluster.access) === clusterKey(access));
    const cluster = known ?? new ClusterProof(access);
    if (!known) this.#clusters.push(cluster);
    return cluster;
  }

  /** Discards all results. A run that continues on a cluster that others have changed must measure it anew. */
  forget(): void {
    this.#clusters = [];
  }
}
