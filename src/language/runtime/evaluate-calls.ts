import type { Locate } from '../../core/source.ts';
import type { Scope } from '../../core/template.ts';
import { isList, isMap, isSealed, LostValue, Unknown, unknownIn, type Value } from '../../core/value.ts';
import {
  type Arguments,
  type CallNode,
  type FilterNode,
  importedMacro,
  type MethodNode,
  type Node,
  type Place,
  type TestNode,
} from '../syntax/expressions/syntax.ts';
import { alternatives, describe } from '../types/types.ts';
import { bind, boundValues } from './bind.ts';
import { type BoundArguments, Call, type CallContext, type CompileTemplate, itemsOf } from './call.ts';
import { privateCopy } from './methods/changes.ts';
import {
  type Evaluate,
  ListWithGaps,
  listOfSlots,
  Missing,
  requireDefined,
  withOrigin,
  withoutGaps,
} from './missing.ts';
import { OperandError } from './operand-error.ts';
import { not } from './operators.ts';
import { PlacedFailures } from './placed-failures.ts';
import { pluginFilter, pluginTest } from './plugins.ts';
import type { Callable, MethodSpec, ParameterSpec } from './signature.ts';
import { kindOf } from './text.ts';
import {
  applyFilter,
  applyTest,
  filterNamed,
  functionsByName,
  methodsByName,
  testNamed,
  vocabulary,
} from './vocabulary.ts';

/** The macros that a template defines, which can be called like functions. */
export interface OwnFunctions {
  get(name: string): Callable | undefined;
  /** Calls a macro. Throws `OperandError`, or a `Failure` raised in the macro's body. */
  call(name: string, scope: Scope, args: BoundArguments): Value;
}

const noArguments: BoundArguments = { get: () => undefined, rest: () => [], named: () => new Map() };

/** Compiles the calls of filters, tests, functions and methods. `value` compiles their inputs and arguments. */
export class CallEvaluator {
  readonly #value: (node: Node) => Evaluate;
  readonly #failures: PlacedFailures;
  readonly #locate: Locate;
  readonly #compile: CompileTemplate;
  readonly #own: OwnFunctions | undefined;

  constructor(value: (node: Node) => Evaluate, locate: Locate, compile: CompileTemplate, own?: OwnFunctions) {
    this.#value = value;
    this.#failures = new PlacedFailures(locate);
    this.#locate = locate;
    this.#compile = compile;
    this.#own = own;
  }

