import type { Header } from './format.ts';

const OLDEST_CONTINUED_FORMAT = 15;

/** Returns the last release that can finish a run which this one cannot. */
export const lastReleaseFor = ({ journal }: Header): string => (journal === 14 ? '0.16.0' : '0.14.0');

/**
 * True if this version can resume or undo the run. Every journal can be read, but to continue a run is to execute the
 * playbooks in its journal, which were written for the version that began it.
 */
export const canContinue = ({ journal }: Header): boolean => journal >= OLDEST_CONTINUED_FORMAT;
