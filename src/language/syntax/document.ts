import type { Locate, Source, Span } from '../../core/source.ts';

/**
 * A YAML value with its source location. Aliases and merges (`<<`) are resolved, so the same node can appear several
 * times in a tree.
 */
export type Node = ScalarNode | ListNode | MapNode;

export interface ScalarNode {
  readonly kind: 'scalar';
  readonly span: Span;
  readonly value: null | boolean | number | string;
  /** The original spelling of a boolean that is not written as `true` or `false`, such as `yes`. */
  readonly word?: string;
  /**
   * Marks a number that `value` cannot fully represent: a whole float, a leading-zero octal, or an integer beyond 2^53
   * (stored as digits).
   */
  readonly exact?: 'float' | 'octal' | 'integer';
  /** True if the value is tagged `!unsafe`, so braces in it are literal text. */
  readonly isUnsafe?: true | undefined;
  /** True if the value is tagged `!vault`, which means that it is encrypted with Ansible Vault. */
  readonly isVaulted?: true | undefined;
  /** Maps offsets in a string `value` to locations in the file. */
  readonly locate: Locate;
}

/** The maximum number of characters of a string that messages quote. */
const LONGEST_SHOWN = 100;

export interface ListNode {
  readonly kind: 'list';
  readonly span: Span;
  readonly items: readonly Node[];
}

export interface Entry {
  readonly key: string;
  readonly keySpan: Span;
  /** True if the key is written as a whole number. */
  readonly isNumber?: true | undefined;
  readonly value: Node;
}

export interface MapNode {
  readonly kind: 'map';
  readonly span: Span;
  readonly entries: readonly Entry[];
}

export function entry(map: MapNode, key: string): Entry | undefined {
  return map.entries.find(e => e.key === key);
}

/** Returns the value of a key, or undefined if the node lacks it or is not a map. */
export function childOf(node: Node | undefined, key: string): Node | undefined {
  return node?.kind === 'map' ? entry(node, key)?.value : undefined;
}

/** Returns the entries of a map, and none for any other node. */
export const entriesIn = (node: Node | undefined): readonly Entry[] => (node?.kind === 'map' ? node.entries : []);

/** Creates a scalar whose text is not in the file, so that every part of it is located at `span`. */
export function scalarAt(span: Span, value: ScalarNode['value']): ScalarNode {
  return { kind: 'scalar', span, value, locate: () => span };
}

/** Truncates a long string for display in a message. */
export function truncate(text: string): string {
  return text.length <= LONGEST_SHOWN ? text : `${text.slice(0, LONGEST_SHOWN)}…`;
}

/** Describes a value for messages, such as `a map` or `the number 644`. */
export function describe(node: Node): string {
  switch (node.kind) {
    case 'list':
      return 'a list';
    case 'map':
      return 'a map';
    case 'scalar':
      if (node.value === null) return 'nothing';
      if (typeof node.value === 'string') return `the string ${JSON.stringify(truncate(node.value))}`;
      return typeof node.value === 'number' ? `the number ${node.value}` : `${node.value}`;
  }
}

/** True for an empty list or null. */
export function isEmpty(node: Node): boolean {
  return node.kind === 'list' ? node.items.length === 0 : node.kind === 'scalar' && node.value === null;
}

/** True for a string with an expression or a statement in it. */
export function holdsExpression(node: Node): boolean {
  if (node.kind === 'scalar' && node.isVaulted) return true;
  return node.kind === 'scalar' && !node.isUnsafe && typeof node.value === 'string' && /\{[{%]/.test(node.value);
}

/** A value and where it is written. */
export interface Located<T> {
  readonly value: T;
  readonly span: Span;
}

/**
 * Reads a string or list of strings. Returns undefined for anything else, including expressions unless `hasBraces` is
 * set.
 */
export function textsIn(node: Node, hasBraces = false): readonly Located<string>[] | undefined {
  const texts = (node.kind === 'list' ? node.items : [node]).map(item =>
    item.kind === 'scalar' && typeof item.value === 'string' && (hasBraces || !holdsExpression(item))
      ? { value: item.value, span: item.span }
      : undefined,
  );
  const sound = texts.filter(text => text !== undefined);
  return sound.length === texts.length ? sound : undefined;
}

/** Returns an empty span at the start of a source, for diagnostics about the whole file. */
export function startOf(source: Source): Span {
  return { source, start: 0, end: 0 };
}
