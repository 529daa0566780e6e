import { decodeEscapes } from '../../syntax/expressions/tokens.ts';

/** Matches whitespace-separated words. Whitespace inside quotes or Jinja expressions does not end a word. */
export const WORD =
  /(?:\{\{(?:'[^']{0,999}'|"[^"]{0,999}"|(?!\{\{)[^}'"]){0,999}\}\}|\{%(?:(?!\{%)[^%]){0,999}%\}|'[^']{0,999}'|"(?:\\.|[^"\\]){0,999}"|\\[\s\S]|\S)+/g;

/** Strips the surrounding quotes from a value. */
export const unquotedPair = (written: string): string =>
  /^(['"])[\s\S]*\1$/.test(written) && written.length > 1 ? written.slice(1, -1) : written;

/**
 * Splits a term such as `node001 file="racks 2.csv" col=2` into its `name=value` options and the remaining words, as
 * Ansible's lookups do.
 */
export function readPairs(text: string): { readonly rest: string; readonly pairs: ReadonlyMap<string, string> } {
  const pairs = new Map<string, string>();
  const rest = (text.match(WORD) ?? []).filter(word => {
    const [, name, value = ''] = /^(\w+)=([\s\S]*)$/.exec(word) ?? [];
    if (name !== undefined) pairs.set(name, decodeEscapes(unquotedPair(value)));
    return name === undefined;
  });
  return { rest: rest.join(' '), pairs };
}