  #bound(parameters: readonly ParameterSpec[], name: string, args: Arguments): (scope: Scope) => BoundArguments {
    if (args.spread || args.spreadNamed) return this.#spread(parameters, name, args);
    if (args.positional.length === 0 && args.named.length === 0) {
      const defaults: BoundArguments = { ...noArguments, get: key => parameters.find(p => p.name === key)?.default };
      return () => defaults;
    }
    const named = args.named.map(argument => [argument.name.text, argument.value] as const);
    const binding = bind(name, parameters, { positional: args.positional, named });
    const byName = new Map([...binding.byName].map(([key, node]) => [key, this.#value(node)]));
    const rest = binding.rest.map(node => this.#value(node));
    const restNamed = [...binding.restNamed].map(([key, node]) => [key, this.#value(node)] as const);
    return scope => ({
      get: key => {
        const given = byName.get(key);
        return given ? given(scope) : parameters.find(p => p.name === key)?.default;
      },
      rest: () => rest.map(evaluate => requireDefined(evaluate(scope))),
      named: () => new Map(restNamed.map(([key, evaluate]) => [key, requireDefined(evaluate(scope))])),
    });
  }

  /** Binds spread arguments at evaluation time, when the list or map is known. */
  #spread(parameters: readonly ParameterSpec[], name: string, args: Arguments): (scope: Scope) => BoundArguments {
    const positional = args.positional.map(node => this.#value(node));
    const named = args.named.map(argument => [argument.name.text, this.#value(argument.value)] as const);
    const [list, map] = [args.spread, args.spreadNamed].map(node => (node ? this.#value(node) : () => null));
    return scope => {
      const items = itemsOf(requireDefined(list?.(scope) ?? null)) ?? [];
      const entries = Object.entries(requireDefined(map?.(scope) ?? null) ?? {});
      const given = named.map(([key, value]) => [key, requireDefined(value(scope))] as const);
      const values = positional.map(value => requireDefined(value(scope)));
      return boundValues(name, parameters, [...values, ...items], new Map([...given, ...entries]));
    };
  }

  /** Evaluates the input of a filter that copes with undefined items. */
  #valueWithGaps(node: Node): Evaluate {
    if (node.kind === 'filter') return this.filter(node, true);
    if (node.kind !== 'list') return this.#value(node);
    const items = node.items.map(item => this.#value(item));
    return scope => listOfSlots(items.map(item => item(scope)));
  }

  filter(node: FilterNode, keepsGaps = false): Evaluate {
    const spec = filterNamed(node.name.text) ?? pluginFilter(node.name.text);
    const of = spec.takesGaps ? this.#valueWithGaps(node.of) : this.#value(node.of);
    const args = this.#bound(spec.parameters, node.name.text, node.args);
    const place = { start: node.name.start, end: node.end };
    return scope => {
      const slot = of(scope);
      const result = this.#failures.at(place, () => applyFilter(spec, slot, args(scope), this.#context(scope, place)));
      withOrigin(scope, withoutGaps(slot), withoutGaps(result));
      if (!(result instanceof ListWithGaps)) return this.#failures.withPlace(place, result);
      return keepsGaps ? result : this.#failures.at(place, () => requireDefined(result));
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

  test(node: TestNode): Evaluate {
    const spec = testNamed(node.name.text) ?? pluginTest(node.name.text);
    const of = this.#value(node.of);
    const args = this.#bound(spec.parameters, node.name.text, node.args);
    const place = { start: node.name.start, end: node.end };
    const asksForBeing = spec.name === 'defined' || spec.name === 'undefined';
    // An unknown value still counts as defined, but whether its own attributes are defined is unknown.
    const holder = node.of.kind === 'attribute' || node.of.kind === 'index' ? this.#value(node.of.of) : undefined;
    return scope => {
      const slot = of(scope);
      if (asksForBeing && slot instanceof Unknown) {
        if (holder && slot instanceof LostValue) return slot;
        const held = holder?.(scope);
        return held instanceof Unknown ? held : (spec.name === 'defined') !== node.negated;
      }
      const result = this.#failures.at(place, () => applyTest(spec, slot, args(scope), this.#context(scope, place)));
      return node.negated ? not(result) : result;
    };
  }

  call(node: CallNode): Evaluate {
    const { text } = node.name;
    const own = this.#own;
    const callable = own?.get(text);
    if (own && callable) {
      const args = this.#bound(callable.parameters, text, node.args);
      return scope => this.#failures.at(node, () => own.call(text, scope, args(scope)));
    }
    const spec = functionsByName.get(node.name.text);
    if (!spec) return this.#failures.unknownWord('function', node.name);
    const args = this.#bound(spec.parameters, spec.name, node.args);
    return scope => {
      const result = this.#failures.at(node, () => {
        const bound = args(scope);
        const values = spec.parameters.filter(p => !p.takes).map(p => requireDefined(bound.get(p.name) ?? null));
        const isOutOfReach = spec.usesMachine && !scope.machine;
        const unknown = isOutOfReach ? new Unknown('the run') : values.find(value => value instanceof Unknown);
        return unknown ?? spec.apply(new Call(spec.name, null, bound, this.#context(scope, node), vocabulary));
      });
      return this.#failures.withPlace(node, result);
    };
  }

  method(node: MethodNode): Evaluate {
    const imported = importedMacro(node, name => this.#own?.get(name) !== undefined);
    if (imported) return this.call(imported);
    const spec = methodsByName.get(node.name.text);
    if (!spec) return this.#failures.unknownWord('method', node.name);
    const of = this.#value(node.of);
    const args = this.#bound(spec.parameters, spec.name, node.args);
    const place = { start: node.name.start, end: node.end };
    return scope => {
      const slot = of(scope);
      if (slot instanceof Missing || slot instanceof Unknown) return slot;
      return this.#failures.at(place, () => {
        refuseOtherKind(spec, slot);
        const bound = args(scope);
        if (spec.changes) {
          // Mutate a copy, except in a template, which already owns its values (see `Frame`).
          const input = this.#own && !isSealed(slot) ? slot : privateCopy(slot);
          return spec.apply(new Call(spec.name, input, bound, this.#context(scope, place), vocabulary));
        }
        const values = spec.parameters.filter(p => !p.takes).map(p => requireDefined(bound.get(p.name) ?? null));
        return (
          unknownIn(values) ??
          withOrigin(scope, slot, spec.apply(new Call(spec.name, slot, bound, this.#context(scope, place), vocabulary)))
        );
      });
    };
  }
}

/** Throws if a method is called on the wrong type of value. Unlike filters, methods do not convert their input. */
function refuseOtherKind({ name, input }: MethodSpec, value: Value): void {
  const kinds: Readonly<Record<string, boolean>> = {
    string: typeof value === 'string',
    list: isList(value),
    map: isMap(value),
  };
  if (!alternatives(input).some(type => kinds[type.kind]))
    throw new OperandError(`\`${name}\` wants ${describe(input)}, not ${kindOf(value)}`);
}
