import { parseNodeList } from '../../host/node-list.ts';

/** Parses the output of `get nodes` in any of its formats. Returns undefined if it isn't a list of nodes. */
export function readNodes(lines: readonly string[]): readonly string[] | undefined {
  const { nodes, malformed } = parseNodeList(lines.join(' '));
  return malformed.length === 0 ? nodes : undefined;
}

/** Parses names separated by commas, spaces or newlines. */
export function readNames(lines: readonly string[]): readonly string[] {
  return lines.flatMap(line => line.split(/[\s,]+/)).filter(name => name !== '');
}

/** Distinguishes an object's own value from an inherited one, which cmsh prints with its origin: `AUTO (default)`. */
export function readInherited(lines: readonly string[]): { readonly own: string; readonly inherited: string } {
  const text = lines.join(' ').trim();
  const origin = text.indexOf(' (');
  return origin >= 0 && text.endsWith(')')
    ? { own: '', inherited: text.slice(0, origin) }
    : { own: text, inherited: '' };
}

/** Parses a boolean in any spelling that cmsh accepts. */
export function readYesNo(lines: readonly string[]): boolean | undefined {
  const { own, inherited } = readInherited(lines);
  const word = (own || inherited).toLowerCase();
  if (/^(yes|y|1|on|true)$/.test(word)) return true;
  return /^(no|n|0|off|false)$/.test(word) ? false : undefined;
}

export function readInteger(lines: readonly string[]): number | undefined {
  const word = lines.length === 1 ? (lines[0] ?? '').trim() : '';
  return /^-?\d+$/.test(word) ? Number(word) : undefined;
}
