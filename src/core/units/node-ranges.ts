// Ranges of numbered nodes, as the lists of cmsh and the inventories of Ansible write them.

/** The maximum number of names in one range. A longer range is treated as a typo. */
export const MAX_RANGE_LENGTH = 10_000;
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

/**
 * Returns the numbers from `first` to `last`, padded to the width of `first`, or undefined if that is not a valid
 * range.
 */
function numbersBetween(first: string, last: string, step = 1): readonly string[] | undefined {
  if (first === '' || step < 1) return undefined;
  const from = Number(first);
  const length = Math.floor((Number(last) - from) / step) + 1;
  if (!(length >= 1 && length <= MAX_RANGE_LENGTH)) return undefined;
  return Array.from({ length }, (_, i) => String(from + i * step).padStart(first.length, '0'));
}

/** Expands `node001..node003` or `node001..003`. Returns undefined for anything else. */
function expandDots(text: string): readonly string[] | undefined {
  const dots = /^(.*?)(?<!\d)(\d+)\.\.(.*?)(?<!\d)(\d+)$/.exec(text);
  if (!dots || text.split('..').length > 2) return undefined;
  const [, prefix = '', first = '', lastPrefix = '', last = ''] = dots;
  if (lastPrefix !== '' && lastPrefix !== prefix) return undefined;
  return numbersBetween(first, last)?.map(number => prefix + number);
}

/**
 * Joins names in the given order, with a range for `shortestRange` or more consecutive ones: `head,node001..node120`.
 */
export function hostRanges(names: readonly string[], shortestRange = 3): string {
  const runs: string[][] = [];
  for (const name of names) {
    const run = runs.at(-1);
    if (run && successor(run.at(-1) ?? '') === name) run.push(name);
    else runs.push([name]);
  }
  return runs.flatMap(run => (run.length < shortestRange ? run : [`${run[0]}..${run.at(-1)}`])).join(',');
}

/** Increments the number at the end of a name, and keeps its padding. */
function successor(name: string): string {
  return name.replace(/(?<!\d)\d{1,15}$/, digits => String(Number(digits) + 1).padStart(digits.length, '0'));
}
