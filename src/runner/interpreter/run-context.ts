import type { RunEvent, Where } from '../../core/event.ts';
import type { Task } from '../../core/plan.ts';
import type { HasDigest, RecordedResult } from '../../core/recorded-run.ts';
import type { Span } from '../../core/source.ts';
import type { Waiter } from '../../host/retry.ts';
import { isInHandler } from '../journal/positions.ts';
import type { RunDeps } from '../run-deps.ts';
import type { TaskFault } from './fault.ts';
import type { Connections } from './hosts/connections.ts';
import type { RunInventory } from './variables/run-inventory.ts';

/** The edits that the user has made since a run stopped. */
export interface Edits {
  /** False if the user has changed nothing, so that only values from the environment or a lookup can differ. */
  readonly hasAny: boolean;
  /** True if the run began under a release that gave some playbooks another meaning. */
  readonly hasOtherMeaning?: boolean;
  /** True if this name in the inventory may stand for another machine now. */
  hasOtherAddress(host: string): boolean;
  /** True if this text of the playbook, or of a file that it reads, is new. */
  isNewText(span: Span): boolean;
  /** True if this local file or directory has changed. */
  isChangedFile(path: string): boolean;
  /** True if a task whose parameters cannot be compared may be affected, although its own text is unchanged. */
  mayReach(variables: ReadonlySet<string>, module?: Task['module']): boolean;
}

/** An execution that a replay of an edited playbook has come to. */
export interface Revisited {
  readonly where: Where;
  /** Absent if the journal has no completed task in its place. */
  readonly record: RecordedResult | undefined;
  readonly hasDigest: HasDigest;
  /** True if it may do something else than it did. */
  readonly isEdited: boolean;
  /** True if the user has certainly changed what it does. */
  readonly isOutdated?: boolean;
  /** For an edited one: a digest of what it would do now. */
  readonly editDigest?: string;
  /** For an edited one: the environment variables or lookups that explain the difference. */
  readonly lookups?: readonly string[];
}

/** A remaining execution to which a lookup gives another value than it gave to completed ones. */
export interface ChangedLookup {
  readonly where: Where;
  readonly completed: readonly Where[];
  /** The lookups of the remaining task, as written. */
  readonly lookups: readonly string[];
}

/** The reason for a pass over a plan. One that `predicts` is in check mode, and changes nothing. */
export type PassKind =
  | { readonly name: 'real'; readonly predicts: false }
  /** `quorate undo`. It first replays the journal to find the blocks and their variables, and runs no task meanwhile. */
  | { readonly name: 'undo'; readonly predicts: false; isReplaying: boolean }
  /** The dry run before a real pass, and also `--check` and the simulation of kills. */
  | { readonly name: 'dry-run'; readonly predicts: true }
  /** Looks for errors that are certain, by treating as unknown whatever may differ in the real run. */
  | { readonly name: 'blind'; readonly predicts: true }
  /** A blind pass before a resume, which runs no task on a host, and looks for lost or changed values. */
  | { readonly name: 'lost-values'; readonly predicts: true; readonly changedLookups?: ChangedLookup[] }
  /** Replays the journal before a resume, and runs no task. It finds the completed tasks that an edit has changed. */
  | {
      readonly name: 'edits';
      readonly predicts: true;
      readonly edits: Edits;
      readonly revisited: Revisited[];
      /** The calls of shipped playbooks whose inputs the edit may have changed. */
      readonly editedCalls: Where[];
    }
  /** Repeats the checks of a resumed run from the beginning. Commands that only read really run. */
  | { readonly name: 'recheck'; readonly predicts: true; readonly completed: readonly RecordedResult[] };

export const isBlind = ({ kind }: RunContext): boolean => kind.name === 'blind' || kind.name === 'lost-values';

export const isReplaying = ({ kind }: RunContext): boolean =>
  kind.name === 'edits' || (kind.name === 'undo' && kind.isReplaying);

/** True for each step but the handlers, in a resume with `--from handlers`. */
export const isLeftOut = (step: Pick<Where, 'task'>, { deps }: RunContext): boolean =>
  deps.recordedRun?.onlyHandlers !== undefined && !isInHandler(step);

/** The dependencies, the hosts, the sink of events and the means to halt, which all parts of a pass share. */
export interface RunContext {
  readonly deps: RunDeps;
  readonly kind: PassKind;
  readonly connections: Connections;
  /** The inventory, including the hosts and groups that tasks have added. */
  readonly inventory: RunInventory;
  /** The hosts that failed or were unreachable. Later plays skip them. */
  readonly failedHosts: ReadonlyMap<string, TaskFault>;
  /** Throws only if the journal cannot record a `changing` event. Other failures of the journal halt the run. */
  emit(event: RunEvent): void;
  /** Halts the run if the fault concerns all hosts. The first such fault remains the reason. */
  halt(fault: TaskFault): void;
  /**
   * Returns the fault that prevents new tasks from starting, if any. `cleaning` is true for `always` sections, which
   * still run after most faults.
   */
  halted(cleaning: boolean): TaskFault | undefined;
}

/** Returns what `pause` and `retry` need for a wait outside of a module. */
export function waiterOf({ deps, connections }: RunContext, signal: AbortSignal = deps.abort): Waiter {
  return { clock: deps.clock, signal, clusterCache: connections.clusterCache };
}
