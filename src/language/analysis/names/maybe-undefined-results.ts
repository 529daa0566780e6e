import type { Module } from '../../../core/module.ts';
import type { Task } from '../../../core/plan.ts';
import type { Span } from '../../../core/source.ts';
import { isLiteralFalse } from '../../../core/template.ts';
import type { Conjunct, MaybeUndefined } from '../../types/types.ts';
import type { PathConditions } from './path-conditions.ts';

/** The reasons why a registered result may be incomplete when it is used. */
export interface Registered {
  /** The task is skipped if any of these conditions is false. */
  readonly conditions: readonly Conjunct[];
  /** True if the task runs only when one of its tags is requested. */
  readonly mayBeUntagged: boolean;
  /** True if the run may have continued after the task failed without returning its module's fields. */
  readonly mayFail: boolean;
  /** True if the task may not have been reached, because an earlier task in its block failed and the run continued. */
  readonly mayBeUnset: boolean;
  readonly at: Span;
  /** True for a fact, which, unlike a result, stays unset if its task is skipped. */
  readonly isFact?: true;
}

/** True if the run can continue after the task fails with a result that lacks the module's fields. */
export function mayFail(
  module: Module,
  { ignoreErrors, ignoreUnreachable, failedWhen }: Pick<Task, 'ignoreErrors' | 'ignoreUnreachable' | 'failedWhen'>,
): boolean {
  if (ignoreUnreachable && !isLiteralFalse(ignoreUnreachable)) return true;
  if (module.failureKeeps) return false;
  return (ignoreErrors !== undefined && !isLiteralFalse(ignoreErrors)) || (failedWhen ?? []).some(isLiteralFalse);
}

/** Tracks the registers and facts of a play that may be unset or incomplete. */
export class MaybeUndefinedResults {
  readonly #known: Map<string, Registered>;

  constructor(earlier: ReadonlyMap<string, Registered>) {
    this.#known = new Map(earlier);
  }

  get known(): ReadonlyMap<string, Registered> {
    return this.#known;
  }

  /** Records why a name may be incomplete. Without `registered`, marks it as certain. */
  set(name: string, registered?: Registered): void {
    if (registered) this.#known.set(name, registered);
    else this.#known.delete(name);
  }

  /** Returns the conditions that hold if the task that sets `name` ran. */
  conditionsOf(name: string): readonly Conjunct[] {
    return this.#known.get(name)?.conditions ?? [];
  }

  /** Marks the tasks of these registers as possibly failed or unreached. Returns an undo function. */
  doubt(registers: Iterable<string>, how: Pick<Registered, 'mayFail'> | Pick<Registered, 'mayBeUnset'>): () => void {
    const shaken = new Map<string, { readonly before: Registered; readonly after: Registered }>();
    for (const name of registers) {
      const before = this.#known.get(name);
      if (!before) continue;
      const after = { ...before, ...how };
      shaken.set(name, { before: shaken.get(name)?.before ?? before, after });
      this.#known.set(name, after);
    }
    return () => {
      for (const [name, { before, after }] of shaken)
        if (this.#known.get(name) === after) this.#known.set(name, before);
    };
  }

  /** Returns why a result or fact may be undefined under these conditions, if it may. */
  about(name: string, what: 'result' | 'fact', circumstances: PathConditions): MaybeUndefined | undefined {
    const registered = this.#known.get(name);
    if (!registered || (what === 'fact') !== (registered.isFact === true)) return undefined;
    const { conditions, mayBeUntagged, mayFail, mayBeUnset, at } = registered;
    if (mayBeUntagged && !circumstances.isTagged) return { because: 'untagged', at };
    const unless = circumstances.missing(conditions);
    if (unless.length > 0) return { because: 'skipped', at, unless };
    if (mayFail) return { because: 'failed', at };
    return mayBeUnset ? { because: 'unreached', at } : undefined;
  }

  /**
   * True if a result's task may have been skipped, and the use of the result has no conditions beyond that task's own.
   * Any other condition may imply that the task ran, and in playbooks written for Ansible it nearly always does.
   */
  isUnguarded(name: string, { because }: MaybeUndefined, circumstances: PathConditions): boolean {
    const ofTask = new Set(this.conditionsOf(name).map(({ identity }) => identity));
    const isLeftOut = because === 'skipped' || because === 'untagged';
    return isLeftOut && circumstances.conditions.every(({ identity }) => ofTask.has(identity));
  }
}

/**
 * Describes when a fact is set. Returns undefined if a condition tests the fact itself (`x is not defined`), since it
 * then exists either way.
 */
export function factSet(
  name: string,
  given: Pick<Registered, 'conditions' | 'mayBeUntagged' | 'at'>,
): Registered | undefined {
  const asksForItself = given.conditions.some(({ text }) => text.split(/\W+/).includes(name));
  return asksForItself ? undefined : { ...given, mayFail: false, mayBeUnset: false, isFact: true };
}
