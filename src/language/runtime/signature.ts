import type { Unknown, Value } from '../../core/value.ts';
import { anyList, anyMap, itemsOf, listOf, nullType, type Type, union } from '../types/types.ts';
import type { Call } from './call.ts';
import type { Slot } from './missing.ts';

/** An argument of a filter, a test, a function or a method. */
export interface ParameterSpec {
  readonly name: string;
  readonly type: Type;
  /** The default value. Without one, the argument is required. */
  readonly default?: Value;
  /** True if the argument may be omitted despite having no default. The implementation handles its absence. */
  readonly optional?: true;
  /** True if the argument can only be passed by name. */
  readonly byNameOnly?: true;
  /**
   * Marks a variadic parameter. `rest` collects the remaining positional arguments, as in `zip(a, b)`. `rest-named`
   * also collects named ones, as `map` needs.
   */
  readonly takes?: 'rest' | 'rest-named';
}

/** A runnable example: `expression` gives `value`. The reference shows it and a test runs it. */
export interface Example {
  readonly expression: string;
  readonly value: Value;
}

export interface Documented {
  /** The name used in expressions. Alternative names are listed in `aliases`. */
  readonly name: string;
  readonly aliases?: readonly string[];
  /** A one-sentence description. */
  readonly summary: string;
  readonly examples: readonly Example[];
  readonly parameters: readonly ParameterSpec[];
}

/** The types of a call's arguments, defaults included. */
export type ArgumentTypes = (name: string) => Type;

/** How a filter or test handles undefined and unknown values. By default, both propagate. */
interface Tolerance {
  /** True if the filter or test accepts an undefined input. */
  readonly takesUndefined?: boolean;
  /** True if the input may be a list with undefined items, which the implementation reads with `Call.slots`. */
  readonly takesGaps?: boolean;
  /** True if arguments are evaluated lazily, so unused ones may be undefined or unknown. */
  readonly lazy?: boolean;
  /**
   * True if the input and arguments may contain unknown values. An input that is entirely unknown never reaches the
   * implementation.
   */
  readonly takesUnknownParts?: boolean;
  /** True if the call reads from the local machine. Without access to it, the result is unknown. */
  readonly usesMachine?: (call: Call) => boolean;
}

export interface FilterSpec extends Documented, Tolerance {
  readonly input: Type;
  readonly returns: (input: Type, argument: ArgumentTypes) => Type;
  /** Applies the filter. Throws `Fault` for invalid values. */
  apply(call: Call): Slot;
}

export interface TestSpec extends Documented, Tolerance {
  readonly input: Type;
  /** Evaluates the test. Throws `Fault` for invalid values. */
  holds(call: Call): boolean | Unknown;
}

/** The signature of a function, for static checks. */
export type Callable = Pick<FunctionSpec, 'parameters' | 'returns'> & {
  /** True for a macro that may use Jinja's `varargs` or `kwargs`, which quorate does not have. */
  readonly mayTakeMore?: boolean;
};

/** A global function, such as `range(3)`. */
export interface FunctionSpec extends Documented {
  /** True if the function reads from the local machine. Without access to it, the result is unknown. */
  readonly usesMachine?: boolean;
  readonly returns: (argument: ArgumentTypes) => Type;
  /** Calls the function. Throws `Fault` or `Failure`. */
  apply(call: Call): Slot;
}

/** The definition of a method on one type of value, such as `text.split(',')`. */
export interface MethodSpec extends Documented {
  /** True if the method mutates the value that it is called on. */
  readonly changes?: boolean;
  readonly input: Type;
  readonly returns: (input: Type, argument: ArgumentTypes) => Type;
  apply(call: Call): Value;
}

/** A parameter that is none unless it is given. */
export function orNone(name: string, ...types: readonly Type[]): ParameterSpec {
  return { name, type: union(...types, nullType), default: null };
}

/** A parameter that is given only by name, and has a default. */
export const option = (name: string, type: Type, usual: Value): ParameterSpec => ({
  name,
  type,
  default: usual,
  byNameOnly: true,
});

/** Strips the collection prefix from a name such as `ansible.builtin.combine`. */
export const plainName = (name: string): string => name.replace(/^\w+\.\w+\./, '');

/** The input of a filter that goes through items. */
export const iterable: Type = union(anyList, anyMap);

/** The result of a filter that keeps or reorders items. */
export const sameList = (input: Type): Type => listOf(itemsOf(input));
