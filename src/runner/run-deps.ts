import type { Clusters } from '../core/cluster.ts';
import type { Choice } from '../core/commands/choice.ts';
import type { Caller, NextRun } from '../core/commands/next-command.ts';
import type { RunEvent, RunResult, Where } from '../core/event.ts';
import type { Trouble } from '../core/failure.ts';
import type { ClusterAccess, Guard, MembershipView, PlannedChange, Verdict } from '../core/guard.ts';
import type { Clock, DataPaths, Host, LocalFile, MemberPlatform, Probe } from '../core/host.ts';
import type { Inventory, InventoryHost } from '../core/inventory.ts';
import type { MembershipLock } from '../core/lock.ts';
import type { ManualStep } from '../core/manual-steps.ts';
import type { Module } from '../core/module.ts';
import type { HandlerOnHost, RecordedRun, Rewind } from '../core/recorded-run.ts';
import type { ResumeCommandOptions, RunCommandOptions } from '../core/run-options.ts';
import type { Source } from '../core/source.ts';
import type { ClusterMemory } from '../core/survey/cluster-memory.ts';
import type { IdentityWriter } from '../core/survey/identity-writer.ts';
import type { DerivationListener, Machine } from '../core/template.ts';
import type { Connection } from '../core/transport.ts';
import type { Json } from '../core/value.ts';
import type { FindCause } from '../host/wait.ts';
import type { EventSink } from './journal/event-sink.ts';

/** The options that decide where a resume begins, and what it runs again. */
export type Answers = Pick<ResumeCommandOptions, 'acceptChanges' | 'from' | 'onlyFailed' | 'assumeDone' | 'repeat'> & {
  /** The values of `-e` that correct inputs. They contain no secrets. */
  readonly correctedInputs?: readonly string[];
  /** The first task that an accepted edit has added or moved. From there on, results are matched with their tasks anew. */
  readonly realignAt?: Pick<Rewind, 'from' | 'name'> | undefined;
};

export type RunOptions = RunCommandOptions & Answers;

/** Handlers that an earlier run of the same playbook has notified, but not run. */
export interface OwedHandlers {
  readonly run: string;
  readonly pending: readonly HandlerOnHost[];
  /** The command that runs them. */
  readonly command: string;
}

export interface PromptOptions {
  /** True if the user is to type something, and not just to press Enter. */
  readonly needsAnswer?: boolean;
  /** True if the answer must not be shown while it is typed. */
  readonly isSecret?: boolean;
}

/** A change that waits for the user's answer under `--step`. */
export interface StepQuestion {
  readonly where: Where;
  readonly verdicts: readonly Verdict[];
  /** The commands that make the change by hand. Absent for a step that the runner itself has put in. */
  readonly commands?: readonly ManualStep[];
  /** The hosts on which the change may start etcd. */
  readonly starts: readonly string[];
  /** The name of the platform, if the change is a commit to it. */
  readonly platform: string | undefined;
  /** True if the run asks no more questions from this change on, until it has brought the quorum back. */
  readonly pausesWrites: boolean;
}

export interface StepPrompts {
  /** `continue` approves this change and all later ones. */
  ask(step: StepQuestion): Promise<'yes' | 'no' | 'continue'>;
  /** Shows the members, if they are given, and what the platform has done since the last call. */
  review(members?: MembershipView | 'unreadable'): Promise<void>;
}

/** Asks the user. Each function is absent if there is no terminal. */
export interface Prompts {
  /** Shows the changes and asks for confirmation. */
  ask?(steps: readonly PlannedChange[]): Promise<boolean>;
  /** Shows a prompt and returns the line that the user types. */
  prompt?(text: string, how?: PromptOptions): Promise<string>;
  /** Asks whether an interrupted task that must run only once was completed. */
  decide?(what: string, where: Where): Promise<'done' | 'again' | 'stop'>;
  /** Set under `--step`. */
  readonly step?: StepPrompts;
}

/** Commands to suggest at the end of a run, with all necessary options. */
export interface Suggestions {
  /** The command that runs the same playbook again, such as `quorate run extend-to-three -e …`. */
  readonly again: string;
  /** The same as data, from which its cost follows. */
  readonly run?: NextRun;
  /** The command that shows all details of the run. */
  readonly details: string;
  /** The assignment that makes another command use the run's state directory. It ends with a space. */
  readonly prefix?: string;
}

