import { Failure, Undefined, ValueLost } from '../../core/failure.ts';
import { type Locate, sourceText } from '../../core/source.ts';
import type { Scope } from '../../core/template.ts';
import { ExactNumber, type Key, mapFrom, Unknown, unknownIn, type Value } from '../../core/value.ts';
import { knownReplacement } from '../hints/foreign-names.ts';
import type {
  AttributeNode,
  CompareNode,
  IndexNode,
  LogicNode,
  MapNode,
  Node,
  Place,
  TernaryNode,
} from '../syntax/expressions/syntax.ts';
import { impliedValue, lookUp, slice, undefinedMessage, whyMissing } from './access.ts';
import type { CompileTemplate } from './call.ts';
import { CallEvaluator, type OwnFunctions } from './evaluate-calls.ts';
import { type Evaluate, Missing, requireDefined, withOrigin } from './missing.ts';
import { floatOf, integerOf, isNumber, keyOf } from './numbers.ts';
import { OperandError } from './operand-error.ts';
import { arithmetic, compare, not, truthOf } from './operators.ts';
import { PartlyDefined, slotOfFailure } from './partly-defined.ts';
import { PlacedFailures } from './placed-failures.ts';
import { FALSE_STRING, spellsFalse, switchesIn } from './switches.ts';
import { kindOf, pythonText, truthy } from './text.ts';

/** Compiles the syntax nodes of one expression or template into closures. */
export class Evaluator {
  readonly #locate: Locate;
  readonly #failures: PlacedFailures;
  readonly #calls: CallEvaluator;

  constructor(locate: Locate, compile: CompileTemplate, own?: OwnFunctions) {
    this.#locate = locate;
    this.#failures = new PlacedFailures(locate);
    this.#calls = new CallEvaluator(node => this.value(node), locate, compile, own);
  }

  /** Compiles a condition, which evaluates to true, false or Unknown. */
  condition(node: Node, switches: ReadonlySet<Node> = switchesIn(node)): Evaluate {
    const operand = (inner: Node) => this.condition(inner, switches);
    switch (node.kind) {
      case 'not': {
        const of = operand(node.of);
        return scope => not(truthOf(requireDefined(of(scope))));
      }
      case 'logic':
        return this.#logic(node, operand(node.left), operand(node.right));
      case 'ternary':
        return this.#ternary(node, operand);
      default: {
        const evaluate = this.value(node);
        return scope => {
          const value = requireDefined(evaluate(scope));
          if (typeof value === 'string' && spellsFalse(value) && switches.has(node))
            throw this.#failures.of(node, new OperandError(FALSE_STRING.message, FALSE_STRING.hint));
          return truthOf(value);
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
        return scope => {
          try {
            const value = scope.get(name);
            return value === undefined
              ? new Missing(() => undefinedName(name, this.#locate(node.start, node.end), scope))
              : value;
          } catch (error) {
            return slotOfFailure(error);
          }
        };
      }
      case 'list': {
        const items = node.items.map(item => this.value(item));
        return scope => items.map(item => requireDefined(item(scope)));
      }
      case 'map':
        return this.#map(node);
      case 'attribute':
        return this.#access(node, () => node.name.text, node.name);
      case 'index': {
        const index = this.value(node.index);
        return this.#access(node, scope => requireDefined(index(scope)), node.index);
      }
      case 'slice': {
        const of = this.value(node.of);
        const bounds = [node.from, node.to, node.step].map(bound => (bound ? this.value(bound) : () => null));
        return scope => {
          const values = [of, ...bounds].map(part => requireDefined(part(scope)));
          const [value = null, from = null, to = null, step = null] = values;
          const unknown = values.find(v => v instanceof Unknown);
          return (
            unknown ??
            withOrigin(
              scope,
              value,
              this.#failures.at(node, () => slice(value, from, to, step)),
            )
          );
        };
      }
      case 'call':
        return this.#calls.call(node);
      case 'method':
        return this.#calls.method(node);
      case 'filter':
        return this.#calls.filter(node);
      case 'test':
        return this.#calls.test(node);
      case 'sign': {
        const of = this.value(node.of);
        return scope => {
          const slot = requireDefined(of(scope));
          if (slot instanceof Unknown) return slot;
          if (slot instanceof ExactNumber) return arithmetic(node.operator, 0, slot);
          const value = typeof slot === 'boolean' ? Number(slot) : slot;
          if (typeof value === 'number') return node.operator === '-' && value !== 0 ? -value : value;
          throw this.#failures.of(node, new OperandError(`\`${node.operator}\` wants a number, not ${kindOf(value)}`));
        };
      }
      case 'not': {
        const of = this.value(node.of);
        return scope => not(truthOf(requireDefined(of(scope))));
      }
      case 'logic':
        return this.#logic(node, this.value(node.left), this.value(node.right));
      case 'arithmetic': {
        const left = this.value(node.left);
        const right = this.value(node.right);
        return scope => {
          const a = requireDefined(left(scope));
          const b = requireDefined(right(scope));
          if (a instanceof Unknown) return a;
          return b instanceof Unknown ? b : this.#failures.at(node, () => arithmetic(node.operator, a, b));
        };
      }
      case 'join': {
        const items = node.items.map(item => this.value(item));
        return scope => {
          const values = items.map(item => requireDefined(item(scope)));
          return unknownIn(values) ?? values.map(pythonText).join('');
        };
      }
      case 'compare':
        return this.#compare(node);
      case 'ternary':
        return this.#ternary(node, operand => this.value(operand));
    }
  }

  #map(node: MapNode): Evaluate {
    const entries = node.entries.map(([key, value]) => ({ node: key, key: this.value(key), value: this.value(value) }));
    return scope => {
      const made: [Key, Value][] = [];
      for (const entry of entries) {
        const key = requireDefined(entry.key(scope));
        if (key instanceof Unknown) return key;
        if (typeof key !== 'string' && !isNumber(key)) {
          throw this.#failures.of(entry.node, new OperandError(`a key must be a string, not ${kindOf(key)}`));
        }
        made.push([keyOf(key), requireDefined(entry.value(scope))]);
      }
      return mapFrom(made);
    };
  }

  #access(node: AttributeNode | IndexNode, evaluateKey: (scope: Scope) => Value, place: Place): Evaluate {
    const of = this.value(node.of);
    const written = () => sourceText(this.#locate(node.start, node.end));
    return scope => {
      const value = of(scope);
      if (value instanceof PartlyDefined) return value.part(evaluateKey(scope));
      if (value instanceof Missing) return value;
      const key = evaluateKey(scope);
      const found = lookUp(value, key);
      if (found !== undefined) return found;
      return new Missing(() => this.#failures.ofUndefined(place, whyMissing(value, key, written())), {
        instead: impliedValue(value, key),
      });
    };
  }

  /**
   * As in Python, `and` and `or` return an operand. If the left one is unknown, so is the result, unless the right one
   * decides it.
   */
  #logic(node: LogicNode, left: Evaluate, right: Evaluate): Evaluate {
    const settles = node.operator === 'or';
    return scope => {
      const value = requireDefined(left(scope));
      if (!(value instanceof Unknown)) return truthy(value) === settles ? value : requireDefined(right(scope));
      try {
        const other = requireDefined(right(scope));
        return other === settles ? other : value;
      } catch (error) {
        // The unknown left operand may be guarding against this failure.
        if (error instanceof Failure && !(error instanceof ValueLost)) return value;
        throw error;
      }
    };
  }

