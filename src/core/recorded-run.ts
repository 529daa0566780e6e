import {
  type ErrorReport,
  executionKey,
  isShippedStep,
  type RunEvent,
  type StampedEvent,
  type Status,
  type UndoableBlock,
  type Where,
} from './event.ts';
import type { Change } from './events/change.ts';
import type { SnapshotEvidence } from './survey/evidence.ts';
import type { JobRecord } from './transport.ts';
import type { Json, Value } from './value.ts';

/** The result of an execution in an earlier process of the same run. */
export interface RecordedResult {
  readonly where: Where;
  readonly status: Status;
  readonly changes: readonly Change[];
  /** The registered result. In a simulation, parts of it are unknown. */
  readonly result: Value;
  /** The facts that the task set on its host, besides the registered result. */
  readonly facts: { readonly [name: string]: Value };
  /** True if the journal lacks the result or parts of it, because they are secret. */
  readonly withheld: boolean;
  /** For a hidden read: the first later task that may have changed its subject. */
  readonly outdatedBy?: Where;
  /** True if the task has cleaned up after an unfinished block, or if its repetition is still due. */
  readonly mustRunAgain?: true;
  /** True if the run had gone on without a host that had failed. */
  readonly isAfterFailure?: true;
  /** True if the task had nothing to change, and would be in doubt if it had made a change. */
  readonly mayBeReversed?: true;
  /** For a handler with `run_once`: the hosts that had notified it. */
  readonly notifiers?: readonly string[];
  /** The names of the handlers that the task has notified. */
  readonly notified?: readonly string[];
  /** A digest of the task's parameters. */
  readonly digest?: string;
  /** By name, digests of the environment variables that the task has read. */
  readonly environmentDigests?: Readonly<Record<string, string>>;
  /** By a digest of each command or request that its lookups have made, a digest of the output. */
  readonly lookupDigests?: Readonly<Record<string, string>>;
  /** For a hidden read: a digest of its output. */
  readonly outputDigest?: string;
  /** `check_mode` prevented the change: only the difference was determined. */
  readonly notMade?: true;
  readonly error?: ErrorReport | undefined;
  readonly endedAtMs: number;
  /**
   * In a simulation, the evidence that the task is assumed to have produced. In a real run, the evidence is part of the
   * result.
   */
  readonly proved?: readonly SnapshotEvidence[] | undefined;
}

/** Compares a recorded digest with the present parameters of a task. Returns undefined if either is unknown. */
export type HasDigest = (digest: string | undefined) => boolean | undefined;

/** A result that a resume has set aside when it went back. */
export interface FormerResult extends RecordedResult {
  /** Unlike the status, this is false for a command that only reads. */
  readonly madeChange: boolean;
  /** Set if the task is not to run again. After an edit that has moved tasks, it may be anywhere in its play. */
  readonly isKept?: 'in-place' | 'anywhere' | undefined;
}

/** A change that was announced and whose outcome is unknown. */
export interface InterruptedChange {
  readonly where: Where;
  readonly changes: readonly Change[];
  readonly begunAtMs: number;
  /** The state before the change, if the module needs it to detect whether the change was made. */
  readonly state?: Json;
  /** If the change is a command, this locates its job record on the host. */
  readonly job?: JobRecord | undefined;
  /** A digest of that command and its values. It is absent if they could not be computed. */
  readonly digest?: string | undefined;
  /** True if the task runs again however this change has ended: in an `always` section, or after `--from`. */
  readonly runsAgain?: boolean;
}

/** A completed change of a user's task. */
export interface CompletedChange {
  readonly where: Where;
  /** The names of the handlers that it has notified. */
  readonly notified?: readonly string[];
  /** The paths or the unit that it has changed, if it is known to affect nothing else. */
  readonly touches?: readonly string[] | undefined;
  /** Set if the change may no longer hold. */
  readonly doubts?: readonly Doubt[];
}

/**
 * A reason to doubt a change. `by` is a task that ran after a failure and may have reversed the change: in an `always`
 * section, in a later play, or with `run_once`. For `missed-host`, the change itself has `run_once`, and `by` is the
 * task at which the missing host has failed.
 */
