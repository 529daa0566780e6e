import { Failure, Undefined } from '../../core/failure.ts';
import type { Locate } from '../../core/source.ts';
import type { Scope } from '../../core/template.ts';
import { ExactNumber, isList, isMap, mapFrom, Unknown, unknownIn, type Value } from '../../core/value.ts';
import { knownReplacement } from '../hints/foreign-names.ts';
import {
  type Arguments,
  type AttributeNode,
  type CallNode,
  type CompareNode,
  type FilterNode,
  type IndexNode,
  importedMacro,
  type LogicNode,
  type MapNode,
  type MethodNode,
  type Node,
  type TernaryNode,
  type TestNode,
  type Word,
} from '../syntax/expressions/syntax.ts';
import { alternatives, describe } from '../types/types.ts';
import { impliedValue, lookUp, slice, undefinedMessage, whyMissing } from './access.ts';
import { bind } from './bind.ts';
import { type BoundArguments, Call, itemsOf } from './call.ts';
import { Fault, NotFound } from './fault.ts';
import { privateCopy } from './methods/changes.ts';
import { ListWithGaps, listOfSlots, Missing, need, type Slot, withoutGaps } from './missing.ts';
import { floatOf, integerOf, keepsTypes } from './numbers.ts';
import { arithmetic, compare, not } from './operators.ts';
import { pluginFilter, pluginTest } from './plugins.ts';
import type { Callable, CallContext, CompileTemplate, MethodSpec, ParameterSpec } from './signature.ts';
import { kindOf, pythonText, truthy } from './text.ts';
import {
  applyFilter,
  applyTest,
  boundValues,
  filterNamed,
  functionsByName,
  methodsByName,
  testNamed,
  vocabulary,
} from './vocabulary.ts';

/** A compiled expression: a tree of closures. Throws `Failure`. */
export type Evaluate = (scope: Scope) => Slot;

interface Place {
  readonly start: number;
  readonly end: number;
}

/** The functions that a template brings along: its macros. */
export interface OwnFunctions {
  get(name: string): Callable | undefined;
  /** Throws `Fault`, or the `Failure` of something in it. */
  call(name: string, scope: Scope, args: BoundArguments): Value;
}

const noArguments: BoundArguments = { get: () => undefined, rest: () => [], named: () => new Map() };

/** One case for each kind of node, which is why this file is long. Makes closures of the nodes of one text. */
export class Evaluator {
  readonly #locate: Locate;
  readonly #compile: CompileTemplate;
  readonly #own: OwnFunctions | undefined;

  constructor(locate: Locate, compile: CompileTemplate, own?: OwnFunctions) {
    this.#locate = locate;
    this.#compile = compile;
    this.#own = own;
  }

