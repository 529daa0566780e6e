import type { Form } from './ansible/forms.ts';
import type { Code } from './codes.ts';
import type { ClusterAccess, MembershipView, PlannedChange, Verdict } from './guard.ts';
import type { Progress } from './host.ts';
import type { Login } from './inventory.ts';
import type { ManualStep } from './manual-steps.ts';
import type { Change } from './module.ts';
import type { JobRecord } from './transport.ts';
import type { Json } from './value.ts';

/**
 * How a task ended on a host. `stopped`: the user stopped it. `unknown`, only in check mode: it was not run, or it
 * depends on a task that was not run.
 */
export type Status =
  | 'ok'
  | 'changed'
  | 'skipped'
  | 'failed'
  | 'ignored'
  | 'rescued'
  | 'unreachable'
  | 'stopped'
  | 'unknown';

export interface InPhase {
  /** The part of a shipped procedure that a step belongs to: `Add node002`. Absent for the steps that users write. */
  readonly phase?: string;
}

/** Identifies one execution of a task: the task, the host, and the items of the surrounding loops. */
export interface Where extends InPhase {
  readonly task: string;
  /** The rendered name, without the names of the surrounding includes and their items. */
  readonly name: string;
  readonly module: string;
  readonly host: string;
  /** The host it is delegated to, or else `host`. */
  readonly on: string;
  /** User and connection, where they differ from the inventory. */
  readonly as?: Login;
  /** Items of the includes around it, outermost first: `["node002"]`. */
  readonly within: readonly string[];
  /** The label of its own loop's item. A task with a loop ends once for each item, and then once without `item`. */
  readonly item?: string;
}

export interface ErrorReport {
  readonly code: Code;
  readonly message: string;
  readonly hint?: string;
  /** `playbooks/x.yml:12:7`. */
  readonly place?: string;
}

/** The condition because of which a task was skipped. */
export interface FalseCondition {
  /** The source text: `role == 'leader'`. */
  readonly text: string;
  /** `playbooks/x.yml:12:7`. */
  readonly place: string;
  /**
   * The short values in it, by name: `{ role: 'follower' }`. They are separate from the text so that secrets are
   * masked.
   */
  readonly values: Readonly<Record<string, Json>>;
}

export interface HostTotals {
  readonly ok: number;
  readonly changed: number;
  readonly skipped: number;
  readonly failed: number;
  readonly ignored: number;
  readonly unreachable: number;
  readonly stopped: number;
  readonly unknown: number;
}

/** A task that remains to be done, as commands. */
export interface ManualTask {
  readonly where: Where;
  readonly steps: readonly ManualStep[];
}

/** A file or directory that remains on a host's disk after a run. */
export interface LeftFile {
  readonly host: string;
  readonly path: string;
  /** Absent if the host did not report it. */
  readonly bytes?: number;
}

/** A voter that a command of unknown effect has stopped, or may have stopped. */
export interface WatchedVoter {
  readonly id: string;
  /** Commands may still run on this host, because one of them may start the voter again. */
  readonly on: string;
}

export type RunResult = 'done' | 'failed' | 'unreachable' | 'refused' | 'locked' | 'interrupted' | 'defect';

/**
 * Everything that happens in a run, in order. Views, the journal and `--json` see nothing else. An event is written to
 * the journal before the action that it announces.
 */
