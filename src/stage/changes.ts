import type { StampedEvent, Where } from '../core/event.ts';

/**
 * Returns the tasks that changed something, or were about to when they failed. A command that reports no change is announced as one,
 * because it might be, and then ends `ok`.
 */
export function changedTasks(events: readonly StampedEvent[]): readonly Where[] {
  const endedOk = new Set(
    events.flatMap(event => (event.type === 'ended' && event.status === 'ok' ? [JSON.stringify(event.where)] : [])),
  );
  return events.flatMap(event =>
    event.type === 'changing' && !endedOk.has(JSON.stringify(event.where)) ? [event.where] : [],
  );
}

export const changesIn = (events: readonly StampedEvent[]): string[] => changedTasks(events).map(({ name }) => name);
