import type { Hint } from '../../../core/diagnostic.ts';
import { suggest } from '../../hints/did-you-mean.ts';
import type { ArithmeticOperator, CompareOperator } from '../../syntax/expressions/syntax.ts';
import {
  alternatives,
  anything,
  fits,
  integerType,
  isOpen,
  itemsOf,
  listOf,
  nothing,
  numberType,
  stringType,
  type Type,
  union,
} from '../../types/types.ts';

/** True for types that support arithmetic. In Python, a boolean is 0 or 1. */
const isNumeric = (type: Type): boolean => ['integer', 'number', 'boolean'].includes(type.kind);

/**
 * Classifies the use of a value as another type. `converted` means that Ansible accepts it with a likely unintended
 * result, such as a list printed as a string.
 */
export function conversionOf(actual: Type, wanted: Type): 'fits' | 'converted' | 'fails' {
  if (fits(actual, wanted)) return 'fits';
  const pairs = alternatives(actual).flatMap(a => alternatives(wanted).map(w => convert(a, w)));
  return pairs.find(how => how === 'fits') ?? pairs.find(how => how === 'converted') ?? 'fails';
}

function convert(actual: Type, wanted: Type): 'fits' | 'converted' | 'fails' {
  if (fits(actual, wanted) || wanted.kind === 'boolean') return 'fits';
  switch (wanted.kind) {
    case 'string':
      if (wanted.values) return 'fails';
      return isNumeric(actual) ? 'fits' : 'converted';
    case 'integer':
    case 'number':
      return actual.kind === 'boolean' ? 'fits' : 'fails';
    case 'list':
      if (actual.kind === 'list') return conversionOf(actual.items, wanted.items);
      if (actual.kind === 'map') return 'fits';
      return actual.kind === 'string' ? 'converted' : 'fails';
    default:
      return 'fails';
  }
}

/** Applies a typing rule to every pair of union members. Returns undefined if no pair is valid. */
function pairwise(left: Type, right: Type, rule: (l: Type, r: Type) => Type | undefined): Type | undefined {
  if (isOpen(left) || isOpen(right)) return anything;
  const pairs = alternatives(left).flatMap(l => alternatives(right).map(r => rule(l, r)));
  const found = pairs.filter(type => type !== undefined);
  if (pairs.length === 0) return anything;
  return found.length > 0 ? union(...found) : undefined;
}

/** The type of `left operator right`, or undefined if the operands are incompatible. */
export function arithmeticType(operator: ArithmeticOperator, left: Type, right: Type): Type | undefined {
  return pairwise(left, right, (l, r) => {
    if (operator === '%' && l.kind === 'string') return stringType;
    if (isNumeric(l) && isNumeric(r)) {
      const whole = l.kind !== 'number' && r.kind !== 'number' && operator !== '/' && operator !== '**';
      return whole ? integerType : numberType;
    }
    if (operator === '+') {
      if (l.kind === 'string' && r.kind === 'string') return stringType;
      if (l.kind === 'list' && r.kind === 'list') return listOf(union(l.items, r.items));
    }
    if (operator === '*') {
      const [repeated, times] = isNumeric(l) ? [r, l] : [l, r];
      if (isNumeric(times) && repeated.kind === 'string') return stringType;
      if (isNumeric(times) && repeated.kind === 'list') return repeated;
    }
    return undefined;
  });
}

function ordered(l: Type, r: Type): boolean {
  return (isNumeric(l) && isNumeric(r)) || (l.kind === r.kind && ['string', 'list', 'boolean'].includes(l.kind));
}

/**
 * Classifies a comparison between two types. `never` means that it is legal but always has the same outcome, and
 * `illegal` means that it fails.
 */
export function comparisonIs(operator: CompareOperator, left: Type, right: Type): 'fine' | 'never' | 'illegal' {
  if (isOpen(left) || isOpen(right)) return 'fine';
  switch (operator) {
    case '==':
    case '!=':
      return fits(left, right) || fits(right, left) || areNumeric(left, right) ? 'fine' : 'never';
    case 'in':
    case 'not in': {
      const containers = alternatives(right).filter(t => ['list', 'map', 'string'].includes(t.kind));
      if (containers.length === 0) return alternatives(right).length === 0 ? 'fine' : 'illegal';
      if (containers.some(c => c.kind !== 'string' && canHold(c, left))) return 'fine';
      if (containers.some(c => c.kind === 'string')) return fits(left, stringType) ? 'fine' : 'illegal';
      return 'never';
    }
    default:
      return pairwise(left, right, (l, r) => (ordered(l, r) ? anything : undefined)) ? 'fine' : 'illegal';
  }
}

const areNumeric = (left: Type, right: Type): boolean =>
  alternatives(left).some(isNumeric) && alternatives(right).some(isNumeric);

function canHold(container: Type, item: Type): boolean {
  return alternatives(item).length === 0 || fits(item, itemsOf(container));
}

/** Returns the type of a property, or undefined if no alternative of the type has it. */
export function propertyType(type: Type, name: string): Type | undefined {
  if (isOpen(type)) return type;
  const found = alternatives(type).flatMap(t => {
    if (t.kind === 'map') {
      const property = t.properties.get(name)?.type ?? t.rest;
      return property ? [property] : [];
    }
    const isIndex = /^\d+$/.test(name);
    if (t.kind === 'list') return isIndex ? [itemsOf(t)] : [];
    return t.kind === 'string' && isIndex ? [stringType] : [];
  });
  if (found.length > 0) return union(...found);
  return alternatives(type).length === 0 ? nothing : undefined;
}

export function propertyNames(type: Type): readonly string[] {
  return alternatives(type).flatMap(t => (t.kind === 'map' ? [...t.properties.keys()] : []));
}

/** Suggests a nested path for a missing property, such as `stat.exists` for `exists` in the result of `stat`. */
export function suggestNestedPath(type: Type, name: string): Hint | undefined {
  const path = propertyNames(type).find(key => propertyNames(propertyType(type, key) ?? type).includes(name));
  return path === undefined ? undefined : suggest(`${path}.${name}`);
}

/** Suggests how to convert the actual type to the wanted one. */
export function conversionHint(actual: Type, wanted: Type): string | undefined {
  const has = (type: Type, kind: Type['kind']) => alternatives(type).some(t => t.kind === kind);
  const wantsText = has(wanted, 'string');
  const wantsNumber = has(wanted, 'integer') || has(wanted, 'number');
  if (has(actual, 'string') && wantsNumber && !wantsText) return 'make a number of it with `| int` or `| float`';
  if (has(actual, 'string') && has(wanted, 'list'))
    return "make a list of it with `| split(',')`, or write [ … ] around it";
  if (has(actual, 'list') && wantsText) return "convert it to a string with `| join(',')`, or take one item of it";
  if (has(actual, 'list') && wantsNumber) return 'count its items with `| length`';
  if (wantsText && (has(actual, 'integer') || has(actual, 'number'))) return 'convert it to a string with `| string`';
  return undefined;
}

/** Suggests how to make two types comparable, preferring conversion to numbers. */
export function comparisonHint(left: Type, right: Type): string | undefined {
  const [one, other] = left.kind === 'string' ? [left, right] : [right, left];
  return conversionHint(one, other) ?? conversionHint(other, one);
}
