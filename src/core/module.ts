import type { NextCommand } from './commands/next-command.ts';
import type { LeftFile } from './event.ts';
import type { Change } from './events/change.ts';
import type { Risk } from './guard.ts';
import type { Host, LocalFiles, Probe } from './host.ts';
import type { ManualStep, ManualStepContext } from './manual-steps.ts';
import type { Validate } from './parameters/schema-error.ts';
import type { KeptFile } from './platform/provisioning.ts';
import type { Static, TObject, TSchema } from './schema.ts';
import type { Evidence } from './survey/evidence.ts';
import type { Json } from './value.ts';

export type { Change };

/** The desired state exists. */
export interface Same<S, R> {
  readonly kind: 'same';
  readonly state: S;
  readonly result: R;
}

/** The desired state does not exist; `changes` is what `apply` would do, never empty. */
export interface Differs<S> {
  readonly kind: 'differs';
  readonly state: S;
  readonly changes: readonly Change[];
  /**
   * The part of the result that is known in advance (a new member has not started); the rest is unknown in check mode.
   */
  readonly foreseen?: { readonly [key: string]: Json };
}

/** The current state cannot be determined. Nothing is changed; the task fails with `unknown-state`. */
export interface NotSeen {
  readonly kind: 'unknown';
  readonly why: string;
}

export type Observation<S, R> = Same<S, R> | Differs<S> | NotSeen;

/** A module's own finding about its parameters; `at` is the path of the parameter. */
export interface ModuleFinding {
  readonly at: readonly (string | number)[];
  readonly severity: 'error' | 'warning';
  readonly message: string;
  readonly hint?: string;
}

interface ModuleBase<P extends TObject, R extends TSchema> {
  /** The module's name as written in playbooks, such as `etcdctl_member`. */
  readonly name: string;
  /** A one-sentence description, shown in lists of modules. */
  readonly summary: string;
  /** Markdown for the reference: what the module relies on, what it refuses, where its rules come from. */
  readonly description: string;
  /**
   * The schema of the module's parameters. Their TypeScript type, validator, JSON Schema, reference page and lint
   * checks all derive from it.
   */
  readonly params: P;
  /** The registered result, without `changed`, `failed`, `skipped` and `message`, which every result has. */
  readonly returns: R;
  readonly examples: readonly { readonly title: string; readonly yaml: string }[];
  /** Derives the yes-or-no answer from the result of a module that checks something. */
  readonly answer?: (result: Static<R>) => boolean;
  /**
   * Lists the files that a change has left on disk, for the run's summary. `on` is the host on which the module ran.
   */
  readonly leaves?: (result: Static<R>, on: string) => readonly LeftFile[];
  /**
   * Returns the ID of the new cluster, for a step of a restore. The run's `--allow` applies only to the old cluster.
   */
  readonly restoredCluster?: (result: Static<R>) => string;
  /** The hosts whose members the run is going to remove. They may be stopped even if they would not start again. */
  readonly leavingHosts?: (result: Static<R>) => readonly string[];
  /** Returns a warning to show after a successful change, or undefined if there is none. */
  readonly warning?: (result: Static<R>, on: string) => string | undefined;
  /** Returns the parameter values that the task's own parameters mark as secret. */
  readonly secretsIn?: (params: Static<P>) => readonly Json[];
  /**
   * True if the result is complete even after a failure, as it is for a command that exits with an unexpected status.
   */
  readonly failureKeeps?: true;
  /** Ansible's free form (`command: uptime`): the parameter that a plain string sets. */
  readonly freeForm?: keyof Static<P> & string;
  /**
   * Checks the parameters without contacting a host. Parameters that contain expressions are not passed. If there are
   * any, findings about the task as a whole (with an empty `at`) are ignored, because an expression may supply what
   * seems to be missing.
   */
  readonly lint?: (params: Readonly<Record<string, Json>>) => readonly ModuleFinding[];
  /**
   * The local files that the parameters name, by parameter. Relative paths are searched beside the playbook or tasks
   * file: before the run if they are literal, and again right before each attempt. A parameter whose value is still
   * unknown is null.
   */
  readonly localFiles?: (params: Readonly<Record<string, Json>>) => Readonly<Record<string, string>>;
  /**
   * The parameter that names a template file, and the one that receives the rendered text. The file is read and checked
   * with the playbook; a playbook cannot set the second parameter.
   */
  readonly rendered?: { readonly from: keyof Static<P> & string; readonly into: keyof Static<P> & string };
  /**
   * The parameter validator of a custom module, compiled when the module was loaded. Built-in modules have precompiled
   * validators instead.
   */
  readonly checkParams?: Validate;
  /** Set if the module checks its parameters itself when it runs, and fails with messages that playbooks expect. */
  readonly checksItself?: true;
  /**
   * Set if later tasks can use the `ansible_facts` of the result, each also as `ansible_NAME`. With `as-named`, each is
   * also available as `NAME`, as with Ansible's modules.
   */
  readonly setsFacts?: true | 'as-named';
  /**
   * Returns true if `observe` does not wait with these parameters, and reads only how hosts are set up, which does not
   * change by itself. It then shares its reads with other such tasks of the dry run, and may start before its turn.
   */
  readonly checksSetup?: (params: Static<P>) => boolean;
  /** True if the module counts the time in which the run has seen the members healthy. The run then watches them. */
  readonly needsWatch?: true;
  /** Only for a custom module: the file that defines it, as shown in messages. */
  readonly file?: string;
  /** Only in lint, for a custom module whose code was not run: only its name is known. */
  readonly isUnread?: true;
}

