import type { Scope } from '../../../core/template.ts';
import { isList, isMap, Unknown, unknownIn, type Value } from '../../../core/value.ts';
import {
  BODY,
  type Body,
  type ForStatement,
  type MacroParameter,
  type ParsedTemplate,
  type Statement,
} from '../../syntax/expressions/statements/syntax.ts';
import type { Node, Word } from '../../syntax/expressions/syntax.ts';
import { type BoundArguments, type CompileTemplate, itemsOf } from '../call.ts';
import { Evaluator } from '../evaluate.ts';
import type { OwnFunctions } from '../evaluate-calls.ts';
import { type Evaluate, Missing, requireDefined, requireDefinedInText } from '../missing.ts';
import { OperandError } from '../operand-error.ts';
import { PlacedFailures } from '../placed-failures.ts';
import type { Callable } from '../signature.ts';
import { joinOutput, kindOf, textOf, truthy } from '../text.ts';
import { Frame } from './frame.ts';
import { macroSignatures } from './macros.ts';

/**
 * Renders a statement, and returns its output as `joinOutput` defines it. Throws `Failure`, or `DependsOnUnknown` if the
 * output depends on an unknown value.
 */
export type Write = (frame: Frame) => Value;

/** A template that is included or imported. */
interface OtherTemplate {
  render(frame: Frame): Value;
  call(macro: string, frame: Frame, args: BoundArguments): Value;
  values(frame: Frame): ReadonlyMap<string, Value>;
}

/** Thrown if the output depends on an unknown value. */
export class DependsOnUnknown extends Error {
  readonly on: Unknown;
  constructor(on: Unknown) {
    super('unknown');
    this.on = on;
  }
}

function known(value: Value): Value {
  if (value instanceof Unknown) throw new DependsOnUnknown(value);
  return value;
}

/** Thrown by `break` and `continue`, carrying the iteration's output so far. */
class LoopExit extends Error {
  readonly ends: 'break' | 'continue';
  output: Value = null;
  constructor(ends: 'break' | 'continue') {
    super(ends);
    this.ends = ends;
  }
}

/** A placeholder position for plain text, whose position is not recorded. */
const BEGINNING = { start: 0, end: 0 };

/** Compiles each kind of template statement to a function that renders it. */
export class Writer implements OwnFunctions {
  readonly #failures: PlacedFailures;
  readonly #evaluator: Evaluator;
  readonly #callables: ReadonlyMap<string, Callable>;
  readonly #imported: ParsedTemplate['imported'];
  readonly #other: (template: ParsedTemplate) => OtherTemplate;
  readonly #macros = new Map<string, (frame: Frame, args: BoundArguments) => Value>();

  constructor(template: ParsedTemplate, other: (template: ParsedTemplate) => OtherTemplate, compile: CompileTemplate) {
    this.#failures = new PlacedFailures(template.locate);
    this.#callables = macroSignatures(template);
    this.#imported = template.imported;
    this.#other = other;
    this.#evaluator = new Evaluator(template.locate, compile, this);
    for (const [name, { parameters, body }] of template.macros) this.#macros.set(name, this.#macro(parameters, body));
  }

  get(name: string): Callable | undefined {
    return this.#callables.get(name);
  }

