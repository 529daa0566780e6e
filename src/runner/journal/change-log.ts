// The `always` section of an unfinished block may reverse what the run has done before, as when it puts a drained node
// back into service. A run and its resume both derive the changes that are in doubt from the events.

import {
  executionKey,
  isInside,
  isPartOf,
  isShippedStep,
  type RunEvent,
  type UndoableBlock,
  type Where,
} from '../../core/event.ts';
import { type CompletedChange, isFinal } from '../../core/recorded-run.ts';

/** Matches a position such as `p0.t3.a0`, but not `p0.a0`, which is one of the `post_tasks`. */
const IN_ALWAYS = /^[^.]*\..+\.a\d/;
const IN_UNDO = /\.u\d/;

const playNumber = ({ task }: Where): number => Number.parseInt(task.slice(1), 10);

/** Follows the events of one process, beginning with the changes of the earlier ones. */
export class ChangeLog {
  readonly #changes: Map<string, CompletedChange>;
  /** The changes that the `always` sections of unfinished blocks have made or begun. */
  readonly #cleanups = new Map<string, Where>();
  /** The hosts that have failed or were interrupted, and only clean up from then on. */
  readonly #stoppedHosts = new Set<string>();
  /** The hosts for which a task works: by its ID for `run_once`, and by its ID and host for `play_on`. */
  readonly #servedHosts = new Map<string, ReadonlySet<string>>();
  /** The number of loops that enclose the steps of each include. */
  readonly #loopDepths = new Map<string, number>();

  constructor(earlier: readonly CompletedChange[] = []) {
    this.#changes = new Map(earlier.map(change => [executionKey(change.where), change]));
  }

  get changes(): readonly CompletedChange[] {
    const cleanups = [...this.#cleanups.values()];
    const byHost = new Map<string, Where>();
    for (const cleanup of cleanups.toReversed())
      for (const host of this.#hostsOf(cleanup)) if (this.#stoppedHosts.has(host)) byHost.set(host, cleanup);
    const last = cleanups.at(-1);
    if (!last) return [...this.#changes.values()];
    return [...this.#changes.values()].map(change => {
      const { where } = change;
      const candidates = this.#hostsOf(where).flatMap(host => byHost.get(host) ?? []);
      const cleanup =
        playNumber(where) < playNumber(last) ? last : candidates.find(one => this.#isSameIteration(where, one));
      return cleanup ? { where, cleanup } : change;
    });
  }

  has(where: Where): boolean {
    return this.#changes.has(executionKey(where));
  }

  /** True for a task in the `always` section of an unfinished block. */
  isCleanup(where: Where): boolean {
    return IN_ALWAYS.test(where.task) && this.#hostsOf(where).some(host => this.#stoppedHosts.has(host));
  }

  add(event: RunEvent): void {
    if ('where' in event && IN_UNDO.test(event.where.task)) return;
    switch (event.type) {
      case 'task-started':
        if (event.once) this.#serve(event.task, event.hosts);
        if (event.callers) for (const host of event.hosts) this.#serve(`${event.task} ${host}`, event.callers);
        break;
      case 'include-entered':
        if (event.within.length > 0) this.#loopDepths.set(event.step, event.within.length);
        break;
      case 'block-unfinished':
        for (const host of event.hosts) this.#stoppedHosts.add(host);
        break;
      case 'changing':
        if (this.isCleanup(event.where)) this.#cleanups.set(executionKey(event.where), event.where);
        break;
      case 'ended':
        this.#addEnd(event);
        break;
      case 'decided':
        if (event.how === '--assume-done' && this.has(event.where)) this.#complete(event.where);
        break;
      case 'undo':
        if (event.stage === 'started') this.#forgetFrom(event.block);
        break;
      default:
        break;
    }
  }

  #addEnd({
    where,
    status,
    notMade,
    madeChange = status === 'changed' && !notMade,
  }: RunEvent & { type: 'ended' }): void {
    const key = executionKey(where);
    if (this.isCleanup(where)) {
      if (!madeChange) this.#cleanups.delete(key);
      return;
    }
    if (!isFinal(status) && status !== 'unknown') {
      // A loop goes on after an item that has failed.
      if (where.item === undefined) this.#stoppedHosts.add(where.host);
      return;
    }
    // Nothing builds on a task that was rescued, and a resume checks shipped steps against the cluster.
    if (status === 'rescued' || isShippedStep(where)) this.#changes.delete(key);
    else if (madeChange || this.has(where)) this.#complete(where);
  }

  #complete(where: Where): void {
    this.#changes.set(executionKey(where), { where });
  }

  #serve(key: string, hosts: readonly string[]): void {
    this.#servedHosts.set(key, new Set([...(this.#servedHosts.get(key) ?? []), ...hosts]));
  }

  #hostsOf({ task, host }: Where): readonly string[] {
    return [host, ...(this.#servedHosts.get(task) ?? []), ...(this.#servedHosts.get(`${task} ${host}`) ?? [])];
  }

  /** False if one include has run the two for different items. To repeat a finished item would leave it half done. */
  #isSameIteration(one: Where, other: Where): boolean {
    return this.#loopDepths
      .entries()
      .filter(([step]) => isPartOf(one.task, step) && isPartOf(other.task, step))
      .every(([, depth]) => one.within[depth - 1] === other.within[depth - 1]);
  }

  /** A resume repeats a block that was taken back, and all later tasks of its host. */
  #forgetFrom(block: UndoableBlock): void {
    const ofHost = [...this.#changes].filter(([, { where }]) => where.host === block.host);
    const first = ofHost.findIndex(([, { where }]) => isInside(where, block));
    if (first >= 0) for (const [key] of ofHost.slice(first)) this.#changes.delete(key);
  }
}
