import type { StampedEnd, StampedEvent } from '../../core/event.ts';
import { countOf } from '../../core/units/count-of.ts';
import { titleWithItem } from '../output/text/format.ts';

/** A phase or a task, or a moment of the run if it has no duration. */
export interface TimelineEntry {
  readonly atMs: number;
  readonly title: string;
  readonly durationMs?: number;
  readonly kind: 'moment' | 'interruption' | 'checked' | 'changed' | 'failed';
}

const CONFIRMATIONS = { '--yes': 'Confirmed with --yes', typed: 'Confirmed at the prompt' };

/**
 * Builds a run's timeline: its start, interruptions and end, with the phases in between. Tasks outside any phase get
 * entries of their own.
 */
export function timelineOf(events: readonly StampedEvent[]): readonly TimelineEntry[] {
  const entries: TimelineEntry[] = [];
  for (const [i, event] of events.entries()) {
    if (event.type !== 'ended') entries.push(...momentsOf(event, events[i - 1], i === events.length - 1));
    else if (event.status !== 'skipped') addStep(entries, event);
  }
  return entries;
}

/** Adds a step to the timeline, merging consecutive steps with the same title. */
function addStep(entries: TimelineEntry[], event: StampedEnd): void {
  const { phase, name, within, on } = event.where;
  const task = titleWithItem(name, within);
  const title = phase ?? (task.includes(on) ? task : `${task}, on ${on}`);
  const last = entries.at(-1);
  const same = last?.title === title && last.durationMs !== undefined ? entries.pop() : undefined;
  const atMs = same?.atMs ?? event.atMs - event.durationMs;
  const kind = kindOf(event);
  const isGraver = kind === 'failed' || same?.kind === 'checked';
  entries.push({ atMs, title, durationMs: event.atMs - atMs, kind: same && !isGraver ? same.kind : kind });
}

function kindOf({ status }: StampedEnd): TimelineEntry['kind'] {
  if (status === 'failed' || status === 'unreachable') return 'failed';
  return status === 'changed' ? 'changed' : 'checked';
}

function momentsOf(event: StampedEvent, before: StampedEvent | undefined, isLast: boolean): readonly TimelineEntry[] {
  const { atMs } = event;
  switch (event.type) {
    case 'run-started':
      return [{ atMs, title: 'Started', kind: 'moment' }];
    case 'confirmed':
      return event.how === '--allow' ? [] : [{ atMs, title: CONFIRMATIONS[event.how], kind: 'moment' }];
    case 'declined':
      return [{ atMs, title: 'Declined at the prompt', kind: 'moment' }];
    case 'resumed': {
      const title = `Resumed, with ${countOf(event.done, 'task')} done`;
      return [...killedAt(before), { atMs, title, kind: 'interruption' }];
    }
    case 'cluster-changed':
      return [{ atMs, title: `The cluster has changed: ${event.differences.join('; ')}`, kind: 'interruption' }];
    case 'run-ended':
      return [{ atMs, title: `Ended: ${event.outcome}`, kind: isLast ? 'moment' : 'interruption' }];
    default:
      return [];
  }
}

/** Returns a "Killed" entry if `last`, the last event of a process, is not the end of the run. */
export function killedAt(last: StampedEvent | undefined): readonly TimelineEntry[] {
  if (!last || last.type === 'run-ended') return [];
  return [{ atMs: last.atMs, title: 'Killed: its process recorded nothing after this', kind: 'interruption' }];
}
