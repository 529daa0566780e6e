// A module is its schemas, its documentation and the functions of its kind. The optional abilities are in
// `modules/abilities.ts`.

import type { Form } from './ansible/forms.ts';
import type { Change } from './events/change.ts';
import type { Risk } from './guard.ts';
import type { Host, LocalFiles, Probe } from './host.ts';
import type * as can from './modules/abilities.ts';
import type { RunEffect } from './modules/run-effect.ts';
import type { Static, TObject, TSchema } from './schema.ts';
import type { Json } from './value.ts';

export type { ModuleFinding } from './modules/abilities.ts';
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
  /** The fields of the result as they are before the change. A task with `check_mode: true` returns these too. */
  readonly current?: { readonly [key: string]: Json } | undefined;
}

/** The current state cannot be determined. Nothing is changed; the task fails with `unknown-state`. */
export interface UnknownState {
  readonly kind: 'unknown';
  readonly why: string;
}

export type Observation<S, R> = Same<S, R> | Differs<S> | UnknownState;

interface ModuleMetadata<P extends TObject, R extends TSchema> {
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
  /** True if the module is only a step of a shipped playbook. It works in any playbook, but is not offered to authors. */
  readonly isInternal?: true;
}

interface ModuleBase<P extends TObject, R extends TSchema>
  extends ModuleMetadata<P, R>,
    can.ChecksParameters,
    can.HasSpecialParameters<P>,
    can.UsesLocalFiles<P>,
    can.IsCustom,
    can.ExplainsResult<R>,
    can.ReportsToUser<R>,
    can.ChecksSetup<P>,
    can.AwaitsOthers,
    can.InformsSafety<R> {}

/** A module that only reads state. It may wait for a condition. */
export interface ObserveModule<P extends TObject = TObject, R extends TSchema = TSchema>
  extends ModuleBase<P, R>,
    can.IsInstant,
    can.ReadsInDryRun<P>,
    can.DoneByHand<P>,
    can.ReadsMembers,
    can.ReadsData {
  readonly kind: 'observe';
  /**
   * True if all of the module's reads take `probe.assumed` into account, so that it can run in check mode after changes
   * that were only assumed. Otherwise check mode skips the module, and its result is unknown.
   */
  readonly foresees: boolean;
  observe(probe: Probe, params: Static<P>): Promise<Static<R>>;
}

/** Establishes a state: observe → guard → apply → observe until the state is reached. */
export interface ConvergeModule<P extends TObject = TObject, R extends TSchema = TSchema, S = unknown>
  extends ModuleBase<P, R>,
    can.ShowsRisksToLint,
    can.ChangeKeepsFiles<P, S>,
    can.IsStepOfPlan<P>,
    can.DeletesOlderFiles<P>,
    can.InterruptsServices<P, S>,
    can.ListsWrites<P, S>,
    can.AssumesState<P, S>,
    can.ChangedByHand<P, S>,
    can.ResumesChange<P> {
  readonly kind: 'converge';
  /** True if the module can change the membership or stop a member. The run then shows its planned changes first. */
  readonly guarded: boolean;
  /**
   * Reads the current state and compares it with the desired one. In calls after `apply`, `applied` is the state from
   * before the change. It serves changes that show only as a difference, such as a restart or a new timestamp: without
   * `applied` the change is still pending, and with it the change is done once the state differs.
   */
  observe(probe: Probe, params: Static<P>, applied?: S): Promise<Observation<S, Static<R>>>;
  risks(params: Static<P>, state: S): readonly Risk[];
  /**
   * Makes the change. The return value is added to the result; the change itself is verified by a new `observe`. With
   * `changed: false` it is not reported as a change.
   */
  apply(host: Host, params: Static<P>, state: S): Promise<Partial<Static<R>> | { readonly changed: false } | undefined>;
  /** Returns how long the desired state may take to appear after `apply`. With 0, it must appear immediately. */
  settleMs(params: Static<P>): number;
}

/** Runs an action whose effect is not visible as a state. */
export interface ActModule<P extends TObject = TObject, R extends TSchema = TSchema>
  extends ModuleBase<P, R>,
    can.ShowsCommandsToLint<P>,
    can.IsOfAnsible,
    can.PredictsAction<P, R>,
    can.ActionKeepsFiles<P>,
    can.DeletesOlderFiles<P>,
    can.DoneByHand<P>,
    can.GivesEvidence<R>,
    can.ResumesAction<P, R> {
  readonly kind: 'act';
  readonly guarded: boolean;
  /**
   * Returns whether the action can be repeated. With `never`, it is not retried, and a resume asks whether it was
   * completed.
   */
  repeat(params: Static<P>): 'safe' | 'never';
  /**
   * Returns the risks of the action. `host` is the task's host, or the host that the task is delegated to. `environment`
   * has the variables that the task sets for its commands, as far as they are known.
   */
  risks(
    params: Static<P>,
    host: string,
    files: LocalFiles,
    environment?: Readonly<Record<string, string>>,
  ): readonly Risk[];
  /** `changed: false` in the result means that nothing was changed after all. */
  apply(host: Host, params: Static<P>): Promise<Static<R>>;
}

/** Asks the runner for effects, and contacts no host. */
export interface ControlModule<P extends TObject = TObject, R extends TSchema = TSchema>
  extends ModuleBase<P, R>,
    can.LoadsVariables<P>,
    can.ShapesPlay,
    can.IsInstant {
  readonly kind: 'control';
  /** `form` has what the parameters have lost as JSON, such as exact numbers. */
  control(params: Static<P>, form?: Form): readonly RunEffect[];
}

export type Module = ObserveModule | ConvergeModule | ActModule | ControlModule;

// The four constructors infer a module's types from its schemas and return the general type that the runner works with.
// The runner passes only parameters that the module's schema accepted, and states that its own `observe` returned.
export function observe<P extends TObject, R extends TSchema>(m: Omit<ObserveModule<P, R>, 'kind'>): ObserveModule {
  return { ...m, kind: 'observe' } as unknown as ObserveModule;
}
/** Without `settleMs`, the desired state must appear immediately. */
export function converge<P extends TObject, R extends TSchema, S>(
  m: Omit<ConvergeModule<P, R, S>, 'kind' | 'settleMs'> & Partial<Pick<ConvergeModule<P, R, S>, 'settleMs'>>,
): ConvergeModule {
  return { settleMs: () => 0, ...m, kind: 'converge' } as unknown as ConvergeModule;
}
export function act<P extends TObject, R extends TSchema>(m: Omit<ActModule<P, R>, 'kind'>): ActModule {
  return { ...m, kind: 'act' } as unknown as ActModule;
}
export function control<P extends TObject, R extends TSchema>(m: Omit<ControlModule<P, R>, 'kind'>): ControlModule {
  return { ...m, kind: 'control' } as unknown as ControlModule;
}
