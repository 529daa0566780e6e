import { mapWithForm, withForm } from '../../core/ansible/forms.ts';
import {
  executionKey,
  isCommand,
  isInside,
  isShippedStep,
  type StampedEnd,
  type StampedEvent,
  type UndoableBlock,
  type Where,
} from '../../core/event.ts';
import {
  type FormerResult,
  gathersFacts,
  type InterruptedChange,
  isFinal,
  type RecordedResult,
  type RecordedRun,
  type Rewind,
  stillValid,
} from '../../core/recorded-run.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { ChangeLog } from './change-log.ts';
import { HandlerLog } from './pending-handlers.ts';
import { isInHandler } from './positions.ts';
import { afterRewind } from './rewind.ts';
import { undoableBlocks } from './undo-state.ts';

/** After these errors, it is unknown whether the change was made. */
const inconclusive: ReadonlySet<string> = new Set(['interrupted', 'answer-lost', 'timed-out', 'not-settled']);

/** The two head nodes of a site. */
export interface HeadNodes {
  readonly active: string;
  readonly others: readonly string[];
}

/**
 * Collects the results of a run's earlier processes from its events, for a resume. Results of a head node that is no
 * longer active count for the active one, on which plays for the group `headnode` continue. `allow` is the `--allow`
 * that the run began with.
 */
export function recordedRunOf(
  events: readonly StampedEvent[],
  heads?: HeadNodes,
  allow: readonly string[] = [],
  purpose: 'resume' | 'undo' = 'resume',
): RecordedRun {
  const results = new RecordedResults(purpose);
  const onActive = heads ? events.map(event => onActiveHead(event, heads)) : events;
  for (const event of onActive) results.add(event);
  results.endProcess();
  const startEvent = events.find(({ type }) => type === 'run-started');
  return {
    begunAtMs: startEvent?.atMs ?? 0,
    ended: results.markedResults,
    interrupted: results.interrupted,
    changes: results.changeLog.changes,
    pendingHandlers: HandlerLog.of(onActive).pending,
    former: results.former,
    loopLengths: results.loopLengths,
    history: events.filter(({ type }) => type !== 'ended' && type !== 'progress'),
    allowed: events.some(({ type }) => type === 'cluster-changed' || type === 'rewound') ? [] : allow,
    undoable: undoableBlocks(onActive),
    undoes: purpose === 'undo',
    otherHeads: heads?.others,
  };
}

/**
 * Reassigns an event from a formerly active head node to the active one. Only the play's host changes; the host that
 * did the work (`on`) stays the same.
 */
function onActiveHead(event: StampedEvent, { active, others }: HeadNodes): StampedEvent {
  if (event.type === 'undo' && others.includes(event.block.host))
    return { ...event, block: { ...event.block, host: active } };
  if (event.type === 'block-unfinished' || event.type === 'play-started')
    return { ...event, hosts: event.hosts.map(host => (others.includes(host) ? active : host)) };
  if (!('where' in event) || !others.includes(event.where.host)) return event;
  return { ...event, where: { ...event.where, host: active } };
}

/**
 * On each host, a resume restores the recorded results in order, up to the first execution without one. From there on
 * everything runs live, and later results of earlier processes no longer count on this host: after a retry, for
 * example, an `always` section runs again. Items of one loop are independent of each other.
 */
class RecordedResults {
  changeLog = new ChangeLog();
  former: readonly FormerResult[] = [];
  loopLengths = new Map<string, readonly number[]>();
  /** How often the current process has begun each hidden loop. */
  readonly #loopCounts = new Map<string, number>();
  /** Results of earlier processes that the current one has not restored yet. */
  #earlier: RecordedResult[] = [];
  #current: RecordedResult[] = [];
  readonly #interrupted = new Map<string, InterruptedChange>();
  /** Interrupted changes that the current process has started itself. */
  readonly #started = new Set<string>();
  /** Executions whose recorded result was not sufficient, so that they end a second time. */
  readonly #repeated = new Set<string>();
  /** For each handler with `run_once`, the hosts that had notified it when it last began. */
  readonly #notifiers = new Map<string, readonly string[] | undefined>();
  /** Executions that the user wants repeated, and that have not been completed since. */
  readonly #dueRepetitions = new Set<string>();
  readonly #purpose: 'resume' | 'undo';
  /** True among the events of an `undo` section, whose tasks always run anew. */
  #isInUndo = false;

  constructor(purpose: 'resume' | 'undo') {
    this.#purpose = purpose;
  }

