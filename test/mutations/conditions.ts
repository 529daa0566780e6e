// Finds the conditions in a source file, and the ways to weaken each of them.
import { parseAst } from 'vitest/node';

export interface Condition {
  readonly start: number;
  readonly end: number;
  /** The source on one line, so that a new layout does not change it. */
  readonly text: string;
  /** The condition without each of its operands in turn, or a constant if it has only one. */
  readonly weakenings: readonly string[];
}

interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly [field: string]: unknown;
}

/** The methods of an array whose argument is a condition. */
const SEARCHES = /\.(filter|some|every|find|findLast)$/;

const isNode = (value: unknown): value is SyntaxNode =>
  typeof value === 'object' && value !== null && 'type' in value && 'start' in value;

const nodesIn = (value: unknown): readonly SyntaxNode[] => [value].flat().filter(isNode);

function* descendants(node: SyntaxNode): Generator<SyntaxNode> {
  yield node;
  for (const child of Object.values(node).flatMap(nodesIn)) yield* descendants(child);
}

/** Lists the tests of `if` and `?:`, and the predicates of searches in arrays. */
export function conditionsIn(source: string): readonly Condition[] {
  const textOf = ({ start, end }: SyntaxNode): string => source.slice(start, end).replace(/\s+/g, ' ');

  function conditionAt(node: SyntaxNode, constant: string): Condition {
    const { start, end, operator } = node;
    const operands = operator === '&&' || operator === '||' ? operandsOf(node, operator) : [];
    const texts = operands.map(one => (one.type === 'LogicalExpression' ? `(${textOf(one)})` : textOf(one)));
    const weakenings = texts.map((_, index) => texts.toSpliced(index, 1).join(` ${operator} `));
    return { start, end, text: textOf(node), weakenings: weakenings.length > 0 ? weakenings : [constant] };
  }

  function conditionsOf(node: SyntaxNode): readonly Condition[] {
    if (node.type === 'IfStatement' || node.type === 'ConditionalExpression')
      return nodesIn(node.test).map(test => conditionAt(test, 'false'));
    if (!nodesIn(node.callee).some(callee => SEARCHES.test(textOf(callee)))) return [];
    const predicates = nodesIn(node.arguments).filter(({ expression }) => expression === true);
    return predicates.flatMap(({ body }) => nodesIn(body)).map(body => conditionAt(body, 'true'));
  }

  const nodes = nodesIn(parseAst(source, { lang: 'ts' })).flatMap(program => [...descendants(program)]);
  return nodes.flatMap(conditionsOf);
}

function operandsOf(node: SyntaxNode, operator: string): readonly SyntaxNode[] {
  if (node.operator !== operator) return [node];
  return nodesIn([node.left, node.right]).flatMap(side => operandsOf(side, operator));
}