/** A module that only reads state. It may wait for a condition. */
export interface ObserveModule<P extends TObject = TObject, R extends TSchema = TSchema> extends ModuleBase<P, R> {
  readonly kind: 'observe';
  /**
   * True if all of the module's reads take `probe.assumed` into account, so that it can run in check mode after changes
   * that were only assumed. Otherwise check mode skips the module, and its result is unknown.
   */
  readonly foresees: boolean;
  /** For a module that `foresees`: returns true if these parameters ask for something that can only be measured. */
  measures?(params: Static<P>): boolean;
  /**
   * True if the module never waits and its result is small, so that it can run speculatively before its task is
   * reached.
   */
  readonly isInstant?: true;
  /**
   * True if the module waits until an added member has started, so that check mode can treat the member as started
   * afterwards.
   */
  readonly awaitsStart?: true;
  /**
   * Set for a module that reads a cluster's members. With `judged`, it fails if they are not in the expected state.
   * With `told`, it only reports their state.
   */
  readonly members?: 'judged' | 'told';
  /**
   * True if the result's `revision` is that of etcd's data on the host. A resumed run compares this revision before a
   * restore.
   */
  readonly readsData?: true;
  observe(probe: Probe, params: Static<P>): Promise<Static<R>>;
  /**
   * Returns the commands with which a person can do this check by hand. It has no side effects. Parameters that are
   * unknown before the run are left out.
   */
  byHand?(params: Static<P>, place: ManualStepContext): readonly ManualStep[];
}

