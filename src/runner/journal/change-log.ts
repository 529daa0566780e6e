// What ran after a failure can have reversed what ran before it. An `always` section puts a drained node back into
// service, and a later play releases a scheduler that an earlier one has paused. A run and its resume both derive the
// changes that are in doubt from the events.

import {
  executionKey,
  isInside,
  isShippedStep,
  type RunEvent,
  type UndoableBlock,
  type Where,
} from '../../core/event.ts';
import { mayOverlap, type Touched } from '../../core/events/touched.ts';
import { type CompletedChange, type Doubt, isFinal } from '../../core/recorded-run.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { LateHosts } from './late-hosts.ts';
import { isInAlways, isInUndo, playNumber } from './positions.ts';
import { TaskScopes } from './task-scopes.ts';

/** `fetch` reports a change when it has made a copy, but it only reads its host. */
const canChangeHost = ({ module }: Where): boolean => module !== 'fetch';

/** A change that was made or begun after a failure. */
interface LaterChange {
  readonly where: Where;
  readonly touches: Touched;
  readonly isCleanup: boolean;
  /** For a task with `run_once`: the failure of a host that it has missed. */
  readonly missedFailure: Where | undefined;
}

type DoubtFinder = (change: CompletedChange) => readonly Doubt[];

/** Follows the events of one process, beginning with the changes of the earlier ones. */
export class ChangeLog {
  readonly #changes: Map<string, CompletedChange>;
  readonly #laterChanges = new Map<string, LaterChange>();
  /** The files and units that each change in progress works on. */
  readonly #touched = new Map<string, Touched>();
  /** The hosts that have failed or were interrupted, and only clean up from then on. */
  readonly #stoppedHosts = new Set<string>();
  readonly #scopes = new TaskScopes();
  readonly #lateHosts = new LateHosts(this.#scopes);

  constructor(earlier: readonly CompletedChange[] = []) {
    this.#changes = new Map(earlier.map(change => [executionKey(change.where), change]));
  }

