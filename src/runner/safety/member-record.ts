import { clusterKey } from '../../core/cluster.ts';
import type { RunEvent, WatchedVoter } from '../../core/event.ts';
import type { ClusterAccess } from '../../core/guard.ts';
import type { ClusterHistory } from './cluster-history.ts';

/**
 * The state in which a run has left a member.
 * - `proven`: it was not touched, or has passed its proof since.
 * - `touched`: a change may have harmed it, and its proof is still to come.
 * - `stopped`: the run has stopped it on purpose, in a change that a guard has judged.
 * - `harmed`: a command of unknown effect has stopped it.
 */
export type MemberState = 'proven' | 'touched' | 'stopped' | 'harmed';

export interface HarmedVoter extends WatchedVoter {
  /** Describes the stop, for example `tidy up stopped a voter on node001`. */
  readonly cause: string;
}

/**
 * The one answer to the question whether the run has harmed a member, including in its earlier processes. The proof and
 * the watch of commands write to it. The guards, the undo and the final comparison read it.
 */
export class MemberRecord {
  /** For each cluster, the task that has touched each host since its last proof. */
  readonly #touches = new Map<string, Map<string, string>>();
  /** By member ID, because a command can stop a voter whose host is not known. */
  readonly #harmed = new Map<string, HarmedVoter>();
  readonly #history: Pick<ClusterHistory, 'changes'>;

  constructor(history: Pick<ClusterHistory, 'changes'>, earlierEvents: readonly RunEvent[] = []) {
    this.#history = history;
    for (const event of earlierEvents) {
      if (event.type === 'rechecked') this.forgetTouches();
      if (event.type === 'examined')
        this.#touches.set(clusterKey(event.access), new Map(event.unproven.map(({ on, cause }) => [on, cause])));
    }
  }

  stateOf(id: string, host: string): MemberState {
    if (this.#harmed.has(id)) return 'harmed';
    if (this.#wasLeftStopped(host)) return 'stopped';
    return this.isTouched(host) ? 'touched' : 'proven';
  }

  /** True if the member on this host awaits its proof, whether it still runs or not. */
  isTouched(host: string): boolean {
    return this.#touches.values().some(touches => touches.has(host));
  }

  /** Returns the hosts of a cluster whose members await their proof, each with the task that has touched it. */
  touchedIn(access: ClusterAccess): ReadonlyMap<string, string> {
    return this.#touches.get(clusterKey(access)) ?? new Map();
  }

  get harmedVoters(): readonly HarmedVoter[] {
    return [...this.#harmed.values()];
  }

  touch(access: ClusterAccess, host: string, task: string): void {
    this.#touches.set(clusterKey(access), new Map([...this.touchedIn(access), [host, task]]));
  }

  /** Notes that a member needs no proof any more: it has passed one, or is about to be stopped on purpose. */
  untouch(access: ClusterAccess, host: string): void {
    this.#touches.get(clusterKey(access))?.delete(host);
  }

  /** A run that continues on a cluster that others have changed must measure it anew. */
  forgetTouches(): void {
    this.#touches.clear();
  }

  harm(voter: HarmedVoter): void {
    this.#harmed.set(voter.id, voter);
  }

  /** Notes that these voters are healthy, so that their next stop is noticed. */
  recover(ids: Iterable<string>): void {
    for (const id of ids) this.#harmed.delete(id);
  }

  #wasLeftStopped(host: string): boolean {
    const effects = this.#history.changes.flatMap(({ risks, starts }) => [
      ...risks.flatMap(risk =>
        risk.kind === 'service' && (risk.anyHost || risk.hosts.includes(host)) ? [risk.effect] : [],
      ),
      ...(starts.includes(host) ? ['start'] : []),
    ]);
    return effects.at(-1) === 'stop' || effects.at(-1) === 'wipe';
  }
}