export interface Doubt {
  readonly kind: 'always' | 'later-play' | 'run-once' | 'missed-host';
  readonly by: Where;
}

/** The name of a handler, and a host on which it was notified. */
export interface HandlerOnHost {
  readonly handler: string;
  readonly host: string;
}

/** Salted digests of a run's variables, by their source. */
export type RecordedVariables = NonNullable<Extract<RunEvent, { type: 'edits-accepted' }>['variables']>;
export type VariableDigest = RecordedVariables['sources'][number];

/** The point to which `--from` takes a run back. */
export type Rewind = Omit<Extract<RunEvent, { type: 'rewound' }>, 'type'>;

/**
 * The recorded part of a run that is being resumed. Executions are identified by task, host and items; if several have
 * the same key (a list with equal items), their order distinguishes them.
 */
export interface RecordedRun {
  /** When the run began. */
  readonly begunAtMs: number;
  /** The finished executions, in the order in which they ended. Failed ones are included to preserve that order. */
  readonly ended: readonly RecordedResult[];
  readonly interrupted: readonly InterruptedChange[];
  readonly changes?: readonly CompletedChange[];
  /** The results that `--from` has set aside, in this process or an earlier one. The oldest come first. */
  readonly former?: readonly FormerResult[];
  /** Set if this process goes back. The other fields already reflect that, but the journal does not yet. */
  readonly rewind?: Rewind;
  /** The readings that this process goes back past, and that a change had followed. */
  readonly readings?: readonly Where[];
  /** The handlers that were notified, and have not run since. */
  readonly pendingHandlers?: readonly HandlerOnHost[];
  /** True if this process leaves out all remaining tasks, and runs only these handlers. */
  readonly onlyHandlers?: true;
  /** The lengths of the hidden loops, by execution. One that ran several times, as a handler can, has several. */
  readonly loopLengths?: ReadonlyMap<string, readonly number[]>;
  /**
   * The events from which `ClusterHistory` reconstructs the cluster states that the run has observed and the changes
   * that it has made.
   */
  readonly history?: readonly StampedEvent[];
  /** The `--allow` that the run began with, unless a resume has found the cluster changed since. */
  readonly allowed?: readonly string[];
  /** The blocks whose changes are in effect and can be taken back. */
  readonly undoable?: readonly UndoableBlock[];
  /** True if this process takes the run back instead of continuing it. */
  readonly undoes?: boolean;
  /** Head nodes that were active when the run worked on them, and no longer are. */
  readonly otherHeads?: readonly string[] | undefined;
}

/** True if a resume does not run the task again. */
export function isFinal(status: Status): boolean {
  return status !== 'failed' && status !== 'unreachable' && status !== 'stopped' && status !== 'unknown';
}

export function isCompleted({ status }: RecordedResult): boolean {
  return status === 'ok' || status === 'changed';
}

/** Returns the completed changes of a run's earlier processes, in their order. */
export function completedChanges({ ended, changes = [] }: RecordedRun): readonly Where[] {
  const own = new Set(changes.map(({ where }) => executionKey(where)));
  const isChange = ({ where, status }: RecordedResult): boolean =>
    status === 'changed' && (isShippedStep(where) || own.has(executionKey(where)));
  return ended.filter(isChange).map(({ where }) => where);
}

/**
 * Returns the recorded results that remain valid once the task at `where` is executed rather than replayed. Later
 * results of the same host become invalid, except for other items of the same loop, which are independent of each
 * other.
 */
export function stillValid(old: readonly RecordedResult[], where: Where): RecordedResult[] {
  return old.filter(({ where: earlier }) => earlier.host !== where.host || isOfSameLoop(earlier, where));
}

/**
 * True for a play's fact-gathering task. It is read-only, and an edit of the playbook can add it to a run that had none,
 * so its absence from the journal does not invalidate later tasks.
 */
export const gathersFacts = ({ task }: Where): boolean => task.endsWith('.g');

function isOfSameLoop(a: Where, b: Where): boolean {
  const withoutItem = ({ item: _item, ...rest }: Where) => executionKey(rest);
  return a.item !== undefined && withoutItem(a) === withoutItem(b);
}
