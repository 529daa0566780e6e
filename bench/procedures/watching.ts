// Finds out from the events of a run how long it has only watched members that were already as they should be.
import type { StampedEvent } from '../../src/core/event.ts';

/** The progress that the waits for a stable cluster, a steady unit and a learner in sync report during their period. */
const IN_PERIOD = /^healthy for \d+ of|, steady for \d+ of|\(seen \d+ of \d+ times\)$/;

/** Periods that were broken off, or that overlap other tasks, do not count. */
export function watchingMs(events: readonly StampedEvent[]): number {
  let totalMs = 0;
  let sinceMs: number | undefined;
  for (const event of events) {
    if (event.type === 'progress') sinceMs = IN_PERIOD.test(event.progress.text) ? (sinceMs ?? event.atMs) : undefined;
    if (event.type !== 'ended' || sinceMs === undefined) continue;
    totalMs += event.atMs - sinceMs;
    sinceMs = undefined;
  }
  return totalMs;
}
