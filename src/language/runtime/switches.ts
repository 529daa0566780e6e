// `-e wipe=false` and the answer to a prompt are strings, and every string but the empty one is true. So a condition
// refuses those that spell false, instead of doing the opposite of what was meant.

import { identityOf, type Node } from '../syntax/expressions/syntax.ts';

export const spellsFalse = (text: string): boolean => /^(?:false|f|no|n|off|0)$/i.test(text);

export const FALSE_STRING = {
  message: 'this condition is a string that spells false, no, off or 0, but it would count as true',
  hint: 'add `| bool`, or write `| length > 0` if you mean "is not empty"',
};

interface Operand {
  readonly node: Node;
  /** True if a string in this place becomes the value of the whole condition. */
  readonly isResult: boolean;
}

function operandsOf(node: Node, isResult: boolean): readonly Operand[] {
  switch (node.kind) {
    case 'not':
      return operandsOf(node.of, false);
    case 'logic':
      return [...operandsOf(node.left, isResult && node.operator === 'or'), ...operandsOf(node.right, isResult)];
    case 'ternary':
      return [node.value, node.otherwise ?? []].flat().flatMap(branch => operandsOf(branch, isResult));
    default:
      return [{ node, isResult }];
  }
}

export const isCommandOutput = (node: Node): boolean =>
  node.kind === 'attribute' && ['stdout', 'stderr'].includes(node.name.text);

const testsDefinition = (node: Node): boolean => node.kind === 'test' && /^(?:un)?defined$/.test(node.name.text);

/**
 * Returns the operands of a condition that are used as switches. As in Ansible, the result always is. Other operands are
 * not if they evidently ask whether a string is empty, as in `not result.stdout` or `answer and answer != 'no'`.
 */
export function switchesIn(condition: Node): ReadonlySet<Node> {
  const operands = operandsOf(condition, true);
  const isExamined = (node: Node): boolean =>
    operands.some(({ node: other }) => {
      const identity = identityOf(other);
      return !testsDefinition(other) && identity !== identityOf(node) && identity.includes(identityOf(node));
    });
  const switches = operands.filter(({ node, isResult }) => isResult || !(isCommandOutput(node) || isExamined(node)));
  return new Set(switches.map(({ node }) => node));
}
