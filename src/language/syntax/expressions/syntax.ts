import { memoizeByObject } from '../../../core/cache/memoize.ts';

/** A range of offsets in the text that holds an expression; `end` is exclusive. */
export interface Place {
  readonly start: number;
  readonly end: number;
}

/** An identifier in an expression with its position, such as the name of a filter, attribute or argument. */
export interface Word extends Place {
  readonly text: string;
}

export interface NamedArgument {
  readonly name: Word;
  readonly value: Node;
}

export interface Arguments {
  readonly positional: readonly Node[];
  readonly named: readonly NamedArgument[];
  /** A list that is spread into positional arguments, as in `combine(*maps)`. */
  readonly spread?: Node;
  /** A map that is spread into named arguments, as in `line(**options)`. */
  readonly spreadNamed?: Node;
}

export type ArithmeticOperator = '+' | '-' | '*' | '/' | '//' | '%' | '**';
export type CompareOperator = '==' | '!=' | '<' | '<=' | '>' | '>=' | 'in' | 'not in';

type LiteralNode = Place & {
  readonly kind: 'literal';
  readonly value: null | boolean | number | string;
  /** True if the number is written with a decimal point or an exponent, such as `2.0`. */
  readonly decimal: boolean;
  /** The digits of an integer that `value` cannot hold exactly. */
  readonly digits?: string;
};
type NameNode = Place & { readonly kind: 'name'; readonly name: string };
export type ListNode = Place & { readonly kind: 'list'; readonly items: readonly Node[] };
export type MapNode = Place & { readonly kind: 'map'; readonly entries: readonly (readonly [Node, Node])[] };
export type AttributeNode = Place & { readonly kind: 'attribute'; readonly of: Node; readonly name: Word };
export type IndexNode = Place & { readonly kind: 'index'; readonly of: Node; readonly index: Node };
type SliceNode = Place & {
  readonly kind: 'slice';
  readonly of: Node;
  readonly from: Node | undefined;
  readonly to: Node | undefined;
  readonly step: Node | undefined;
};
/** A function call, such as `range(3)`. */
export type CallNode = Place & { readonly kind: 'call'; readonly name: Word; readonly args: Arguments };
/** A method call, such as `text.split(',')`. */
export type MethodNode = Place & {
  readonly kind: 'method';
  readonly of: Node;
  readonly name: Word;
  readonly args: Arguments;
};
export type FilterNode = Place & {
  readonly kind: 'filter';
  readonly of: Node;
  readonly name: Word;
  readonly args: Arguments;
};
export type TestNode = Place & {
  readonly kind: 'test';
  readonly of: Node;
  readonly name: Word;
  readonly args: Arguments;
  readonly negated: boolean;
};
type SignNode = Place & { readonly kind: 'sign'; readonly operator: '-' | '+'; readonly of: Node };
type NotNode = Place & { readonly kind: 'not'; readonly of: Node };
export type LogicNode = Place & {
  readonly kind: 'logic';
  readonly operator: 'and' | 'or';
  readonly left: Node;
  readonly right: Node;
};
type ArithmeticNode = Place & {
  readonly kind: 'arithmetic';
  readonly operator: ArithmeticOperator;
  readonly left: Node;
  readonly right: Node;
};
/** A string concatenation, such as `a ~ b ~ c`. */
type JoinNode = Place & { readonly kind: 'join'; readonly items: readonly Node[] };
/** A comparison chain such as `1 < a <= 3`, in which each operand is compared with the previous one. */
export type CompareNode = Place & {
  readonly kind: 'compare';
  readonly first: Node;
  readonly rest: readonly { readonly operator: CompareOperator; readonly operand: Node }[];
};
export type TernaryNode = Place & {
  readonly kind: 'ternary';
  readonly condition: Node;
  readonly value: Node;
  /** The `else` branch. Without one, the result is undefined if the condition is false. */
  readonly otherwise: Node | undefined;
};