/** Establishes a state: observe → guard → apply → observe until the state is reached. */
export interface ConvergeModule<P extends TObject = TObject, R extends TSchema = TSchema, S = unknown>
  extends ModuleBase<P, R> {
  readonly kind: 'converge';
  /** True if the module can change the membership or stop a member. The run then shows its planned changes first. */
  readonly guarded: boolean;
  /**
   * True if the managed state is local to the host's disk or services, so that the other head node does not share it.
   */
  readonly ofHost?: true;
  /**
   * Reads the current state and compares it with the desired one. In calls after `apply`, `applied` is the state from
   * before the change. It serves changes that show only as a difference, such as a restart or a new timestamp: without
   * `applied` the change is still pending, and with it the change is done once the state differs.
   */
  observe(probe: Probe, params: Static<P>, applied?: S): Promise<Observation<S, Static<R>>>;
  risks(params: Static<P>, state: S): readonly Risk[];
  /**
   * Returns the files that the change keeps for later. The plan warns if the platform may delete them. `state` is absent
   * if it depends on changes that check mode has skipped.
   */
  keeps?(params: Static<P>, host: string, state?: S): readonly KeptFile[];
  /**
   * Returns the risks that lint can infer from the parameters alone, without side effects. A parameter that contains an
   * expression is passed as a string that is not one of its allowed values.
   */
  expectedRisks?(params: Readonly<Record<string, Json>>): readonly Risk[];
  /**
   * Makes the change. The return value is added to the result; the change itself is verified by a new `observe`. With
   * `changed: false` it is not reported as a change.
   */
  apply(host: Host, params: Static<P>, state: S): Promise<Partial<Static<R>> | { readonly changed: false } | undefined>;
  /** Returns the commands with which a person can make this change by hand. It has no side effects. */
  byHand?(params: Static<P>, place: ManualStepContext, state: S): readonly ManualStep[];
  /**
   * True if the journal must record the state before the change, which must then be JSON. A resume passes it to
   * `observe` as `applied`, so that an interrupted change is not made twice.
   */
  remembersState?(params: Static<P>): boolean;
  /** Returns how long the desired state may take to appear after `apply`. With 0, it must appear immediately. */
  settleMs(params: Static<P>): number;
}

/** Runs an action whose effect is not visible as a state. */
export interface ActModule<P extends TObject = TObject, R extends TSchema = TSchema> extends ModuleBase<P, R> {
  readonly kind: 'act';
  readonly guarded: boolean;
  /**
   * Returns whether the action can be repeated. With `never`, it is not retried, and a resume asks whether it was
   * completed.
   */
  repeat(params: Static<P>): 'safe' | 'never';
  /** Returns a result if the action was already done; then `apply` is not called. */
  done?(probe: Probe, params: Static<P>): Promise<Static<R> | undefined>;
  /**
   * In check mode, predicts the result of `apply`, including `changed`, without changing anything. Returns undefined if
   * it cannot be predicted. `isAsked` is true if the task itself has `check_mode: true`.
   */
  foresee?(probe: Probe, params: Static<P>, isAsked: boolean): Promise<Static<R> | undefined>;
  /** Returns the risks of the action. `host` is the task's host, or the host that the task is delegated to. */
  risks(params: Static<P>, host: string, files: LocalFiles): readonly Risk[];
  /** Returns the files that the action keeps for later. The plan warns if the platform may delete them. */
  keeps?(params: Static<P>, host: string, probe: Probe): readonly KeptFile[];
  /**
   * Returns, for lint, the commands that the action would run, as far as the parameters reveal them. Each is an
   * argument list. It has no side effects.
   */
  commands?(params: Static<P>): readonly (readonly string[])[];
  /**
   * Returns whether the action changes anything, judging by its parameters; the default is `yes`. With `no`, a task
   * with `check_mode: false` also runs in check mode. With `unknown`, the task needs `changed_when: false` as well.
   */
  changes?(params: Static<P>): 'no' | 'unknown' | 'yes';
  /** `changed: false` in the result means that nothing was changed after all. */
  apply(host: Host, params: Static<P>): Promise<Static<R>>;
  /**
   * True if `apply` changes the host with a single `host.run`: a resume can then take the outcome from the record of
   * that job.
   */
  readonly isOneJob?: true;
  /** Returns the commands with which a person can perform this action by hand. It has no side effects. */
  byHand?(params: Static<P>, place: ManualStepContext): readonly ManualStep[];
  proves?(result: Static<R>, nowMs: number): readonly Evidence[];
  /**
   * True for an Ansible module. Like a command, it is repeated if the playbook has `until` or `retries`. The `diff` in
   * its result is shown with `--diff` but not stored.
   */
  readonly isOfAnsible?: true;
}

