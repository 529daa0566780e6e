import { blockKey, type RunEvent, type UndoableBlock } from '../../core/event.ts';

/** Returns the blocks whose changes a run has left in effect and can take back, in the order of their first change. */
export function undoableBlocks(events: readonly RunEvent[]): readonly UndoableBlock[] {
  const armed = new Map<string, UndoableBlock>();
  for (const event of events) {
    if (event.type === 'run-ended' && event.outcome === 'done') armed.clear();
    if (event.type !== 'undo') continue;
    if (event.stage === 'armed') armed.set(blockKey(event.block), event.block);
    if (event.stage === 'done' || event.stage === 'cleared') armed.delete(blockKey(event.block));
  }
  return [...armed.values()];
}

/** True if the event ends a run that has taken back all that it could, so that nothing is left to finish. */
export function endsUndone(event: RunEvent | undefined): boolean {
  return event?.type === 'run-ended' && event.outcome !== 'interrupted' && event.undo?.left.length === 0;
}

/** True if the event ends a successful `quorate undo`. */
export function wasUndoneOnRequest(event: RunEvent | undefined): boolean {
  return event?.type === 'run-ended' && event.outcome === 'done' && event.undo?.isRequested === true;
}