export type Node =
  | LiteralNode
  | NameNode
  | ListNode
  | MapNode
  | AttributeNode
  | IndexNode
  | SliceNode
  | CallNode
  | MethodNode
  | FilterNode
  | TestNode
  | SignNode
  | NotNode
  | LogicNode
  | ArithmeticNode
  | JoinNode
  | CompareNode
  | TernaryNode;

/** Normalizes `a`, `a.b`, `a['b']` or `a.0` to a dotted path, so that `is defined` tests can be matched with uses. */
export function pathOf(node: Node): string | undefined {
  switch (node.kind) {
    case 'name':
      return node.name;
    case 'attribute': {
      const base = pathOf(node.of);
      return base === undefined ? undefined : `${base}.${node.name.text}`;
    }
    case 'index': {
      const base = pathOf(node.of);
      if (base === undefined || node.index.kind !== 'literal' || node.index.value === null) return undefined;
      return `${base}.${String(node.index.value)}`;
    }
    default:
      return undefined;
  }
}

/** Returns the paths, with their prefixes, that must be defined if a condition evaluated to `outcome`. */
export function definedWhere(node: Node, outcome: boolean): readonly string[] {
  switch (node.kind) {
    case 'not':
      return definedWhere(node.of, !outcome);
    case 'logic':
      if ((node.operator === 'and') !== outcome) return [];
      return [...definedWhere(node.left, outcome), ...definedWhere(node.right, outcome)];
    case 'test': {
      if (node.name.text !== 'defined' && node.name.text !== 'undefined') return [];
      const defined = (node.name.text === 'defined') !== node.negated;
      return defined === outcome ? pathsTo(node.of) : [];
    }
    case 'filter': {
      // `site.ports | default([])` is true only if `site.ports` is defined.
      const isDefault = node.name.text === 'default' || node.name.text === 'd';
      return outcome && isDefault && isEmpty(node.args.positional[0]) ? pathsTo(node.of) : [];
    }
    case 'compare': {
      // `'port' in site` tests whether `site.port` is defined.
      const [only, more] = node.rest;
      const { first } = node;
      if (!only || more || first.kind !== 'literal' || typeof first.value !== 'string') return [];
      const isInside = only.operator === 'in' ? outcome : only.operator === 'not in' && !outcome;
      const paths = isInside ? pathsTo(only.operand) : [];
      return paths.length > 0 ? [...paths, `${paths.at(-1)}.${first.value}`] : [];
    }
    default:
      return [];
  }
}

function isEmpty(node: Node | undefined): boolean {
  if (node?.kind === 'list') return node.items.length === 0;
  if (node?.kind === 'map') return node.entries.length === 0;
  return node === undefined || (node.kind === 'literal' && !node.value);
}

/**
 * Returns the subconditions that must hold if a condition evaluated to `outcome`: each `and` operand, or the negation
 * of each `or` operand.
 */
export function partsWhere(node: Node, outcome: boolean): readonly Node[] {
  if (node.kind === 'not') return partsWhere(node.of, !outcome);
  if (node.kind === 'logic' && (node.operator === 'and') === outcome) {
    return [...partsWhere(node.left, outcome), ...partsWhere(node.right, outcome)];
  }
  return [outcome ? node : { kind: 'not', of: node, start: node.start, end: node.end }];
}

/** Returns a key that is equal for expressions that differ only in formatting. */
export const identityOf: (node: Node) => string = memoizeByObject(node =>
  JSON.stringify(node, (key, value: unknown) => (key === 'start' || key === 'end' ? undefined : value)),
);

function pathsTo(node: Node): readonly string[] {
  const path = pathOf(node);
  if (path === undefined) return [];
  return node.kind === 'attribute' || node.kind === 'index' ? [...pathsTo(node.of), path] : [path];
}

/** Converts a method call such as `m.line('a')` to a macro call if `m` is an imported template. */
export function importedMacro(
  { of, name, args, start, end }: MethodNode,
  isMacro: (name: string) => boolean,
): CallNode | undefined {
  const text = of.kind === 'name' ? `${of.name}.${name.text}` : undefined;
  return text !== undefined && isMacro(text) ? { kind: 'call', name: { ...name, text }, args, start, end } : undefined;
}
