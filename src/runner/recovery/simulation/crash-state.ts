import { memoizeByObject } from '../../../core/cache/memoize.ts';
import { executionKey, type Where } from '../../../core/event.ts';
import type { Risk } from '../../../core/guard.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { type InterruptedChange, type RecordedResult, stillValid } from '../../../core/recorded-run.ts';
import type { KillPoint } from '../../../core/simulation.ts';
import { unknownIn } from '../../../core/value.ts';
import { withStartedLearners, withUnstartedLearners } from '../../dry-run/dry-run-recorder.ts';
import type { SkippedChange } from '../../interpreter/parts.ts';
import type { Entry } from './pass-log.ts';

/** The state that a simulated run leaves behind when it is killed. */
export interface CrashState {
  readonly killed: KillPoint;
  /** The number of journal lines after which a kill leaves this state. */
  readonly lines: number;
  readonly atMs: number;
  /** The task results that the killed run's journal contains. */
  readonly ended: readonly RecordedResult[];
  readonly interrupted: readonly InterruptedChange[];
  /** Interrupted tasks that must run only once and were really completed, by execution. */
  readonly reallyDone: ReadonlySet<string>;
  /** The risks of all changes that were really made, in order. */
  readonly made: readonly Risk[];
  /** The number of changes that were really made, with and without risks. */
  readonly changes: number;
  /** Changes that BCM will make by itself before the next change. */
  readonly pendingEffects: readonly Risk[];
}

export const freshState = (atMs: number): CrashState => ({
  killed: { moment: 'begun' },
  lines: 1,
  atMs,
  ended: [],
  interrupted: [],
  reallyDone: new Set(),
  made: [],
  changes: 0,
  pendingEffects: [],
});

/**
 * Returns, in order, the states that a kill after each journal line would leave, for a pass that started in the state
 * `from`. A change yields up to three states: announced, stored but not yet applied by BCM, and made but not recorded
 * as ended. The last is skipped for changes that a resume detects on the host, such as files, because it equals the
 * state after the task's end.
 */
export function crashStatesOf(log: readonly Entry[], from: CrashState): readonly CrashState[] {
  const states = new CrashStates(from);
  for (const entry of log) states.add(entry);
  return states.all;
}

class CrashStates {
  readonly all: CrashState[] = [];
  /** Results of earlier passes that this one has not restored yet, as in `journal/recorded-run.ts`. */
  #earlier: RecordedResult[];
  #current: RecordedResult[] = [];
  readonly #repeated = new Set<string>();
  readonly #interrupted: Map<string, InterruptedChange>;
  readonly #reallyDone: Set<string>;
  #made: readonly Risk[];
  #changes: number;
  #pendingEffects: readonly Risk[];

  constructor(from: CrashState) {
    this.#earlier = [...from.ended];
    this.#interrupted = new Map(from.interrupted.map(it => [executionKey(it.where), it]));
    this.#reallyDone = new Set(from.reallyDone);
    this.#made = from.made;
    this.#changes = from.changes;
    this.#pendingEffects = from.pendingEffects;
    this.#addState(from.killed, from.atMs);
  }

  add(entry: Entry): void {
    switch (entry.kind) {
      case 'line': {
        const last = this.all.at(-1);
        if (last) this.all[this.all.length - 1] = { ...last, lines: last.lines + 1, atMs: entry.atMs };
        break;
      }
      case 'started':
        this.#made = withStartedLearners(this.#made);
        break;
      case 'change-skipped':
        this.#changeSkipped(entry.change, entry.atMs);
        break;
      case 'ended':
        this.#taskEnded(entry.record);
        this.#addState({ moment: 'ended', where: entry.record.where }, entry.record.endedAtMs);
        break;
      case 'recalled':
        this.#taskRecalled(entry.record, entry.again);
        this.#addState({ moment: 'ended', where: entry.record.where }, entry.atMs);
        break;
    }
  }

  #changeSkipped(change: SkippedChange, atMs: number): void {
    const { where, changes, once } = change;
    const key = executionKey(where);
    this.#invalidateLaterResults(where);
    this.#interrupted.set(key, { where, changes, begunAtMs: atMs });
    this.#reallyDone.delete(key);
    this.#addState({ moment: 'announced', where }, atMs, 1);
    const done = [...this.#made, ...this.#pendingEffects];
    const before = change.starts ? withStartedLearners(done) : done;
    const risks = withUnstartedLearners(change.risks);
    const configuration = risks.filter(risk => risk.kind === 'configuration');
    const rest = risks.filter(risk => risk.kind !== 'configuration');
    this.#changes += 1;
    if (configuration.length > 0 && rest.length > 0) {
      this.#made = [...before, ...configuration];
      this.#pendingEffects = rest;
      this.#addState({ moment: 'in part', where }, atMs, 1);
    }
    this.#made = [...before, ...risks];
    this.#pendingEffects = [];
    if (once) this.#reallyDone.add(key);
    if (isModelled(risks) || !change.observable) this.#addState({ moment: 'made', where }, atMs, 1);
  }

  #taskEnded(record: RecordedResult): void {
    const key = executionKey(record.where);
    this.#invalidateLaterResults(record.where);
    if (!record.error) this.#interrupted.delete(key);
    if (this.#repeated.delete(key)) {
      const at = this.#current.findLastIndex(it => executionKey(it.where) === key);
      if (at >= 0) this.#current.splice(at, 1);
    }
    this.#current.push(record);
  }

  #taskRecalled(record: RecordedResult, again: boolean): void {
    const key = executionKey(record.where);
    const at = this.#earlier.indexOf(record);
    if (at >= 0) this.#earlier.splice(at, 1);
    this.#current.push(record);
    if (again) this.#repeated.add(key);
  }

  /** Discards the results of this host that are no longer valid. */
  #invalidateLaterResults(where: Where): void {
    if (this.#repeated.has(executionKey(where))) return;
    this.#earlier = stillValid(this.#earlier, where);
  }

  #addState(killed: KillPoint, atMs: number, lines = 0): void {
    this.all.push({
      killed,
      lines,
      atMs,
      ended: [...this.#current, ...this.#earlier],
      interrupted: [...this.#interrupted.values()],
      reallyDone: new Set(this.#reallyDone),
      made: this.#made,
      changes: this.#changes,
      pendingEffects: this.#pendingEffects,
    });
  }
}

/** True if a later pass in check mode can see whether the change was made. */
function isModelled(risks: readonly Risk[]): boolean {
  return risks.some(({ kind }) => kind === 'membership' || kind === 'configuration' || kind === 'leadership');
}

/** Returns a key that is equal for crash states that a resume cannot distinguish. */
export function crashStateKey({
  ended,
  interrupted,
  reallyDone,
  made,
  changes,
  pendingEffects,
  atMs,
}: CrashState): string {
  const records = ended.map(it => recordKey(it, atMs)).join('\n');
  const open = interrupted.map(({ where }) => executionKey(where));
  return JSON.stringify([records, open, [...reallyDone], made, changes > 0, pendingEffects]);
}

function recordKey(record: RecordedResult, nowMs: number): string {
  const key = timelessKey(record);
  // Include whether the evidence is old, because guards accept it only for a limited time.
  return record.proved ? `${key} ${nowMs - record.endedAtMs > LIMITS.snapshotReuse.ms ? 'old' : 'recent'}` : key;
}

const timelessKey = memoizeByObject(({ where, status, result, facts, withheld }: RecordedResult): string =>
  JSON.stringify([executionKey(where), status, withheld, unknownIn(result) !== undefined, result, facts]),
);