  /** Gives true, false or Unknown. A text is true unless it is empty, as in Ansible; `check.ts` warns of it. */
  condition(node: Node): Evaluate {
    switch (node.kind) {
      case 'logic':
        return this.#logic(node, this.condition(node.left), this.condition(node.right));
      case 'ternary':
        return this.#ternary(
          node,
          this.condition(node.value),
          node.otherwise ? this.condition(node.otherwise) : undefined,
        );
      default: {
        const evaluate = this.value(node);
        return scope => {
          const value = need(evaluate(scope));
          return value instanceof Unknown ? value : truthy(value);
        };
      }
    }
  }

  value(node: Node): Evaluate {
    switch (node.kind) {
      case 'literal':
        return literal(node);
      case 'name': {
        const { name } = node;
        const missing = new Missing(() => undefinedName(name, this.#locate(node.start, node.end)));
        return scope => {
          try {
            const value = scope.get(name);
            return value === undefined ? missing : value;
          } catch (error) {
            // A variable whose own template uses what is undefined is undefined too, as in Ansible.
            if (error instanceof Undefined) return new Missing(() => error);
            throw error;
          }
        };
      }
      case 'list': {
        const items = node.items.map(item => this.value(item));
        return scope => items.map(item => need(item(scope)));
      }
      case 'map':
        return this.#map(node);
      case 'attribute':
        return this.#access(node, () => node.name.text, node.name);
      case 'index': {
        const index = this.value(node.index);
        return this.#access(node, scope => need(index(scope)), node.index);
      }
      case 'slice': {
        const of = this.value(node.of);
        const bounds = [node.from, node.to, node.step].map(bound => (bound ? this.value(bound) : () => null));
        return scope => {
          const values = [of, ...bounds].map(part => need(part(scope)));
          const [value = null, from = null, to = null, step = null] = values;
          const unknown = values.find(v => v instanceof Unknown);
          return (
            unknown ??
            told(
              scope,
              value,
              this.#at(node, () => slice(value, from, to, step)),
            )
          );
        };
      }
      case 'call':
        return this.#call(node);
      case 'method':
        return this.#method(node);
      case 'filter':
        return this.#filter(node);
      case 'test':
        return this.#test(node);
      case 'sign': {
        const of = this.value(node.of);
        return scope => {
          const slot = need(of(scope));
          if (slot instanceof Unknown) return slot;
          if (slot instanceof ExactNumber) return arithmetic(node.operator, 0, slot, scope);
          const value = typeof slot === 'boolean' ? Number(slot) : slot;
          if (typeof value === 'number') return node.operator === '-' && value !== 0 ? -value : value;
          throw this.#failure(node, new Fault(`\`${node.operator}\` wants a number, not ${kindOf(value)}`));
        };
      }
      case 'not': {
        const of = this.value(node.of);
        return scope => {
          const value = need(of(scope));
          return value instanceof Unknown ? value : !truthy(value);
        };
      }
      case 'logic':
        return this.#logic(node, this.value(node.left), this.value(node.right));
      case 'arithmetic': {
        const left = this.value(node.left);
        const right = this.value(node.right);
        return scope => {
          const a = need(left(scope));
          const b = need(right(scope));
          if (a instanceof Unknown) return a;
          return b instanceof Unknown ? b : this.#at(node, () => arithmetic(node.operator, a, b, scope));
        };
      }
      case 'join': {
        const items = node.items.map(item => this.value(item));
        return scope => {
          const values = items.map(item => need(item(scope)));
          return unknownIn(values) ?? values.map(pythonText).join('');
        };
      }
      case 'compare':
        return this.#compare(node);
      case 'ternary':
        return this.#ternary(node, this.value(node.value), node.otherwise ? this.value(node.otherwise) : undefined);
    }
  }

  /** Turns a fault into the failure that names the place; a failure that has one already stays. */
  #failure(place: Place, error: unknown): unknown {
    if (!(error instanceof Fault)) return error;
    return new Failure('evaluation-failed', error.message, this.#details(place, error));
  }

  /** The same of what is undefined. */
  #undefined(place: Place, error: unknown): Error {
    if (error instanceof Fault && !(error instanceof NotFound))
      return new Undefined('evaluation-failed', error.message, this.#details(place, error));
    const failure = this.#failure(place, error);
    return failure instanceof Error ? failure : new Error(String(failure));
  }

  #details({ start, end }: Place, { hint, msg }: Fault): ConstructorParameters<typeof Failure>[2] {
    return { span: this.#locate(start, end), ...(hint ? { hint } : {}), ...(msg ? { result: { msg } } : {}) };
  }

  #at<T>(place: Place, work: () => T): T {
    try {
      return work();
    } catch (error) {
      throw this.#failure(place, error);
    }
  }

  /** The check before the run reports it, except in a template that only the run reads. */
  #unknown(kind: string, { text, start, end }: Word): Evaluate {
    const span = this.#locate(start, end);
    return () => {
      throw new Failure('evaluation-failed', `there is no ${kind} \`${text}\``, { span });
    };
  }

  #map(node: MapNode): Evaluate {
    const entries = node.entries.map(([key, value]) => ({ node: key, key: this.value(key), value: this.value(value) }));
    return scope => {
      const made: [string | number, Value][] = [];
      for (const entry of entries) {
        const key = need(entry.key(scope));
        if (key instanceof Unknown) return key;
        if (typeof key !== 'string' && !Number.isInteger(key)) {
          throw this.#failure(entry.node, new Fault(`a key must be a string, not ${kindOf(key)}`));
        }
        made.push([typeof key === 'number' && keepsTypes(scope) ? key : String(key), need(entry.value(scope))]);
      }
      return mapFrom(made);
    };
  }

  #access(node: AttributeNode | IndexNode, keyOf: (scope: Scope) => Value, place: Place): Evaluate {
    const of = this.value(node.of);
    const written = () => {
      const { source, start, end } = this.#locate(node.start, node.end);
      return source.text.slice(start, end);
    };
    return scope => {
      const value = of(scope);
      if (value instanceof Missing) return value;
      const key = keyOf(scope);
      const found = lookUp(value, key);
      if (found !== undefined) return found;
      return new Missing(() => this.#undefined(place, whyMissing(value, key, written())), {
        instead: impliedValue(value, key),
      });
    };
  }

  #bound(parameters: readonly ParameterSpec[], name: string, args: Arguments): (scope: Scope) => BoundArguments {
    if (args.spread || args.spreadNamed) return this.#spread(parameters, name, args);
    if (args.positional.length === 0 && args.named.length === 0) {
      const defaults: BoundArguments = { ...noArguments, get: key => parameters.find(p => p.name === key)?.default };
      return () => defaults;
    }
    const named = args.named.map(argument => [argument.name.text, argument.value] as const);
    const binding = bind(name, parameters, { positional: args.positional, named });
    const byName = new Map([...binding.byName].map(([key, node]) => [key, this.value(node)]));
    const rest = binding.rest.map(node => this.value(node));
    const restNamed = [...binding.restNamed].map(([key, node]) => [key, this.value(node)] as const);
    return scope => ({
      get: key => {
        const given = byName.get(key);
        return given ? given(scope) : parameters.find(p => p.name === key)?.default;
      },
      rest: () => rest.map(evaluate => need(evaluate(scope))),
      named: () => new Map(restNamed.map(([key, evaluate]) => [key, need(evaluate(scope))])),
    });
  }

  /** Which argument is for which parameter is known only when the list or map is. */
  #spread(parameters: readonly ParameterSpec[], name: string, args: Arguments): (scope: Scope) => BoundArguments {
    const positional = args.positional.map(node => this.value(node));
    const named = args.named.map(argument => [argument.name.text, this.value(argument.value)] as const);
    const [list, map] = [args.spread, args.spreadNamed].map(node => (node ? this.value(node) : () => null));
    return scope => {
      const items = itemsOf(need(list?.(scope) ?? null)) ?? [];
      const entries = Object.entries(need(map?.(scope) ?? null) ?? {});
      const given = named.map(([key, value]) => [key, need(value(scope))] as const);
      const values = positional.map(value => need(value(scope)));
      return boundValues(name, parameters, [...values, ...items], new Map([...given, ...entries]));
    };
  }

  /** Evaluates the input of a filter that copes with undefined items. */
  #valueWithGaps(node: Node): Evaluate {
    if (node.kind === 'filter') return this.#filter(node, true);
    if (node.kind !== 'list') return this.value(node);
    const items = node.items.map(item => this.value(item));
    return scope => listOfSlots(items.map(item => item(scope)));
  }

  #filter(node: FilterNode, keepsGaps = false): Evaluate {
    const spec = filterNamed(node.name.text) ?? pluginFilter(node.name.text);
    const of = spec.takesGaps ? this.#valueWithGaps(node.of) : this.value(node.of);
    const args = this.#bound(spec.parameters, node.name.text, node.args);
    const place = { start: node.name.start, end: node.end };
    return scope => {
      const slot = of(scope);
      const result = this.#at(place, () => applyFilter(spec, slot, args(scope), this.#context(scope, place)));
      told(scope, withoutGaps(slot), withoutGaps(result));
      if (!(result instanceof ListWithGaps)) return this.#placed(place, result);
      return keepsGaps ? result : this.#at(place, () => need(result));
    };
  }

  #context(scope: Scope, place: Place): CallContext {
    const locate = this.#locate;
    return {
      scope,
      compile: this.#compile,
      get from() {
        return locate(place.start, place.end).source.name;
      },
      get at() {
        return locate(place.start, place.end).start;
      },
    };
  }

  /** What is undefined says where, once it is used. */
  #placed(place: Place, result: Slot): Slot {
    if (!(result instanceof Missing)) return result;
    return new Missing(() => this.#undefined(place, result.failure()));
  }

  #test(node: TestNode): Evaluate {
    const spec = testNamed(node.name.text) ?? pluginTest(node.name.text);
    const of = this.value(node.of);
    const args = this.#bound(spec.parameters, node.name.text, node.args);
    const place = { start: node.name.start, end: node.end };
    const asksForBeing = spec.name === 'defined' || spec.name === 'undefined';
    // What an unknown value holds is not known; that a name stands for it, or a known map has it, is.
    const holder = node.of.kind === 'attribute' || node.of.kind === 'index' ? this.value(node.of.of) : undefined;
    return scope => {
      const slot = of(scope);
      if (asksForBeing && slot instanceof Unknown) {
        const held = holder?.(scope);
        return held instanceof Unknown ? held : (spec.name === 'defined') !== node.negated;
      }
      const result = this.#at(place, () => applyTest(spec, slot, args(scope), this.#context(scope, place)));
      return node.negated ? not(result) : result;
    };
  }

  #call(node: CallNode): Evaluate {
    const { text } = node.name;
    const own = this.#own;
    const callable = own?.get(text);
    if (own && callable) {
      const args = this.#bound(callable.parameters, text, node.args);
      return scope => this.#at(node, () => own.call(text, scope, args(scope)));
    }
    const spec = functionsByName.get(node.name.text);
    if (!spec) return this.#unknown('function', node.name);
    const args = this.#bound(spec.parameters, spec.name, node.args);
    return scope => {
      const result = this.#at(node, () => {
        const bound = args(scope);
        const values = spec.parameters.filter(p => !p.takes).map(p => need(bound.get(p.name) ?? null));
        const isOutOfReach = spec.usesMachine && !scope.machine;
        const unknown = isOutOfReach ? new Unknown('the run') : values.find(value => value instanceof Unknown);
        return unknown ?? spec.apply(new Call(spec.name, null, bound, this.#context(scope, node), vocabulary));
      });
      return this.#placed(node, result);
    };
  }

  #method(node: MethodNode): Evaluate {
    const imported = importedMacro(node, name => this.#own?.get(name) !== undefined);
    if (imported) return this.#call(imported);
    const spec = methodsByName.get(node.name.text);
    if (!spec) return this.#unknown('method', node.name);
    const of = this.value(node.of);
    const args = this.#bound(spec.parameters, spec.name, node.args);
    const place = { start: node.name.start, end: node.end };
    return scope => {
      const slot = of(scope);
      if (slot instanceof Missing || slot instanceof Unknown) return slot;
      return this.#at(place, () => {
        refuseOtherKind(spec, slot);
        const bound = args(scope);
        if (spec.changes) {
          // Only the values of a template are its own; see `Frame`.
          const input = this.#own ? slot : privateCopy(slot);
          return spec.apply(new Call(spec.name, input, bound, this.#context(scope, place), vocabulary));
        }
        const values = spec.parameters.filter(p => !p.takes).map(p => need(bound.get(p.name) ?? null));
        return (
          unknownIn(values) ??
          told(scope, slot, spec.apply(new Call(spec.name, slot, bound, this.#context(scope, place), vocabulary)))
        );
      });
    };
  }

  /** Python's `and` and `or` give an operand. An unknown left one leaves the outcome open, unless the right one settles it. */
  #logic(node: LogicNode, left: Evaluate, right: Evaluate): Evaluate {
    const settles = node.operator === 'or';
    return scope => {
      const value = need(left(scope));
      if (!(value instanceof Unknown)) return truthy(value) === settles ? value : need(right(scope));
      try {
        const other = need(right(scope));
        return other === settles ? other : value;
      } catch (error) {
        // The right side may only make sense where the left one came out the other way.
        if (error instanceof Failure) return value;
        throw error;
      }
    };
  }

  #compare(node: CompareNode): Evaluate {
    const first = this.value(node.first);
    const rest = node.rest.map(({ operator, operand }) => ({ operator, evaluate: this.value(operand), operand }));
    return scope => {
      let left = need(first(scope));
      let unknown: Unknown | undefined;
      for (const { operator, evaluate } of rest) {
        const right = need(evaluate(scope));
        const result = this.#at(node, () => compare(operator, left, right));
        if (result === false) return false;
        if (result instanceof Unknown) unknown ??= result;
        left = right;
      }
      return unknown ?? true;
    };
  }

  #ternary(node: TernaryNode, value: Evaluate, otherwise: Evaluate | undefined): Evaluate {
    const condition = this.value(node.condition);
    const fault = new Fault('the condition is false and there is no `else`', 'add `else` and a value');
    const missing = new Missing(() => this.#undefined(node, fault), { silent: true });
    return scope => {
      const decided = need(condition(scope));
      if (decided instanceof Unknown) return decided;
      if (truthy(decided)) return value(scope);
      return otherwise ? otherwise(scope) : missing;
    };
  }
}

