// Finds out from the events of a run how long it has only watched members that were already as they should be.
import type { StampedEvent } from '../../src/core/event.ts';

/** The progress that the waits for a stable cluster, a steady unit and a learner in sync report during their period. */
const IN_PERIOD = /^healthy for \d+ of|, steady for \d+ of|\(seen \d+ of \d+ times\)$/;

/** `output` is that of `quorate run --json`. Periods that were broken off, or that overlap other tasks, do not count. */
export function watchingMs(output: string): number {
  const events = output.split('\n').filter(line => line.startsWith('{'));
  let totalMs = 0;
  let sinceMs: number | undefined;
  for (const line of events) {
    const event: StampedEvent = JSON.parse(line);
    if (event.type === 'progress') sinceMs = IN_PERIOD.test(event.progress.text) ? (sinceMs ?? event.atMs) : undefined;
    if (event.type !== 'ended' || sinceMs === undefined) continue;
    totalMs += event.atMs - sinceMs;
    sinceMs = undefined;
  }
  return totalMs;
}