/** Everything that a run needs from outside. */
export interface RunDeps {
  /** The run's ID; its journal and its job records on the hosts are named after it. */
  readonly run: string;
  readonly inventory: Inventory;
  /** Rereads the inventory for `meta: refresh_inventory`. Throws Failure. If absent, the inventory is not refreshed. */
  readonly readInventory?: () => Promise<Inventory>;
  /**
   * Connects to a host; throws `Unreachable`. The runner closes the connection. The signal cancels a pending attempt.
   */
  connect(host: InventoryHost, signal: AbortSignal): Promise<Connection>;
  /** True if the connections keep the output of each command for a simulation. */
  readonly keepsAnswers?: true;
  readonly guard: Guard;
  /** Prevents other runs from changing the same cluster. */
  readonly lock: MembershipLock;
  /**
   * Moves leadership to the member with the ID `to`; does nothing if it already leads. Throws Failure `task-failed` if
   * the transfer fails.
   */
  transferLeadership(host: Host, access: ClusterAccess, to: string): Promise<void>;
  /** The etcd clusters. The first one's members are shown before and after the run. */
  readonly clusters: Clusters;
  /** The platform of the first cluster. */
  readonly platform: MemberPlatform;
  /**
   * Detects the platform on the hosts, and returns new values for `clusters` and `platform`. It is set only if
   * detection is needed.
   */
  readonly detectPlatform?: ((probe: Probe) => Promise<Pick<RunDeps, 'clusters' | 'platform'>>) | undefined;
  /** The implementation of `Probe.learnAddresses`. */
  readonly learnAddresses?: (probe: Probe, hosts?: readonly string[]) => Promise<void>;
  /** Reads etcd's data paths on a host, for `Probe.dataPathsOn`. */
  readonly readDataPaths?: (probe: Probe, host: string) => Promise<DataPaths | undefined>;
  /** Returns the diagnosis for one wait. It throws Failure `stalled` if the member needs a repair. */
  readonly watchProspects?: (probe: Probe) => FindCause<{ readonly host: Probe; readonly toleratesFailures: true }>;
  /** The record of the run's cluster on this machine. */
  readonly memory?: ClusterMemory | undefined;
  /** Writes the cluster's identity key. Undefined if the user has turned that off. */
  readonly identity?: IdentityWriter | undefined;
  /**
   * Reads a local file from the first folder that has it, and `decrypts` it if Ansible Vault encrypted it. Throws
   * Failure `file-not-found`.
   */
  localFile(name: string, folders: readonly string[], decrypts: boolean): Promise<LocalFile>;
  /** Resolves a local path against a task's search folders, for `Probe.localPath`. */
  localPath(path: string, folders: readonly string[]): string;
  /**
   * Returns true for a file that ships with quorate, and for a copy of one. If this method is absent, no file counts.
   */
  isShipped?(source: Source): boolean;
  /** Validates parameters and adds defaults. Throws Failure `invalid-value` and the like. */
  validate(module: Module, params: Json): Readonly<Record<string, Json>>;
  /** Emits an event (`event-sink.ts`). Throws Failure `journal-failed`. */
  emit(event: RunEvent): void;
  /**
   * Resolves when all events so far are on disk. Throws Failure `journal-failed`. It is absent if there is no journal.
   */
  readonly persisted?: () => Promise<void>;
  readonly hasJournalFailed?: () => boolean;
  /** Returns how often the journal's storage has held the run up. */
  readonly countPauses?: () => number;
  /** Masks this value in all events from now on. */
  hide(secret: Json): void;
  /** Tells the journal under which names the items of a loop outlast the run. */
  readonly nameItems?: EventSink['nameItems'];
  /**
   * Called with each value that an expression derives from another, so that values derived from a secret are masked
   * too. It is absent if there are no secrets.
   */
  readonly derived?: DerivationListener;
  /** Gives expressions access to the local machine. */
  readonly machine?: Machine;
  /** Returns the value with its secrets masked, as in events. */
  mask<T>(value: T): T;
  readonly clock: Clock;
  /** The first Ctrl-C: finish the current step, run `always` sections, then stop. */
  readonly stop: AbortSignal;
  /** The second Ctrl-C: kill everything that runs on the hosts. */
  readonly abort: AbortSignal;
  readonly prompts: Prompts;
  readonly options: RunOptions;
  /** Checks the local machine for a problem that may have caused a failure, such as a full disk. Never throws. */
  readonly findLocalProblem?: () => Promise<Trouble | undefined>;
  readonly suggestions: Suggestions;
  /** The inputs as the first event has them. By default, it has all values. */
  readonly shownInputs?: Readonly<Record<string, Json>> | undefined;
  /** The options that all other suggested commands repeat. */
  readonly caller?: Caller | undefined;
  /** The command that resumes this run; absent if there is no journal. */
  readonly resume?: string | undefined;
  /** The command that takes this run back; absent if there is no journal. */
  readonly undoCommand?: string | undefined;
  /** The recorded part of the run; absent in its first process. */
  readonly recordedRun?: RecordedRun | undefined;
  /** The edits that the user has accepted for this resume. The journal gets them just before the first task. */
  readonly acceptedEdits?: Extract<RunEvent, { type: 'edits-accepted' }> | undefined;
  /** Returns a stamp for each local file that tasks have read, by which a resume notices an edit. Never throws. */
  readonly stampLocalFiles?: (() => Promise<Readonly<Record<string, string>>>) | undefined;
  /** Says which inputs a resume needs again, or that it may correct them. */
  readonly noteOnInputs?: string | undefined;
  readonly owedHandlers?: OwedHandlers | undefined;
  /**
   * True if the last run that changed a membership used the same playbook and inputs, so that this one may finish its
   * work.
   */
  readonly repeated?: boolean;
}

/** The result of a run; `exitCode` maps it to an exit status. */
export interface RunOutcome {
  readonly outcome: RunResult;
}

/** Returns what a suggested command has to repeat to reach the hosts and the cluster of the run. */
export function callerOfRun({
  caller,
  clusters: [cluster],
  suggestions,
}: Pick<RunDeps, 'caller' | 'clusters' | 'suggestions'>): Caller {
  return { ...caller, cluster, run: { ...suggestions.run, line: suggestions.again } };
}

/** Offers the resume in the place of a new run, if the run has a journal. */
export function offerResume({ resume }: RunDeps, purpose: string, ...options: readonly string[]): readonly Choice[] {
  return resume ? [{ purpose, command: [resume, ...options].join(' '), continuesRun: true, replacesRun: true }] : [];
}
