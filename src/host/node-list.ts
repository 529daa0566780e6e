import { expandRange, hostRanges } from '../core/units/node-ranges.ts';

/** Unlike an inventory, cmsh allows one pair of brackets, with numbers only. */
const NAME_OR_RANGE = /^[\w.-]*(?:\[[\d,-]+\][\w.-]*)?$/;

export interface NodeList {
  /** Node names in the order written, each once. */
  readonly nodes: readonly string[];
  /** The entries that are neither a name nor a valid range, as written. */
  readonly malformed: readonly string[];
}

/**
 * Parses a node list in cmsh's syntax: names separated by white space or commas, and ranges such as `node001..node003`,
 * `node001..003` or `node00[1-3,5]`. Zero padding is preserved. Never throws.
 */
export function parseNodeList(text: string): NodeList {
  const nodes = new Set<string>();
  const malformed: string[] = [];
  for (const piece of split(text)) {
    const names = NAME_OR_RANGE.test(piece) ? expandRange(piece) : undefined;
    if (names === undefined) malformed.push(piece);
    else for (const name of names) nodes.add(name);
  }
  return { nodes: [...nodes], malformed };
}

/**
 * Formats a sorted node list in cmsh's syntax. A sequence of at least `shortestRange` consecutive names (default 3) is
 * written as `first..last`. `parseNodeList` reads it back.
 */
export function formatNodeList(nodes: Iterable<string>, shortestRange = 3): string {
  return hostRanges([...new Set(nodes)].sort(), shortestRange);
}

/** Splits at white space and commas outside brackets. */
function split(text: string): string[] {
  return text.match(/(?:\[[^\]]*(?:\]|$)|[^\s,[])+/g) ?? [];
}
