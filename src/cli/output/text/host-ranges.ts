import { hostRanges } from '../../../core/units/node-ranges.ts';

/** If there are more hosts than this, hosts with the same result share a line. */
export const MAX_LINES = 20;

/** Formats hosts for display: as a list of names, or as ranges if there are many. */
export const hostList = (names: readonly string[]): string =>
  names.length > MAX_LINES ? hostRanges(names) : names.join(', ');
