import type { Header } from './format.ts';

const OLDEST_CONTINUED_FORMAT = 14;

/** The last release that can finish all runs which this one cannot. */
export const LAST_TO_CONTINUE_OLDER_RUNS = '0.14.0';

/**
 * True if this version can resume or undo the run. Every journal can be read, but to continue a run is to execute the
 * playbooks in its journal, which were written for the version that began it.
 */
export const canContinue = ({ journal }: Header): boolean => journal >= OLDEST_CONTINUED_FORMAT;
