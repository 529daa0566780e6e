import type { Where } from '../core/event.ts';

/** Up to 0.9.0, restore-cluster made this change as the last of that phase, before it started the API servers. */
const MOVED = { name: 'Take a first snapshot of the new cluster', formerPhase: 'Start the new cluster' };

/** Returns the changes of a run in the order of earlier releases, which users' tests may expect. */
export function inFormerOrder(changes: readonly Where[]): readonly Where[] {
  const moved = changes.findLast(({ name }) => name === MOVED.name);
  const others = changes.filter(change => change !== moved);
  const previous = others.findLastIndex(({ phase }) => phase === MOVED.formerPhase);
  return moved && previous >= 0 ? others.toSpliced(previous + 1, 0, moved) : changes;
}