function literal({ value, decimal, digits, verbatim }: Extract<Node, { kind: 'literal' }>): Evaluate {
  if (verbatim !== undefined) return ({ machine }) => (machine?.semantics === 'ansible' ? verbatim : value);
  if (digits !== undefined) return () => integerOf(BigInt(digits));
  return typeof value === 'number' && decimal ? scope => floatOf(value, scope) : () => value;
}

/** Methods belong to one kind of value: unlike filters, they convert nothing. */
function refuseOtherKind({ name, input }: MethodSpec, value: Value): void {
  const kind = typeof value === 'string' ? 'string' : isList(value) ? 'list' : isMap(value) ? 'map' : undefined;
  if (!alternatives(input).some(type => type.kind === kind))
    throw new Fault(`\`${name}\` wants ${describe(input)}, not ${kindOf(value)}`);
}

function undefinedName(name: string, span: ReturnType<Locate>): Failure {
  const hint = knownReplacement(name);
  const result = { msg: undefinedMessage(`'${name}' is undefined`) };
  return new Undefined('undefined-name', `\`${name}\` is not defined`, { span, result, ...(hint ? { hint } : {}) });
}

/** The result, after the masking of secrets has recorded its sources. */
function told<T extends Slot>(scope: Scope, from: Slot, result: T): T {
  if (scope.derived && !(from instanceof Missing) && !(result instanceof Missing)) scope.derived(from, result);
  return result;
}
