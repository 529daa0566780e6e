import type { Locate } from '../../../core/source.ts';
import { FALSE_STRING, isCommandOutput, spellsFalse, switchesIn } from '../../runtime/switches.ts';
import { identityOf, type MapNode, type Node } from '../../syntax/expressions/syntax.ts';
import {
  alternatives,
  anyList,
  anything,
  booleanType,
  describe,
  fits,
  integerType,
  listOf,
  numberType,
  type Property,
  stringType,
  stringValuesOf,
  type Type,
  typeOfValue,
  union,
} from '../../types/types.ts';
import { callType, filterType, methodType, testType } from './calls.ts';
import type { CheckedExpression, TypeScope } from './checked.ts';
import { compareType } from './compare.ts';
import { memberType, nameType } from './properties.ts';
import { Report } from './report.ts';
import { arithmeticType } from './type-rules.ts';
import { type Enclosing, narrowView, nothingEnclosing, strict, tolerant, type View, type Walk } from './walk.ts';

/** The warning for a string that is used as a condition, and that may be meant as a boolean. */
const stringCondition: readonly [string, string] = [
  'this condition is a string, which is true unless it is empty, and fails if it spells false',
  'write `| bool` for a word such as yes, `| length > 0` for "is not empty", or compare it with ==',
];

const isWord = (text: string): boolean => /^(?:true|false|yes|no|on|off|0|1)$/i.test(text);

/**
 * True if the condition is likely an emptiness check: it tests command output, or a variable whose only value is not a
 * boolean word.
 */
function asksIfEmpty(node: Node, kinds: readonly Type[]): boolean {
  if (isCommandOutput(node)) return true;
  return (
    node.kind === 'name' &&
    kinds.every(type => type.kind === 'string' && type.values?.length === 1 && !type.values.some(isWord))
  );
}

/**
 * True if nothing suggests that a string is a boolean word such as `no`. Using it as a condition is then taken as an
 * emptiness check.
 */
function isOpenString(node: Node, kinds: readonly Type[]): boolean {
  const hasWord = kinds.some(type => type.kind === 'string' && type.values?.some(isWord));
  return node.kind !== 'literal' && node.kind !== 'call' && !hasWord;
}

const isFalseString = (type: Type): boolean =>
  (type.kind === 'string' && type.isFalseWord) || stringValuesOf(type)?.every(spellsFalse) === true;

/** Returns `x` for `x | default(…)`. */
const defaultedName = (node: Node): string | undefined =>
  node.kind === 'filter' && /^d(?:efault)?$/.test(node.name.text) && node.of.kind === 'name' ? node.of.name : undefined;

const testsDefinitionOf = (test: Node, subject: Node): boolean =>
  test.kind === 'test' && test.name.text === 'defined' && identityOf(test.of) === identityOf(subject);

/**
 * Checks an expression in one pass: infers its type, lists the names and lookups that it uses, and reports definite
 * errors. The typing rules are in `type-rules.ts`.
 */
export function check(
  node: Node,
  types: TypeScope,
  locate: Locate,
  condition: boolean | 'in braces',
  enclosing: Enclosing = nothingEnclosing,
): CheckedExpression {
  const checker = new Checker(types, new Report(locate), enclosing);
  const outside = types.testedPaths ?? [];
  const defined = outside.length > 0 ? new Set([...enclosing.defined, ...outside]) : enclosing.defined;
  const view: View = { tolerant: false, defined };
  const switches = condition === true ? switchesIn(node) : new Set<Node>();
  const type = condition ? checker.condition(node, view, switches) : checker.type(node, view);
  const { diagnostics, uses, lookups } = checker.report;
  return { type, diagnostics, uses, lookups };
}

class Checker implements Walk {
  readonly types: TypeScope;
  readonly report: Report;
  readonly enclosing: Enclosing;

  constructor(types: TypeScope, report: Report, enclosing: Enclosing) {
    this.types = types;
    this.report = report;
    this.enclosing = enclosing;
  }

  /** Checks a condition. Each operand that decides the outcome is also checked as a condition. */
  condition(node: Node, view: View, switches: ReadonlySet<Node>): Type {
    const inside = strict(view);
    switch (node.kind) {
      case 'not':
        this.condition(node.of, inside, switches);
        break;
      case 'logic': {
        this.condition(node.left, inside, switches);
        const after = narrowView(inside, node.left, node.operator === 'and');
        // `x is not defined or not x` is a deliberate check for an empty value.
        const asksForEmpty = node.operator === 'or' && node.left.kind === 'test' && node.right.kind === 'not';
        // If `x` has a known value, `x is defined and x` is sure to reach it.
        const isReached = node.operator === 'and' && testsDefinitionOf(node.left, node.right);
        if (asksForEmpty) this.type(node.right, after);
        else this.condition(node.right, isReached ? { ...inside, defined: after.defined } : after, switches);
        break;
      }
      case 'ternary':
        this.type(node.condition, inside);
        this.condition(node.value, narrowView(inside, node.condition, true), switches);
        if (node.otherwise) this.condition(node.otherwise, narrowView(inside, node.condition, false), switches);
        break;
      default:
        this.#operand(node, inside, switches.has(node));
    }
    return booleanType;
  }

