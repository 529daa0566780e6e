// Parsers for output that several scripts have in common.

export interface Section {
  readonly kind: string;
  readonly name: string;
  readonly text: string;
}

/** Splits output into sections that begin with `== KIND NAME`, and whose lines begin with `|`. */
export function parseSections(output: string): readonly Section[] {
  return [...output.matchAll(/^== (\S+) ?(.*)\n((?:\|[^\n]*\n)*)/gm)].map(([, kind = '', name = '', lines = '']) => ({
    kind,
    name,
    text: lines.replace(/^\|/gm, '').trimEnd(),
  }));
}

/** The unit of times in /proc/PID/stat, on every architecture that etcd runs on. */
export const TICK_MS = 10;
/** The index of `starttime` in /proc/PID/stat, counting the fields after the program's name. */
const START_FIELD = 19;

/** Returns how long after the boot a process has started, from the text of its /proc/PID/stat. */
export function processStartMs(stat: string): number {
  return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[START_FIELD]) * TICK_MS;
}