  call(name: string, scope: Scope, args: BoundArguments): Value {
    if (!(scope instanceof Frame)) throw new OperandError(`\`${name}\` cannot be called here`);
    const macro = this.#macros.get(name);
    // A macro sees the template's top-level variables, not its caller's.
    if (macro) return scope.budget.call(() => macro(this.#macroFrame(scope), args));
    const other = this.#imported.get(name);
    if (other) return scope.budget.call(() => this.#other(other.template).call(other.name, scope, args));
    const work = scope.functionNamed(name);
    if (!work)
      throw new OperandError(name === 'caller' ? 'no `call` called this macro' : `\`${name}\` cannot be called here`);
    return scope.budget.call(() => work(args));
  }

  #macroFrame(scope: Frame): Frame {
    const frame = scope.root.inner();
    const caller = scope.functionNamed('caller');
    if (caller) frame.define('caller', caller);
    return frame;
  }

  body(body: Body): Write {
    const writes = body.map(statement => this.#statement(statement));
    return frame => {
      let output: Value = null;
      try {
        for (const write of writes) output = joinOutput(output, write(frame));
      } catch (error) {
        if (error instanceof LoopExit) error.output = joinOutput(output, error.output);
        throw error;
      }
      return output;
    };
  }

  #statement(statement: Statement): Write {
    switch (statement.kind) {
      case 'text':
        return frame => this.#failures.at(BEGINNING, () => spent(frame, statement.text || null));
      case 'output': {
        const evaluate = this.#evaluator.value(statement.of);
        return frame => {
          const value = requireDefinedInText(evaluate(frame));
          const unknown = unknownIn(value);
          if (unknown) throw new DependsOnUnknown(unknown);
          return this.#failures.at(statement.of, () => spent(frame, value));
        };
      }
      case 'if': {
        const branches = statement.branches.map(branch => ({
          holds: this.#value(branch.condition),
          write: this.body(branch.body),
        }));
        const otherwise = this.body(statement.otherwise);
        return frame => (branches.find(({ holds }) => truthy(known(holds(frame))))?.write ?? otherwise)(frame);
      }
      case 'for':
        return this.#for(statement);
      case 'set': {
        const evaluate = this.#evaluator.value(statement.value);
        const [only, ...others] = statement.targets;
        return frame => {
          const slot = evaluate(frame);
          // As in Jinja, an undefined value can be assigned to a variable and tested later.
          if (slot instanceof Missing && only && others.length === 0)
            frame.set(only.text, slot.silent ? '' : slot.instead);
          else this.#assign(frame, statement.targets, requireDefined(slot), statement.value);
          return null;
        };
      }
      case 'set-member': {
        const value = this.#value(statement.value);
        const { text } = statement.of;
        return frame => {
          const before = frame.get(text);
          const held = before !== undefined && isMap(before) ? before : {};
          frame.change(text, Object.fromEntries([...Object.entries(held), [statement.member.text, value(frame)]]));
          return null;
        };
      }
      case 'set-block': {
        const filtered = this.#filtered(statement.filtered, statement.body);
        return frame => {
          frame.set(statement.target.text, filtered(frame));
          return null;
        };
      }
      case 'filter': {
        const filtered = this.#filtered(statement.filtered, statement.body);
        return frame => this.#failures.at(statement.filtered, () => spent(frame, known(filtered(frame))));
      }
      case 'with': {
        const bindings = statement.bindings.map(({ name, value }) => [name.text, this.#value(value)] as const);
        const write = this.body(statement.body);
        return frame => {
          const inner = frame.inner();
          for (const [name, value] of bindings) inner.set(name, value(frame));
          return write(inner);
        };
      }
      case 'do': {
        const value = this.#value(statement.value);
        return frame => {
          value(frame);
          return null;
        };
      }
      case 'break':
      case 'continue':
        return () => {
          throw new LoopExit(statement.kind);
        };
      case 'call': {
        const value = this.#value(statement.call);
        const write = this.#macro(statement.parameters, statement.body);
        return frame => {
          const inner = frame.inner();
          inner.define('caller', args => write(frame.inner(), args));
          return this.#failures.at(statement.call, () => spent(frame, known(value(inner))));
        };
      }
      case 'include': {
        const included = this.#other(statement.template);
        return frame => frame.budget.call(() => known(included.render(frame)));
      }
      case 'include-named': {
        const name = this.#value(statement.name);
        return frame =>
          this.#failures.at(statement.name, () => {
            const found = statement.load(textOf(known(name(frame))));
            return found ? frame.budget.call(() => known(this.#other(found).render(frame))) : null;
          });
      }
      case 'import': {
        const imported = this.#other(statement.template);
        return frame => {
          const values = imported.values(frame);
          if (statement.as !== undefined) frame.set(statement.as, Object.fromEntries(values));
          for (const [name, as] of statement.names) if (values.has(name)) frame.set(as, values.get(name));
          return null;
        };
      }
      case 'block': {
        const write = this.body(statement.body);
        return frame => (frame.blockNamed(statement.name) ?? write)(frame.inner());
      }
      case 'macro':
        return () => null;
    }
  }

  #value(node: Node): (frame: Frame) => Value {
    const evaluate: Evaluate = this.#evaluator.value(node);
    return frame => requireDefined(evaluate(frame));
  }

  /** Assigns the value to one target, or unpacks a list into several. */
  #assign(frame: Frame, targets: readonly Word[], value: Value, node: Node): void {
    const [only] = targets;
    if (targets.length === 1 && only) {
      frame.set(only.text, value);
      return;
    }
    const items = known(value);
    this.#failures.at(node, () => {
      if (isList(items) && items.length === targets.length) return;
      const what = isList(items) ? `a list of ${items.length}` : kindOf(items);
      throw new OperandError(`${targets.length} names are set by a list of as many, not by ${what}`);
    });
    if (isList(items)) for (const [i, target] of targets.entries()) frame.set(target.text, items[i] ?? null);
  }