  get changes(): readonly CompletedChange[] {
    const doubtsOf = this.doubtFinder;
    return [...this.#changes.values()].map(change => {
      const found = doubtsOf(change);
      return found.length === 0 ? change : { ...change, doubts: [...(change.doubts ?? []), ...found] };
    });
  }

  get doubtFinder(): DoubtFinder {
    if (this.#laterChanges.size === 0) return () => [];
    const finders = [this.#cleanupDoubts(), this.#laterPlayDoubts(), this.#runOnceDoubts()];
    return change => finders.flatMap(find => find(change));
  }

  has(where: Where): boolean {
    return this.#changes.has(executionKey(where));
  }

  isInDoubt(where: Where): boolean {
    return this.#changes.get(executionKey(where))?.doubts !== undefined;
  }

  /** True for a task in the `always` section of an unfinished block. */
  isCleanup(where: Where): boolean {
    return isInAlways(where) && this.#scopes.hostsOf(where).some(host => this.#stoppedHosts.has(host));
  }

  get hasStoppedHosts(): boolean {
    return this.#stoppedHosts.size > 0;
  }

  add(event: RunEvent): void {
    if ('where' in event && isInUndo(event.where)) return;
    this.#scopes.add(event);
    switch (event.type) {
      case 'play-started':
        this.#lateHosts.beginBatch(event);
        break;
      case 'block-unfinished':
        for (const host of event.hosts) this.#stoppedHosts.add(host);
        break;
      case 'changing':
        this.#touched.set(executionKey(event.where), event.touches);
        if (canChangeHost(event.where)) this.#addIfLater(event.where, event.touches);
        break;
      case 'ended':
        this.#addEnd(event);
        break;
      case 'recalled':
        if (event.former?.madeChange) this.#complete(event.where, event.former.notified);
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

  #addIfLater(where: Where, touches: Touched): void {
    const isCleanup = this.isCleanup(where);
    if (isShippedStep(where) && !isCleanup) return;
    const missedFailure = isCleanup ? undefined : this.#lateHosts.missedFailure(where);
    if (isCleanup || missedFailure || this.#lateHosts.isInLaterPlay(where))
      this.#laterChanges.set(executionKey(where), { where, touches, isCleanup, missedFailure });
  }

  #addEnd(event: RunEvent & { readonly type: 'ended' }): void {
    const { where, status, notMade, notified, madeChange = status === 'changed' && !notMade } = event;
    const key = executionKey(where);
    if (!madeChange) this.#laterChanges.delete(key);
    if (this.isCleanup(where)) return;
    if (!isFinal(status) && status !== 'unknown') {
      // A loop goes on after an item that has failed.
      if (where.item !== undefined) return;
      this.#stoppedHosts.add(where.host);
      this.#lateHosts.addFailure(where);
      return;
    }
    // Nothing builds on a task that was rescued, and a resume checks shipped steps against the cluster.
    if (status === 'rescued' || isShippedStep(where)) this.#changes.delete(key);
    else if ((madeChange && canChangeHost(where)) || this.has(where)) this.#complete(where, notified);
  }

  #complete(where: Where, notified = this.#changes.get(executionKey(where))?.notified): void {
    const key = executionKey(where);
    const touches = this.#touched.has(key) ? this.#touched.get(key) : this.#changes.get(key)?.touches;
    this.#touched.delete(key);
    this.#changes.set(key, withoutUndefined({ where, notified, touches }));
  }

  /** An `always` section may reverse the changes of its own host, and those of earlier plays. */
  #cleanupDoubts(): DoubtFinder {
    const cleanups = [...this.#laterChanges.values()].filter(({ isCleanup }) => isCleanup);
    const served = cleanups.flatMap(cleanup => this.#scopes.hostsOf(cleanup.where).map(host => ({ host, cleanup })));
    const byHost = Map.groupBy(
      served.filter(({ host }) => this.#stoppedHosts.has(host)),
      ({ host }) => host,
    );
    return ({ where, touches }) => {
      const last = cleanups.findLast(cleanup => mayOverlap(touches, cleanup.touches))?.where;
      if (last && playNumber(where) < playNumber(last)) return [{ kind: 'always', by: last }];
      const own = this.#scopes
        .hostsOf(where)
        .flatMap(host => byHost.get(host)?.find(({ cleanup }) => mayOverlap(touches, cleanup.touches)) ?? [])
        .find(({ cleanup }) => this.#scopes.isSameIteration(where, cleanup.where));
      return own ? [{ kind: 'always', by: own.cleanup.where }] : [];
    };
  }

  /** A later play may reverse the changes of a host that it has changed too. Its first such change stands for it. */
  #laterPlayDoubts(): DoubtFinder {
    const byHost = Map.groupBy(this.#laterChanges.values(), ({ where }) => where.on);
    return ({ where, touches }) => {
      const reversing = byHost.get(where.on)?.filter(later => mayOverlap(touches, later.touches)) ?? [];
      const byPlay = Map.groupBy(reversing, later => playNumber(later.where));
      return [...byPlay.values()]
        .flatMap(ofPlay => ofPlay.slice(0, 1))
        .map((later): Doubt => ({ kind: 'later-play', by: later.where }))
        .filter(doubt => this.#lateHosts.isAtRisk(where, doubt));
    };
  }

  /** A change with `run_once` that has missed a host is in doubt itself, and may reverse the changes before it. */
  #runOnceDoubts(): DoubtFinder {
    const order = new Map(this.#changes.keys().map((key, index) => [key, index]));
    const indexOf = (where: Where): number => order.get(executionKey(where)) ?? order.size;
    const early = [...this.#laterChanges.values()].flatMap(({ where, touches, missedFailure }) =>
      missedFailure ? [{ by: where, index: indexOf(where), touches, missedFailure }] : [],
    );
    return change => {
      const changeIndex = indexOf(change.where);
      return early.flatMap(({ by, index, touches, missedFailure }): readonly Doubt[] => {
        if (index === changeIndex) return [{ kind: 'missed-host', by: missedFailure }];
        const doubt: Doubt = { kind: 'run-once', by };
        const mayReverse = changeIndex < index && mayOverlap(change.touches, touches);
        return mayReverse && this.#lateHosts.isAtRisk(change.where, doubt) ? [doubt] : [];
      });
    };
  }

  /** A resume repeats a block that was taken back, and all later tasks of its host. */
  #forgetFrom(block: UndoableBlock): void {
    const ofHost = [...this.#changes].filter(([, { where }]) => where.host === block.host);
    const first = ofHost.findIndex(([, { where }]) => isInside(where, block));
    if (first >= 0) for (const [key] of ofHost.slice(first)) this.#changes.delete(key);
  }
}