export type RunEvent =
  | {
      readonly type: 'run-started';
      readonly run: string;
      readonly playbook: string;
      readonly check: boolean;
      readonly inputs: Readonly<Record<string, Json>>;
      readonly hosts: readonly string[];
    }
  /** Another process resumes the run. The events before this one are from earlier processes. */
  | {
      readonly type: 'resumed';
      readonly run: string;
      readonly playbook: string;
      readonly inputs: Readonly<Record<string, Json>>;
      readonly hosts: readonly string[];
      readonly begunAtMs: number;
      /** The number of tasks already completed, on all hosts together. */
      readonly done: number;
      /** Changes that were interrupted; their outcome is unknown. */
      readonly underWay: readonly Where[];
      /** Tasks that failed and are run again. */
      readonly failed: readonly Where[];
    }
  /**
   * The dry run before a run that changes a membership. Nothing is changed. The first event has no `at`; then there is
   * one for each task, with its name and items, to show progress.
   */
  | { readonly type: 'dry-run'; readonly at?: string }
  /** `between`: the membership before a change, if it differs from the last one reported. */
  | { readonly type: 'membership'; readonly moment: 'before' | 'between' | 'after'; readonly view: MembershipView }
  /** The state of a cluster, whenever it differs from the last one read. A resume compares the present with it. */
  | {
      readonly type: 'seen';
      readonly access: ClusterAccess;
      /** Absent if the cluster could not be read. */
      readonly view?: MembershipView;
      /** A command of the run has changed the members in a way that its text did not tell. */
      readonly isOwnDoing?: true;
    }
  /** A resume has found differences that the run did not cause. The `--allow` that the run began with no longer counts. */
  | { readonly type: 'cluster-changed'; readonly differences: readonly string[] }
  /** After such differences the resume goes on: its checks hold again, or else `--allow cluster-changed` was given. */
  | {
      readonly type: 'rechecked';
      readonly holds: boolean;
      /** If a restore is still to come: the highest revision that was found. */
      readonly revision?: number;
    }
  | { readonly type: 'planned-changes'; readonly steps: readonly PlannedChange[] }
  | { readonly type: 'confirmed'; readonly how: '--yes' | 'typed' | '--allow'; readonly to: readonly string[] }
  | { readonly type: 'play-started'; readonly play: string; readonly name: string; readonly hosts: readonly string[] }
  /** A task begins on hosts; the host-level events that follow carry the same `task`. */
  | {
      readonly type: 'task-started';
      readonly task: string;
      readonly name: string;
      readonly module: string;
      readonly within: readonly string[];
      readonly hosts: readonly string[];
      /** Set for a handler that was notified. */
      readonly handler?: true;
      readonly phase?: string;
    }
  | {
      readonly type: 'include-entered';
      readonly step: string;
      readonly name: string;
      readonly within: readonly string[];
      readonly hosts: readonly string[];
      readonly phase?: string;
    }
  | { readonly type: 'progress'; readonly where: Where; readonly progress: Progress }
  | {
      readonly type: 'retry';
      readonly where: Where;
      /** The attempt that failed, counted from 1. */
      readonly attempt: number;
      readonly attempts: number;
      readonly waitMs: number;
      readonly because: string;
    }
  | { readonly type: 'judged'; readonly where: Where; readonly verdict: Verdict }
  /** The intent: written before every change. */
  | {
      readonly type: 'changing';
      readonly where: Where;
      readonly changes: readonly Change[];
      /** The equivalent commands, for a change to a cluster. */
      readonly commands?: readonly ManualStep[];
      /** For a command that must run only once: where a resume finds its outcome. */
      readonly job?: JobRecord;
      /** The state before the change, if the module needs it to detect whether the change was made. */
      readonly state?: Json;
      /** The hosts on which it may start etcd. */
      readonly starts?: readonly string[];
      /** Its effect is unknown, so it may stop the member on its host. */
      readonly mayStop?: true;
    }
  /** The voters that a resume has to check before its next command on an etcd host. Replaces the last such event. */
  | { readonly type: 'watching'; readonly voters: readonly WatchedVoter[] }
  /** The change was made (or its answer lost), and the task now waits for its effect. */
  | { readonly type: 'settling'; readonly where: Where; readonly limitMs: number }
  | {
      readonly type: 'ended';
      readonly where: Where;
      readonly status: Status;
      readonly durationMs: number;
      readonly changes: readonly Change[];
      /** The registered result; `{}` with `no_log`. */
      readonly result: Json;
      /** Facts that it set, besides the registered result. */
      readonly facts?: Readonly<Record<string, Json>>;
      /** What JSON has lost of the facts. */
      readonly factsForm?: Form;
      /** Parts of the result or of the facts are omitted because they are secret. */
      readonly withheld?: true;
      /**
       * The answer of a task that checks something. `no` also if the check failed and `failed_when` says that this is
       * not a failure.
       */
      readonly answer?: 'yes' | 'no';
      /** Text to show to the user (`debug`). */
      readonly text?: string;
      readonly error?: ErrorReport;
      /** In check mode: the equivalent commands, if the module knows them. */
      readonly byHand?: readonly ManualStep[];
      /** The task's own `check_mode` prevented the change: only the difference was determined. */
      readonly notMade?: true;
      /** It failed after it had started to change something, so its outcome is unknown. */
      readonly halfWay?: true;
      /** No task registers its long output, so the journal keeps only both ends of that. */
      readonly cutInJournal?: true;
      /** Why it was skipped. */
      readonly condition?: FalseCondition;
      /** The handlers that it notified. */
      readonly notified?: readonly string[];
    }
  /** Completed by an earlier process of the run, and not run again. */
  | {
      readonly type: 'recalled';
      readonly where: Where;
      readonly status: Status;
      readonly changes: readonly Change[];
      readonly endedAtMs: number;
      /** Its result is secret or too old, so the state is read again and the task ends a second time. */
      readonly again?: true;
    }
  /** A task that must run only once was interrupted; the user said whether it was completed. */
  | {
      readonly type: 'decided';
      readonly where: Where;
      readonly decision: 'done' | 'again';
      readonly how: 'typed' | '--assume-done' | '--repeat' | 'record';
    }
  | { readonly type: 'warning'; readonly message: string }
  | {
      readonly type: 'run-ended';
      readonly outcome: RunResult;
      readonly durationMs: number;
      readonly totals: Readonly<Record<string, HostTotals>>;
      /** Why the run stopped early, and what to type next. */
      readonly error?: ErrorReport;
      readonly next: readonly string[];
      /** The command that shows all details; absent in check mode, which has no journal. */
      readonly details?: string;
      /** If the run stopped after its first task: the planned changes that remain, as commands. */
      readonly remaining?: readonly ManualTask[];
      /** Files that the run left on disks: snapshots, data that was moved aside. */
      readonly left?: readonly LeftFile[];
      /** Handlers that were notified and have not run yet; a resume runs them. */
      readonly waiting?: readonly { readonly handler: string; readonly hosts: readonly string[] }[];
    };

/** An event as the event sink emits it: numbered from 1, with its time, secrets masked. */
export type StampedEvent = RunEvent & { readonly sequence: number; readonly atMs: number };

/** Shows or records a run. A view that throws gets no further events; the run continues. */
export interface View {
  event(event: StampedEvent): void;
  /** After the last event. */
  close?(): Promise<void>;
}

/** Identifies an execution of a task: two events are about the same one if their keys are equal. */
export function executionKey({ task, host, within, item }: Where): string {
  return JSON.stringify([task, host, within, item ?? null]);
}

/** The default case of a switch over a union: it does not compile if a case is missing. */
export function unreachable(x: never): never {
  throw new Error(`not handled: ${JSON.stringify(x)}`);
}
