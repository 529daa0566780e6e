import { ValueLost } from '../../core/failure.ts';
import type { Scope } from '../../core/template.ts';
import { LostValue, type Value } from '../../core/value.ts';

/** Represents an undefined name, attribute or index. Using it fails, but testing for it does not. */
export class Missing {
  /** Creates the error lazily, when the value is used. */
  readonly failure: () => Error;
  /** True if the value renders as an empty string, like `{{ ',' if not loop.last }}` in Jinja. */
  readonly silent: boolean;
  /** The fallback if the value is used anyway. Without one, the use fails. */
  readonly instead: Value | undefined;
  constructor(
    failure: () => Error,
    { silent = false, instead }: { silent?: boolean; instead?: Value | undefined } = {},
  ) {
    this.failure = failure;
    this.silent = silent;
    this.instead = instead;
  }
}

/**
 * A list in which some items are undefined, such as the result of `map(attribute='rack')` if a node has no rack. It
 * exists only between the filters that can drop or replace such items. Using it as a value is a failure.
 */
export class ListWithGaps extends Missing {
  readonly slots: readonly Slot[];

  constructor(slots: readonly Slot[], firstGap: Missing) {
    super(firstGap.failure);
    this.slots = slots;
  }
}

/** Such a list after the filter `list`. As in ansible-core 2.20, `default` then replaces all of it. */
export class UndefinedList extends ListWithGaps {}

/** Makes a list of items that may be undefined. */
export function listOfSlots(slots: readonly Slot[]): Slot {
  const gap = slots.find(slot => slot instanceof Missing && slot.instead === undefined);
  return gap instanceof Missing ? new ListWithGaps(slots, gap) : slots.map(requireDefined);
}

/** Drops the undefined items from a list. Any other value is returned unchanged. */
export function withoutGaps(slot: Slot): Slot {
  return slot instanceof ListWithGaps ? slot.slots.filter((one): one is Value => !(one instanceof Missing)) : slot;
}

/** The raw result of an expression, which may be undefined. */
export type Slot = Value | Missing;

/** Returns the value, or throws if it is undefined or lost. */
export function requireDefined(slot: Slot): Value {
  if (slot instanceof LostValue) throw new ValueLost(slot);
  if (!(slot instanceof Missing)) return slot;
  if (slot.instead === undefined) throw slot.failure();
  return slot.instead;
}

/** Like `need`, but a silent undefined value becomes an empty string. */
export function requireDefinedInText(slot: Slot): Value {
  return slot instanceof Missing && slot.silent ? '' : requireDefined(slot);
}

/** A compiled expression: a tree of closures. Throws `Failure`. */
export type Evaluate = (scope: Scope) => Slot;

/**
 * Records which value a result was derived from and returns the result, so that values derived from a secret are masked
 * too.
 */
export function withOrigin<T extends Slot>(scope: Scope, from: Slot, result: T): T {
  if (scope.derived && !(from instanceof Missing) && !(result instanceof Missing)) scope.derived(from, result);
  return result;
}
