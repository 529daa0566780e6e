import type { Hint } from '../../../core/diagnostic.ts';
import { certainCorrection, nearMiss } from '../../hints/did-you-mean.ts';
import type { CompareNode, CompareOperator, Node } from '../../syntax/expressions/syntax.ts';
import { alternatives, booleanType, describe, type Type } from '../../types/types.ts';
import { isReplaceable } from './properties.ts';
import { comparisonHint, comparisonIs } from './type-rules.ts';
import type { View, Walk } from './walk.ts';

/** Reports comparisons that fail, and those that always have the same outcome. */
export function compareType(walk: Walk, node: CompareNode, view: View): Type {
  const operands = [node.first, ...node.rest.map(({ operand }) => operand)];
  let left = walk.type(node.first, view);
  let { start } = node.first;
  for (const { operator, operand } of node.rest) {
    const right = walk.type(operand, view);
    const at = { start, end: operand.end };
    const is = comparisonIs(operator, left, right);
    const [a, b] = [describe(left), describe(right)];
    if (is === 'illegal') {
      const message = operator.endsWith('in')
        ? `\`${operator}\` cannot look for ${a} in ${b}`
        : `${a} and ${b} have no order`;
      walk.report.mismatch(at, message, comparisonHint(left, right));
    } else if (
      is === 'never' &&
      !isSwitch(left, right) &&
      !isChoice(left, operator, right, operand) &&
      !operands.some(one => isReplaceable(walk, one))
    ) {
      const isMinor = mayBeIntended(operands, left, right);
      const outcome = operator === '==' || operator === 'in' ? 'always false' : 'always true';
      walk.report.add('warning', 'type-mismatch', at, `this is ${outcome}: ${a} against ${b}`, neverHint(left, right), {
        isMinor,
      });
    }
    left = right;
    start = operand.start;
  }
  return booleanType;
}

/**
 * True if two fixed strings are likely compared on purpose, since `-e` or an edit can change the variable. Nearly
 * identical strings suggest a typo instead.
 */
function isSwitch(left: Type, right: Type): boolean {
  const isOneText = (type: Type): boolean => type.kind === 'string' && type.values?.length === 1;
  return isOneText(left) && isOneText(right) && neverHint(left, right) === undefined;
}

/**
 * True if a word is looked up in a variable with a list of words, as in `'stop' in steps`. Another caller may pass
 * another list. A nearly identical word in the list suggests a typo instead.
 */
function isChoice(word: Type, operator: CompareOperator, list: Type, written: Node): boolean {
  if (!operator.endsWith('in') || word.kind !== 'string' || list.kind !== 'list' || written.kind !== 'name')
    return false;
  const isUnlike = (item: Type): boolean =>
    item.kind === 'string' &&
    (word.values ?? []).every(value => certainCorrection(value, item.values ?? []) === undefined);
  return alternatives(list.items).every(isUnlike);
}

/**
 * True if a constant comparison may be intended. Users override variables, so only a type clash in a result or a
 * misspelled word is suspect.
 */
function mayBeIntended(operands: readonly Node[], left: Type, right: Type): boolean {
  if (left.kind === 'string' && right.kind === 'string') {
    const words = (left.values ?? []).filter(value => !/\d/.test(value));
    return words.every(word => certainCorrection(word, right.values ?? []) === undefined);
  }
  return operands.some(({ kind }) => kind === 'name') && left.kind !== 'map' && right.kind !== 'map';
}

function neverHint(left: Type, right: Type): Hint | undefined {
  if (left.kind === 'string' && right.kind === 'list' && right.items.kind === 'string')
    return neverHint(left, right.items);
  if (left.kind === 'string' && right.kind === 'string') {
    const [few, many] = (left.values?.length ?? 0) === 1 ? [left, right] : [right, left];
    const [word] = few.values ?? [];
    return word === undefined ? undefined : nearMiss(word, many.values ?? []);
  }
  if (left.kind === 'null' || right.kind === 'null') return undefined;
  return comparisonHint(left, right);
}