  #operand(node: Node, view: View, isSwitch: boolean): void {
    const type = this.type(node, view);
    const kinds = alternatives(type);
    const given = defaultedName(node);
    if (isSwitch && isFalseString((given && this.types.get(given)) || type)) {
      const doubt = view.isConditional ? 'unproven' : undefined;
      this.report.add('error', 'type-mismatch', node, FALSE_STRING.message, FALSE_STRING.hint, { doubt });
    } else if (kinds.length > 0 && kinds.every(({ kind }) => kind === 'string') && !asksIfEmpty(node, kinds)) {
      this.report.add('warning', 'type-mismatch', node, ...stringCondition, { isMinor: isOpenString(node, kinds) });
    }
  }

  type(node: Node, view: View): Type {
    return view.isConditional ? this.report.inBranch(() => this.#type(node, view)) : this.#type(node, view);
  }

  #type(node: Node, view: View): Type {
    const inside = strict(view);
    switch (node.kind) {
      case 'literal':
        if (typeof node.value === 'string') this.report.mayNameFact(node.value, node);
        return node.decimal ? numberType : typeOfValue(node.value);
      case 'name': {
        const type = nameType(this, node.name, node, view);
        // None and false are placeholders for "not set". If a condition has shown that the variable is set, its real
        // type is unknown.
        const isReplaced =
          (type.kind === 'null' || type.kind === 'boolean') &&
          view.defined.size > 0 &&
          view.defined.has(identityOf(node));
        return isReplaced ? anything : type;
      }
      case 'list':
        return listOf(union(...node.items.map(item => this.type(item, view.toleratesItems ? tolerant(view) : inside))));
      case 'map':
        return this.#map(node, inside);
      case 'attribute':
      case 'index':
        return memberType(this, node, view);
      case 'slice': {
        const of = this.type(node.of, inside);
        for (const bound of [node.from, node.to, node.step]) if (bound) this.type(bound, inside);
        if (!fits(of, union(anyList, stringType))) {
          this.report.mismatch(node, `only a list or a string has parts, not ${describe(of)}`);
        }
        return union(...alternatives(of).map(kind => (kind.kind === 'string' ? stringType : kind)));
      }
      case 'call':
        return callType(this, node, view);
      case 'method':
        return methodType(this, node, view);
      case 'filter':
        return filterType(this, node, view);
      case 'test':
        return testType(this, node, view);
      case 'sign': {
        const of = this.type(node.of, inside);
        this.report.expect(numberType, of, node, `\`${node.operator}\` wants`);
        return alternatives(of).every(({ kind }) => kind === 'integer') ? integerType : numberType;
      }
      case 'not':
        this.type(node.of, inside);
        return booleanType;
      case 'logic': {
        const left = this.type(node.left, inside);
        return union(left, this.type(node.right, narrowView(inside, node.left, node.operator === 'and')));
      }
      case 'arithmetic': {
        const left = this.type(node.left, inside);
        const right = this.type(node.right, inside);
        const result = arithmeticType(node.operator, left, right);
        if (result) return result;
        if (node.operator === '-' && [node.left, node.right].some(isKeysOfMap)) {
          const message = 'quorate cannot subtract the keys of a map as a set';
          this.report.add('error', 'type-mismatch', node, message, 'use `| difference(…)`', { doubt: 'unsupported' });
          return anything;
        }
        const isJoin = node.operator === '+' && (left.kind === 'string' || right.kind === 'string');
        const hint = isJoin ? 'join strings with ~, or convert a string to a number with `| int`' : undefined;
        this.report.mismatch(node, `\`${node.operator}\` cannot take ${describe(left)} and ${describe(right)}`, hint);
        return anything;
      }
      case 'join':
        for (const item of node.items) this.type(item, inside);
        return stringType;
      case 'compare':
        return compareType(this, node, inside);
      case 'ternary': {
        this.type(node.condition, inside);
        const value = this.type(node.value, narrowView(view, node.condition, true));
        return node.otherwise
          ? union(value, this.type(node.otherwise, narrowView(view, node.condition, false)))
          : value;
      }
    }
  }

  #map({ entries }: MapNode, view: View): Type {
    const properties = new Map<string, Property>();
    let isOpen = false;
    for (const [key, value] of entries) {
      const keyType = this.type(key, view);
      const type = this.type(value, view);
      if (!fits(keyType, union(stringType, numberType))) {
        this.report.mismatch(key, `a key must be a string, not ${describe(keyType)}`);
      }
      if (key.kind === 'literal') properties.set(String(key.value), { type, optional: false });
      else isOpen = true;
    }
    return { kind: 'map', properties, rest: isOpen ? anything : undefined };
  }
}

const isKeysOfMap = (node: Node): boolean => node.kind === 'method' && node.name.text === 'keys';