  #filtered(filtered: Node, body: Body): (frame: Frame) => Value {
    const write = this.body(body);
    const value = this.#value(filtered);
    return frame => {
      const inner = frame.inner();
      inner.set(BODY, captured(write(frame.inner())));
      return value(inner);
    };
  }

  #for(statement: ForStatement): Write {
    const over = this.#value(statement.over);
    const filter = statement.filter ? this.#value(statement.filter) : undefined;
    const write = this.body(statement.body);
    const otherwise = this.body(statement.otherwise);
    const { targets } = statement;
    const goThrough = (frame: Frame, value: Value, depth: number): Value => {
      const all = this.#failures.at(statement.over, () => iterated(known(value)));
      const within = (item: Value): Frame => {
        this.#failures.at(statement.over, () => frame.budget.round());
        const inner = frame.inner();
        this.#assign(inner, targets, item, statement.over);
        return inner;
      };
      const items = filter ? all.filter(item => truthy(known(filter(within(item))))) : all;
      if (items.length === 0) return otherwise(frame.inner());
      let output: Value = null;
      for (const [i, item] of items.entries()) {
        const inner = within(item);
        inner.set('loop', loopOf(items, i, depth));
        if (statement.recursive)
          inner.define('loop', args => goThrough(frame, requireDefined(args.get('items') ?? null), depth + 1));
        const round = finished(() => write(inner));
        output = joinOutput(output, round.output);
        if (round.ends) break;
      }
      return output;
    };
    return frame => goThrough(frame, over(frame), 0);
  }

  /** Compiles a macro. Omitted parameters without a default are undefined in its body. */
  #macro(parameters: readonly MacroParameter[], body: Body): (frame: Frame, args: BoundArguments) => Value {
    const write = this.body(body);
    const defaults = parameters.map(p => (p.default ? this.#value(p.default) : undefined));
    return (frame, args) => {
      const others = args.rest();
      for (const [i, { name }] of parameters.entries()) {
        const given = args.get(name.text) ?? others[i];
        const value = given instanceof Missing ? given.instead : given;
        frame.set(name.text, given === undefined ? defaults[i]?.(frame) : value);
      }
      return captured(write(frame));
    };
  }
}

/** A macro or a block without output gives an empty string. Ansible's none would only let a filter write "None". */
const captured = (output: Value): Value => output ?? '';

function spent(frame: Frame, output: Value): Value {
  frame.budget.text(textOf(output).length);
  return output;
}

/** Runs one loop iteration. `ends` is true after a `break`. */
function finished(write: () => Value): { readonly output: Value; readonly ends: boolean } {
  try {
    return { output: write(), ends: false };
  } catch (error) {
    if (!(error instanceof LoopExit)) throw error;
    return { output: error.output, ends: error.ends === 'break' };
  }
}

/** Returns the items that a loop iterates over. Throws `OperandError` if the value is not iterable. */
function iterated(value: Value): readonly Value[] {
  const items = itemsOf(value);
  if (!items) throw new OperandError(`a loop goes through a list or a map, not ${kindOf(value)}`);
  return items;
}

function loopOf(items: readonly Value[], i: number, depth: number): Value {
  const { length } = items;
  const around = {
    ...(i > 0 ? { previtem: items[i - 1] ?? null } : {}),
    ...(i + 1 < length ? { nextitem: items[i + 1] ?? null } : {}),
  };
  return {
    index: i + 1,
    index0: i,
    revindex: length - i,
    revindex0: length - i - 1,
    first: i === 0,
    last: i === length - 1,
    length,
    depth: depth + 1,
    depth0: depth,
    ...around,
  };
}