/** An effect that the runner carries out itself, without a host. */
export type RunEffect =
  /** Adds a host to the inventory of the run, with its variables. */
  | {
      readonly kind: 'add-host';
      readonly name: string;
      readonly groups: readonly string[];
      readonly vars: Readonly<Record<string, Json>>;
    }
  /** Adds the task's host to a group, and adds that group to its parent groups. */
  | { readonly kind: 'join-group'; readonly group: string; readonly parents: readonly string[] }
  /** Sets the variables of a file, which was read with the playbook. */
  | { readonly kind: 'include-vars'; readonly file: string }
  | { readonly kind: 'set-facts'; readonly facts: Readonly<Record<string, Json>> }
  /**
   * Prints a message. `verbosity` is the number of `-v` flags needed to show it, and `next` is a command to suggest
   * after it. With `inPlan`, it is a warning above the planned changes instead.
   */
  | {
      readonly kind: 'show';
      readonly text: string;
      readonly inPlan?: true;
      readonly verbosity?: number;
      readonly next?: NextCommand | undefined;
    }
  /** Adds fields to the result. */
  | { readonly kind: 'result'; readonly fields: Readonly<Record<string, Json>> }
  | { readonly kind: 'wait'; readonly ms: number }
  /** Stops the run unless the user answers yes, or has given `--yes`. */
  | { readonly kind: 'confirm'; readonly question: string }
  /** Fetches the result of a background task that was started with `poll: 0`, or discards it if `forget` is true. */
  | { readonly kind: 'job'; readonly id: string; readonly forget: boolean }
  /**
   * Prompts at the terminal, once for all hosts; the answer becomes `user_input` of the result. `unattended` is the
   * answer of a run that asks nothing.
   */
  | { readonly kind: 'ask'; readonly text: string; readonly unattended?: string }
  | {
      readonly kind: 'check';
      readonly that: boolean;
      readonly message: string;
      readonly hint?: string;
      /** This field has the same meaning as `againWith` in `Failure`. */
      readonly againWith?: string | undefined;
      /** A command to show after the message, and to suggest at the end of the run. */
      readonly next?: NextCommand | undefined;
      /** Fields to add to the result if the condition is false. */
      readonly fields?: Readonly<Record<string, Json>>;
    };

export interface ControlModule<P extends TObject = TObject, R extends TSchema = TSchema> extends ModuleBase<P, R> {
  readonly kind: 'control';
  /**
   * True if the module neither waits nor sets variables, so that later tasks may start reading their hosts before it
   * has run.
   */
  readonly isInstant?: true;
  /**
   * True if the parameter names are names of facts (`set_fact`): in check mode, a fact without a known value is then
   * unknown instead of undefined.
   */
  readonly namesFacts?: boolean;
  /**
   * True if the module adds hosts or groups to the inventory. Each later play then selects its hosts when it begins.
   */
  readonly addsHosts?: true;
  /** True if the module runs once for all hosts of a play, as if the task had `run_once`. */
  readonly oncePerPlay?: true;
  /**
   * Identifies the parameters of a module that loads variables: `from` names a file, `folder` a folder of files, and
   * `under` an optional variable to hold them all. The files are read and checked with the playbook.
   */
  readonly readsVars?: Readonly<Record<'from' | 'folder' | 'under', keyof Static<P> & string>>;
  control(params: Static<P>): readonly RunEffect[];
}

export type Module = ObserveModule | ConvergeModule | ActModule | ControlModule;

// The four constructors infer a module's types from its schemas and return the general type that the runner works with.
// The runner passes only parameters that the module's schema accepted, and states that its own `observe` returned.
export function observe<P extends TObject, R extends TSchema>(m: Omit<ObserveModule<P, R>, 'kind'>): ObserveModule {
  return { ...m, kind: 'observe' } as unknown as ObserveModule;
}
export function converge<P extends TObject, R extends TSchema, S>(
  m: Omit<ConvergeModule<P, R, S>, 'kind'>,
): ConvergeModule {
  return { ...m, kind: 'converge' } as unknown as ConvergeModule;
}
export function act<P extends TObject, R extends TSchema>(m: Omit<ActModule<P, R>, 'kind'>): ActModule {
  return { ...m, kind: 'act' } as unknown as ActModule;
}
export function control<P extends TObject, R extends TSchema>(m: Omit<ControlModule<P, R>, 'kind'>): ControlModule {
  return { ...m, kind: 'control' } as unknown as ControlModule;
}
