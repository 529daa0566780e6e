// Ranges of numbered nodes. The lists of cmsh and the inventories of Ansible differ only in what brackets may hold.

/** The maximum number of names in one range. A longer range is treated as a typo. */
export const MAX_RANGE_LENGTH = 10_000;

/**
 * Returns the numbers from `first` to `last`, padded to the width of `first`, or undefined if that is not a valid
 * range.
 */
export function numbersBetween(first: string, last: string, step = 1): readonly string[] | undefined {
  if (first === '' || step < 1) return undefined;
  const from = Number(first);
  const length = Math.floor((Number(last) - from) / step) + 1;
  if (!(length >= 1 && length <= MAX_RANGE_LENGTH)) return undefined;
  return Array.from({ length }, (_, i) => String(from + i * step).padStart(first.length, '0'));
}

/** Expands `node001..node003` or `node001..003`. Returns undefined for anything else. */
export function expandDots(text: string): readonly string[] | undefined {
  const dots = /^(.*?)(?<!\d)(\d+)\.\.(.*?)(?<!\d)(\d+)$/.exec(text);
  if (!dots) return undefined;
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
