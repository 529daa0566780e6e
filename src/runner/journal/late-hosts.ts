// A host that has failed is *late*: the run goes on without it, and a resume lets it catch up. It then relies on the
// changes that it shares with other hosts, such as the pause of a scheduler, although the run may have reversed them.

import type { RunEvent, Where } from '../../core/event.ts';
import type { Doubt } from '../../core/recorded-run.ts';
import { isInHandler, playNumber } from './positions.ts';
import type { TaskScopes } from './task-scopes.ts';

/** The hosts that have failed in one play. */
interface FailedPlay {
  readonly play: number;
  readonly lateHosts: Set<string>;
}

/** Follows the events of one process, and finds the changes on which its late hosts can no longer rely. */
export class LateHosts {
  readonly #scopes: TaskScopes;
  /** The hosts of each play that has begun, including those that had failed before it. */
  readonly #playHosts = new Map<number, Set<string>>();
  readonly #failedPlays = new Map<number, FailedPlay>();
  /** The task at which each late host has failed. */
  readonly #failures = new Map<string, Where>();
  /** The hosts of the current batch, and those of its play that had failed before. */
  #expectedHosts: ReadonlySet<string> = new Set();

  constructor(scopes: TaskScopes) {
    this.#scopes = scopes;
  }

  beginBatch({ play: task, hosts, absent = [] }: RunEvent & { readonly type: 'play-started' }): void {
    const play = playNumber({ task });
    this.#expectedHosts = new Set([...hosts, ...absent]);
    const playHosts = this.#playHosts.get(play) ?? new Set();
    for (const host of this.#expectedHosts) playHosts.add(host);
    this.#playHosts.set(play, playHosts);
  }

  addFailure(where: Where): void {
    const play = playNumber(where);
    const failed = this.#failedPlays.get(play) ?? { play, lateHosts: new Set() };
    this.#failedPlays.set(play, failed);
    for (const host of this.#scopes.hostsOf(where)) {
      if (!this.#expectedHosts.has(host) || this.#failures.has(host)) continue;
      failed.lateHosts.add(host);
      this.#failures.set(host, where);
    }
  }

  /** True for a task of a play that has begun after a failure. */
  isInLaterPlay(where: Where): boolean {
    return this.#failedPlays.keys().some(play => play < playNumber(where));
  }

  /** For a task with `run_once` that is running now: returns the failure of a host that is missing from it. */
  missedFailure(where: Where): Where | undefined {
    // A handler runs again if the late host notifies it.
    if (this.#failures.size === 0 || !this.#isOnceTask(where)) return undefined;
    const served = new Set(this.#scopes.hostsOf(where));
    return this.#failures.entries().find(([host]) => this.#expectedHosts.has(host) && !served.has(host))?.[1];
  }

  /** True if a late host may rely on `change`, and the task of the doubt may have reversed it afterwards. */
  isAtRisk(change: Where, { kind, by }: Doubt): boolean {
    return this.#failedPlays.values().some(failed => {
      if (this.#isOwnWork(change, failed) || !this.#hasWorkBetween(change, by, failed)) return false;
      const isOnSharedHost = change.on === by.on && this.#isShared(change, failed);
      if (kind === 'later-play')
        return (
          isOnSharedHost && this.#isShared(by, failed) && playNumber(by) > Math.max(playNumber(change), failed.play)
        );
      // A task with `run_once` moves to another host if the first one fails.
      const isOnceForLateHost = this.#isOnceTask(change) && this.#takesPart(playNumber(change), failed);
      return (isOnSharedHost || isOnceForLateHost) && this.#scopes.isSameIteration(change, by);
    });
  }

  #isOnceTask(where: Where): boolean {
    return this.#scopes.isOnce(where) && !isInHandler(where);
  }

  /** True if another host has made the change only for itself, in a play in which the late host will do the same. */
  #isOwnWork(change: Where, failed: FailedPlay): boolean {
    const play = playNumber(change);
    if (play < failed.play || !this.#takesPart(play, failed) || this.#scopes.isOnce(change)) return false;
    return !this.#scopes.hostsOf(change).some(host => failed.lateHosts.has(host));
  }

  /** True for a change of a host outside the failed play, and for one in a play that is not meant for the late hosts. */
  #isShared(change: Where, failed: FailedPlay): boolean {
    return !this.#playHosts.get(failed.play)?.has(change.on) || !this.#takesPart(playNumber(change), failed);
  }

  /** True if the late hosts have yet to work in one of the plays from that of `first` to that of `last`. */
  #hasWorkBetween(first: Where, last: Where, failed: FailedPlay): boolean {
    for (let play = Math.max(playNumber(first), failed.play); play <= playNumber(last); play += 1)
      if (this.#takesPart(play, failed)) return true;
    return false;
  }

  #takesPart(play: number, { lateHosts }: FailedPlay): boolean {
    // A play is skipped if all its hosts have failed.
    const hosts = this.#playHosts.get(play) ?? lateHosts;
    return !hosts.isDisjointFrom(lateHosts);
  }
}
