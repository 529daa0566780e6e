/** The minimum number of hosts in a range. Fewer are shorter or easier to read as a list. */
const SHORTEST = 3;

/** If there are more hosts than this, hosts with the same result share a line. */
export const MOST_LINES = 20;

/** Formats hosts for display: as a list of names, or as ranges if there are many. */
export const hostList = (names: readonly string[]): string =>
  names.length > MOST_LINES ? hostRanges(names) : names.join(', ');

/** Hosts in the given order, with ranges as `--limit` and inventories take them: `headnode,node001..node120`. */
export function hostRanges(names: readonly string[]): string {
  const runs: [string, ...string[]][] = [];
  for (const name of names) {
    const run = runs.at(-1);
    if (run && next(run.at(-1) ?? '') === name) run.push(name);
    else runs.push([name]);
  }
  return runs.flatMap(run => (run.length < SHORTEST ? run : [`${run[0]}..${run.at(-1)}`])).join(',');
}

/** The name with the number at its end raised by one, at least as wide as before. */
const next = (name: string): string =>
  name.replace(/(?<!\d)\d{1,15}$/, digits => String(Number(digits) + 1).padStart(digits.length, '0'));
