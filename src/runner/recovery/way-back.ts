// Finds the steps that roll back what a run has left half done. The run's summary, `undo` and `status` show them.

import { executionKey, type StampedEvent } from '../../core/event.ts';
import type { MembershipView } from '../../core/guard.ts';
import { findWayBack, type HalfDone, ownChangeOf } from '../../core/survey/half-done.ts';

/** Finds the way back from a journal alone. Without an inventory, members are matched to hosts by name. */
export function recordedWayBack(events: readonly StampedEvent[], now: MembershipView | undefined): readonly HalfDone[] {
  const judged = Map.groupBy(
    events.filter(event => event.type === 'judged'),
    ({ where }) => executionKey(where),
  );
  const changes = events
    .filter(event => event.type === 'changing')
    .map(event => ownChangeOf(event, judged.get(executionKey(event.where))?.map(({ verdict }) => verdict) ?? []));
  return findWayBack(changes, now, { hostAt: () => undefined, clusterCache: { memberHosts: new Map() } });
}
