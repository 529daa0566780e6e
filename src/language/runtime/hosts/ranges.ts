import { expandDots, MAX_RANGE_LENGTH, numbersBetween } from '../../../core/units/node-ranges.ts';

/** The maximum length of a host name or range expression. Anything longer is treated as a typing error. */
const LONGEST_NAME = 1000;
const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';

/**
 * Expands a range such as `node[001:003]`, `node[001-003,7]`, `node[1:9:2]`, `rack[a:f]` or `node001..node003` into
 * names, keeping zero padding. A plain name expands to itself. Returns undefined if the range cannot be expanded.
 */
export function expandRange(text: string): readonly string[] | undefined {
  if (text.length > LONGEST_NAME) return undefined;
  const bracket = /^([^[\]]*)\[([^[\]]*)\](.*)$/.exec(text);
  if (bracket) {
    const [, before = '', inside = '', after = ''] = bracket;
    const rest = expandRange(after);
    const parts = inside.split(',').map(part => partOf(part.trim()));
    if (!rest || parts.includes(undefined)) return undefined;
    const all = parts.flatMap(n => n ?? []);
    if (all.length * rest.length > MAX_RANGE_LENGTH) return undefined;
    return all.flatMap(n => rest.map(end => before + n + end));
  }
  if (text.includes('..')) return expandDots(text);
  return text.includes('[') || text.includes(']') ? undefined : [text];
}

/** True if a range is valid except that it expands to too many names. */
export function isTooLargeRange(text: string): boolean {
  if (text.length > LONGEST_NAME || expandRange(text)) return false;
  const firstOnly = (all: string, first: string, sign: string, last: string): string =>
    Number(last) >= Number(first) ? `${first}${sign}${first || 0}` : all;
  const small = text
    .replaceAll(/(?<=[[,])(\d*)([:-])(\d+)/g, firstOnly)
    .replace(/(?<!\d)(\d+)(\.\.\D*)(\d+)$/, firstOnly);
  return expandRange(small) !== undefined;
}

/** Expands one bracketed part: a number, or a numeric or alphabetic range with an optional step. */
function partOf(part: string): readonly string[] | undefined {
  const numbers = /^(\d*)(?:([:-])(\d+)(?::(\d+))?)?$/.exec(part);
  if (numbers) {
    const [, first = '', sign, last = first, step = '1'] = numbers;
    // As in Ansible a range without a beginning begins with 0.
    return part === '' ? undefined : numbersBetween(first === '' && sign === ':' ? '0' : first, last, Number(step));
  }
  const [, first = '', last = '', step = '1'] = /^([A-Za-z]):([A-Za-z])(?::(\d+))?$/.exec(part) ?? [];
  const from = LETTERS.indexOf(first);
  const to = LETTERS.indexOf(last);
  if (first === '' || from > to || Number(step) < 1) return undefined;
  return [...LETTERS.slice(from, to + 1)].filter((_, i) => i % Number(step) === 0);
}
