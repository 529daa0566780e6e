import type { Outcome } from '../../core/diagnostic.ts';
import type { Source } from '../../core/source.ts';
import type { Machine, Scope, Template } from '../../core/template.ts';
import { ExactNumber, isList, isMap, keysOfMap, type Unknown, type Value, type ValueMap } from '../../core/value.ts';
import type { TemplateOptions } from '../syntax/expressions/statements/syntax.ts';
import { ListWithGaps, requireDefined, type Slot } from './missing.ts';
import { plainFloat, toBigInt } from './numbers.ts';
import { OperandError } from './operand-error.ts';
import { charactersOf, kindOf, pythonText, textOf, truthy } from './text.ts';

/** A call's arguments by parameter name, evaluated lazily. */
export interface BoundArguments {
  /** Returns an argument, or undefined if it was not given and has no default. */
  get(name: string): Slot | undefined;
  readonly rest: () => readonly Value[];
  readonly named: () => ReadonlyMap<string, Value>;
}

/**
 * Calls filters and tests by name, on behalf of filters that apply others, such as `map('upper')` and `select('match',
 * '^a')`.
 */
export interface Vocabulary {
  filter(
    name: string,
    input: Slot,
    positional: readonly Value[],
    named: ReadonlyMap<string, Value>,
    context: CallContext,
  ): Slot;
  test(
    name: string,
    input: Slot,
    positional: readonly Value[],
    named: ReadonlyMap<string, Value>,
    context: CallContext,
  ): boolean | Unknown;
  /** True if a filter or test of this name exists. */
  has(kind: 'filter' | 'test', name: string): boolean;
}

/** One call of a filter, test, function or method, with accessors that check the types of its input and arguments. */
export class Call {
  readonly name: string;
  readonly slot: Slot;
  readonly context: CallContext;
  readonly vocabulary: Vocabulary;
  readonly #args: BoundArguments;

  constructor(name: string, slot: Slot, args: BoundArguments, context: CallContext, vocabulary: Vocabulary) {
    this.name = name;
    this.slot = slot;
    this.context = context;
    this.vocabulary = vocabulary;
    this.#args = args;
  }

  get input(): Value {
    return plainFloat(this.exactInput);
  }

  /** The input with `8.0` kept distinct from `8`, for filters that print it. */
  get exactInput(): Value {
    return requireDefined(this.slot);
  }

  /** Returns the machine that runs quorate. Only specs that set `usesMachine` may call this. */
  machine(): Machine {
    const { machine } = this.context.scope;
    if (!machine) throw new OperandError(`\`${this.name}\` cannot look at this machine here`);
    return machine;
  }

  #refuse(value: Value, wanted: string, parameter?: string, hint?: string): never {
    const what = parameter === undefined ? `\`${this.name}\` wants` : `\`${parameter}\` of \`${this.name}\` must be`;
    throw new OperandError(`${what} ${wanted}, not ${kindOf(value)}`, hint);
  }

  /** Returns the input as a string. As in Python, any value can be converted. */
  text(): string {
    return pythonText(this.exactInput);
  }

  number(): number {
    const { input } = this;
    if (typeof input === 'boolean' || input instanceof ExactNumber) return Number(input);
    const hint = typeof input === 'string' ? 'make a number of it with `| int` or `| float`' : undefined;
    return typeof input === 'number' ? input : this.#refuse(input, 'a number', undefined, hint);
  }

  /** The input as Python iterates it: list items, map keys or characters. */
  items(): readonly Value[] {
    return itemsOf(this.input) ?? this.#refuse(this.input, 'a list');
  }

  /** Like `items`, but items can be undefined. Only specs that set `takesGaps` may call this. */
  slots(): readonly Slot[] {
    return this.slot instanceof ListWithGaps ? this.slot.slots : this.items();
  }

  map(): ValueMap {
    const { input } = this;
    return isMap(input) ? input : this.#refuse(input, 'a map');
  }

  argumentSlot(name: string): Slot {
    const slot = this.#args.get(name);
    if (slot === undefined) throw new OperandError(`\`${this.name}\` needs \`${name}\``);
    return slot;
  }

  /** Returns the value of an optional argument, or undefined if it was omitted. */
  given(name: string): Value | undefined {
    const slot = this.#args.get(name);
    return slot === undefined ? undefined : requireDefined(slot);
  }

  argument(name: string): Value {
    return requireDefined(this.argumentSlot(name));
  }

  textArgument(name: string): string {
    const value = this.argument(name);
    if (typeof value === 'number' || typeof value === 'boolean' || value instanceof ExactNumber) return textOf(value);
    return typeof value === 'string' ? value : this.#refuse(value, 'a string', name);
  }

  optionalText(name: string): string | undefined {
    return this.argument(name) === null ? undefined : this.textArgument(name);
  }

  numberArgument(name: string): number {
    const value = this.argument(name);
    if (typeof value === 'boolean' || value instanceof ExactNumber) return Number(value);
    return typeof value === 'number' ? value : this.#refuse(value, 'a number', name);
  }

  wholeArgument(name: string): number {
    const value = this.argument(name);
    return toBigInt(value) !== undefined
      ? this.numberArgument(name)
      : this.#refuse(value, 'a whole number', name, 'add `| int`');
  }

  optionalWhole(name: string): number | undefined {
    return this.argument(name) === null ? undefined : this.wholeArgument(name);
  }

  /** Whether an argument counts as true. */
  flag(name: string): boolean {
    return truthy(this.argument(name));
  }

  listArgument(name: string): readonly Value[] {
    const value = this.argument(name);
    return itemsOf(value) ?? this.#refuse(value, 'a list', name);
  }

  rest(): readonly Value[] {
    return this.#args.rest();
  }

  named(): ReadonlyMap<string, Value> {
    return this.#args.named();
  }
}

/** Returns the items to iterate over, or undefined if the value is not iterable. */
export function itemsOf(value: Value): readonly Value[] | undefined {
  if (isList(value)) return value;
  if (isMap(value)) return keysOfMap(value);
  return typeof value === 'string' ? charactersOf(value) : undefined;
}

/** Compiles the text of a template file. */
export type CompileTemplate = (source: Source, options: TemplateOptions) => Outcome<Template>;

/** The environment available to a call besides its input and arguments. */
export interface CallContext {
  readonly scope: Scope;
  /** The template compiler, for lookups that render a template. */
  readonly compile: CompileTemplate;
  /** The path of the file that contains the expression. */
  readonly from: string;
  /** The offset of the call in its source file. */
  readonly at: number;
}