  get ended(): readonly RecordedResult[] {
    return [...this.#current, ...this.#earlier];
  }

  /** Returns the results, with a mark on those whose repetition is due. */
  get markedResults(): readonly RecordedResult[] {
    if (this.#dueRepetitions.size === 0) return this.ended;
    return this.ended.map(it =>
      this.#dueRepetitions.has(executionKey(it.where)) ? { ...it, mustRunAgain: true } : it,
    );
  }

  get interrupted(): readonly InterruptedChange[] {
    return [...this.#interrupted.values()];
  }

  add(event: StampedEvent): void {
    this.#addResult(event);
    this.changeLog.add(event);
  }

  /** Marks the results whose state may have been reversed after a failure of the process that has ended. */
  endProcess(): void {
    const doubtsOf = this.changeLog.doubtFinder;
    const isExposed = ({ status, where, mustRunAgain }: RecordedResult): boolean =>
      status === 'ok' && !mustRunAgain && doubtsOf({ where }).length > 0;
    this.#current = this.#current.map(record => (isExposed(record) ? { ...record, mayBeReversed: true } : record));
  }

  #addResult(event: StampedEvent): void {
    if (event.type === 'undo' || event.type === 'resumed')
      this.#isInUndo = 'stage' in event && event.stage === 'started';
    if (event.type === 'undo' && event.stage === 'started' && this.#purpose === 'resume') this.#forgetFrom(event.block);
    if (this.#isInUndo) return;
    switch (event.type) {
      case 'resumed':
        this.endProcess();
        this.#earlier = [...this.#current, ...this.#earlier];
        this.#current = [];
        this.#repeated.clear();
        this.#started.clear();
        this.#loopCounts.clear();
        this.changeLog = new ChangeLog(this.changeLog.changes);
        break;
      case 'rewound':
        this.#rewind(event);
        break;
      case 'task-started':
        if (isInHandler(event)) this.#notifiers.set(event.task, event.onceFor ?? (event.once && event.hosts));
        break;
      case 'hidden-loop': {
        const key = executionKey(event.where);
        const count = this.#loopCounts.get(key) ?? 0;
        this.#loopCounts.set(key, count + 1);
        this.loopLengths.set(key, (this.loopLengths.get(key) ?? []).toSpliced(count, 1, event.length));
        break;
      }
      case 'recalled': {
        if (event.former) this.#reinstate(event.where, event.former.task);
        const key = executionKey(event.where);
        const at = this.#earlier.findIndex(({ where }) => executionKey(where) === key);
        for (const record of this.#earlier.splice(at, at < 0 ? 0 : 1)) {
          const isCheck = !record.withheld && !isShippedStep(record.where) && !this.changeLog.has(record.where);
          this.#current.push(event.again && isCheck ? { ...record, mustRunAgain: true } : record);
        }
        if (event.again) this.#repeated.add(key);
        break;
      }
      case 'changing': {
        const { where, changes, state, job, digest, atMs: begunAtMs } = event;
        this.#invalidateLaterResults(where);
        if (event.outdates) this.#outdate(new Set(event.outdates.map(executionKey)), where);
        const cleanup = this.changeLog.isCleanup(where) ? { runsAgain: true } : {};
        const before = state === undefined ? {} : { state };
        this.#started.add(executionKey(where));
        this.#interrupted.set(executionKey(where), { where, changes, begunAtMs, ...before, ...cleanup, job, digest });
        break;
      }
      case 'retry':
        // The command has ended, and was about to run again in any case.
        if (isCommand(event.where)) this.#interrupted.delete(executionKey(event.where));
        break;
      case 'decided':
        // The outcome was recovered from the host's job record, so a subsequent failure is the command's own.
        if (event.how === 'record') this.#started.add(executionKey(event.where));
        if (event.how === '--repeat') this.#requireRepetition(event.where);
        break;
      case 'ended':
        this.#addEnd(event);
        break;
      default:
        break;
    }
  }

  #addEnd(ended: StampedEnd): void {
    const { where, status, changes, withheld, notMade, error, notified, digest, atMs } = ended;
    const result = withForm(ended.result, ended.resultForm ?? null);
    const facts = mapWithForm(ended.facts ?? {}, ended.factsForm);
    const key = executionKey(where);
    // A resume that stops because it needs a decision has run nothing.
    if (error?.code === 'outcome-unknown') return;
    this.#invalidateLaterResults(where);
    // If the task failed before it retried the change, the outcome of the earlier process's attempt is still unknown.
    const isConclusive = isFinal(status) || (this.#started.has(key) && !(error && inconclusive.has(error.code)));
    if (isFinal(status)) this.#dueRepetitions.delete(key);
    if (isConclusive) this.#interrupted.delete(key);
    else if (this.#started.has(key) && error?.code !== 'answer-lost') this.#distrustRecord(key);
    if (this.#repeated.delete(key)) {
      const at = this.#current.findLastIndex(it => executionKey(it.where) === key);
      // The task stays completed if its repetition fails, and so do the tasks after it.
      if ((this.#current[at]?.withheld || !isShippedStep(where)) && !isFinal(status) && status !== 'unknown') return;
      if (at >= 0) this.#current.splice(at, 1);
    }
    const why = withoutUndefined({
      error,
      notMade,
      notified,
      digest,
      environmentDigests: ended.environmentDigests,
      lookupDigests: ended.lookupDigests,
      outputDigest: ended.outputDigest,
      mustRunAgain: this.changeLog.isCleanup(where) || undefined,
      isAfterFailure: (isFinal(status) && this.changeLog.hasStoppedHosts) || undefined,
      notifiers: this.#notifiers.get(where.task),
    });
    const record = { where, status, changes, result, facts, withheld: withheld === true, endedAtMs: atMs, ...why };
    this.#current.push(record);
  }

  /** A process goes back before it restores any result. */
  #rewind(rewind: Rewind): void {
    const { ended, interrupted, former, loopLengths, changeLog } = this;
    const after = afterRewind({ ended, interrupted, former, loopLengths, changes: changeLog.changes }, rewind);
    this.#earlier = [...after.ended];
    this.#current = [];
    for (const change of after.interrupted) this.#interrupted.set(executionKey(change.where), change);
    this.changeLog = new ChangeLog(after.changes);
    this.former = after.former;
    this.loopLengths = new Map(after.loopLengths);
  }

  /** Makes a result that was set aside the next one to restore, at the position that its task has now. */
  #reinstate(where: Where, formerPosition: string): void {
    const key = executionKey({ ...where, task: formerPosition });
    const alike = this.former.filter(record => isFinal(record.status) && executionKey(record.where) === key);
    const found =
      alike.find(({ isKept }) => isKept) ?? alike.findLast(({ status }) => status === 'changed') ?? alike.at(-1);
    if (!found) return;
    const { isKept: _, madeChange, ...record } = found;
    this.former = this.former.map(one => (one === found ? { ...record, madeChange } : one));
    this.#invalidateLaterResults(where);
    this.#earlier.unshift({ ...record, where: { ...record.where, ...where } });
  }

  /** A change in doubt is left as it is, so that the user is asked again if its repetition does not come about. */
  #requireRepetition(where: Where): void {
    if (this.changeLog.isInDoubt(where)) return;
    this.#dueRepetitions.add(executionKey(where));
    this.#interrupted.delete(executionKey(where));
  }

  #outdate(keys: ReadonlySet<string>, outdatedBy: Where): void {
    this.#current = this.#current.map(it =>
      it.withheld && keys.has(executionKey(it.where)) ? { outdatedBy, ...it } : it,
    );
  }

  /** Discards the results of a block that is taken back, and all later ones of its host, so that a resume repeats them. */
  #forgetFrom(block: UndoableBlock): void {
    const all = this.ended;
    const first = all.findIndex(({ where }) => isInside(where, block));
    const gone = new Set(first < 0 ? [] : all.slice(first).filter(({ where }) => where.host === block.host));
    this.#current = this.#current.filter(result => !gone.has(result));
    this.#earlier = this.#earlier.filter(result => !gone.has(result));
    for (const [key, { where }] of this.#interrupted) if (isInside(where, block)) this.#interrupted.delete(key);
  }

  /** Discards the job record of a command that quorate stopped, since it may be half done whatever its exit status. */
  #distrustRecord(key: string): void {
    const interrupted = this.#interrupted.get(key);
    if (!interrupted) return;
    const { job: _, ...change } = interrupted;
    this.#interrupted.set(key, change);
  }

  /** Discards the results of this host that are no longer valid. */
  #invalidateLaterResults(where: Where): void {
    const key = executionKey(where);
    if (this.#repeated.has(key) || this.changeLog.isCleanup(where)) return;
    if (gathersFacts(where) && !this.#earlier.some(it => executionKey(it.where) === key)) return;
    this.#earlier = stillValid(this.#earlier, where);
  }
}