  #compare(node: CompareNode): Evaluate {
    const first = this.value(node.first);
    const rest = node.rest.map(({ operator, operand }) => ({ operator, evaluate: this.value(operand), operand }));
    return scope => {
      let left = requireDefined(first(scope));
      let unknown: Unknown | undefined;
      for (const { operator, evaluate } of rest) {
        const right = requireDefined(evaluate(scope));
        const result = this.#failures.at(node, () => compare(operator, left, right));
        if (result === false) return false;
        if (result instanceof Unknown) unknown ??= result;
        left = right;
      }
      return unknown ?? true;
    };
  }

  #ternary(node: TernaryNode, compile: (operand: Node) => Evaluate): Evaluate {
    const condition = compile(node.condition);
    const value = compile(node.value);
    const otherwise = node.otherwise && compile(node.otherwise);
    const fault = new OperandError('the condition is false and there is no `else`', 'add `else` and a value');
    const missing = new Missing(() => this.#failures.ofUndefined(node, fault), { silent: true });
    return scope => {
      const decided = requireDefined(condition(scope));
      if (decided instanceof Unknown) return decided;
      if (truthy(decided)) return value(scope);
      return otherwise ? otherwise(scope) : missing;
    };
  }
}

function literal({ value, decimal, digits }: Extract<Node, { kind: 'literal' }>): Evaluate {
  if (digits !== undefined) return () => integerOf(BigInt(digits));
  return typeof value === 'number' && decimal ? () => floatOf(value) : () => value;
}

function undefinedName(name: string, span: ReturnType<Locate>, scope: Scope): Failure {
  const hint = knownReplacement(name);
  const result = { msg: undefinedMessage(`'${name}' is undefined`) };
  const why = scope.isEvaluating?.(name) ? 'has no value, because it refers to itself' : 'is not defined';
  return new Undefined('undefined-name', `\`${name}\` ${why}`, { span, result, note: hint });
}
