import type { DerivationListener, Machine, Scope } from '../../../core/template.ts';
import type { Value } from '../../../core/value.ts';
import type { BoundArguments } from '../call.ts';
import { MAX_LENGTH } from '../limits.ts';
import { privateCopy } from '../methods/changes.ts';
import { OperandError } from '../operand-error.ts';

/** Limits on a template's total loop iterations and macro call depth. */
const mostRounds = 100_000;
const deepestCalls = 50;

/** The resource limits for one rendering of a template. Its methods throw `OperandError`. */
export class Budget {
  #rounds = 0;
  #characters = 0;
  #calls = 0;

  round(): void {
    this.#rounds += 1;
    if (this.#rounds > mostRounds)
      throw new OperandError(`the loops of the template have more than ${mostRounds} rounds`);
  }

  text(length: number): void {
    this.#characters += length;
    if (this.#characters > MAX_LENGTH)
      throw new OperandError(`the string becomes longer than ${MAX_LENGTH} characters`);
  }

  call<T>(work: () => T): T {
    this.#calls += 1;
    if (this.#calls > deepestCalls) throw new OperandError(`the macros call each other more than ${deepestCalls} deep`);
    try {
      return work();
    } finally {
      this.#calls -= 1;
    }
  }
}

export type FrameFunction = (args: BoundArguments) => Value;
export type WriteBlock = (frame: Frame) => Value;

/**
 * A variable scope in a template. As in Jinja, each loop iteration, macro call and block has its own, whose variables
 * end with it.
 */
export class Frame implements Scope {
  readonly budget: Budget;
  readonly root: Frame;
  readonly #outer: Scope;
  /** An entry with an undefined value shadows the outer variable. */
  readonly #values = new Map<string, Value | undefined>();
  readonly #functions = new Map<string, FrameFunction>();
  readonly #blocks = new Map<string, WriteBlock>();

  readonly #copies: boolean;

  private constructor(outer: Scope, root: Frame | undefined, copies: boolean) {
    this.#outer = outer;
    this.#copies = copies;
    this.root = root ?? this;
    this.budget = root?.budget ?? (outer instanceof Frame ? outer.budget : new Budget());
  }

  /**
   * Creates a root frame. Set `copies` if the template mutates values, so that it works on copies of the outer
   * variables.
   */
  static of(names: Scope, copies = false): Frame {
    return new Frame(names, undefined, copies);
  }

  inner(): Frame {
    return new Frame(this, this.root, false);
  }

  get derived(): DerivationListener | undefined {
    return this.#outer.derived;
  }

  names(): Iterable<string> {
    return this.#outer.names?.() ?? [];
  }

  get machine(): Machine | undefined {
    return this.#outer.machine;
  }

  get(name: string): Value | undefined {
    if (this.#values.has(name)) return this.#values.get(name);
    const value = this.#outer.get(name);
    if (!this.#copies || value === undefined) return value;
    const copy = privateCopy(value);
    this.#values.set(name, copy);
    return copy;
  }

  set(name: string, value: Value | undefined): void {
    this.#values.set(name, value);
  }

  /** Returns the variables that are set in this frame itself. */
  values(): ReadonlyMap<string, Value> {
    return new Map([...this.#values].flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const])));
  }

  /** Defines a local function, such as `caller()` in a macro or `loop(…)` in a recursive loop. */
  define(name: string, work: FrameFunction): void {
    this.#functions.set(name, work);
  }

  functionNamed(name: string): FrameFunction | undefined {
    return this.#functions.get(name) ?? (this.#outer instanceof Frame ? this.#outer.functionNamed(name) : undefined);
  }

  replaceBlock(name: string, write: WriteBlock): void {
    this.#blocks.set(name, write);
  }

  /** Finds a block's implementation. The most derived template wins. */
  blockNamed(name: string): WriteBlock | undefined {
    return (this.#outer instanceof Frame ? this.#outer.blockNamed(name) : undefined) ?? this.#blocks.get(name);
  }

  /** Updates a variable in the frame that defined it, so that a namespace outlives loop iterations. */
  change(name: string, value: Value): void {
    if (this.#values.has(name) || !(this.#outer instanceof Frame)) this.#values.set(name, value);
    else this.#outer.change(name, value);
  }
}
