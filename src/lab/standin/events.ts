import type { EventRecord, State } from './state.ts';

/** How many past events are kept. */
const KEPT = 500;

export type NewEvent = Pick<EventRecord, 'level' | 'host' | 'text'>;

/** Appends to the log of `state`. */
export function logEvent(state: State, timeMs: number, event: NewEvent): void {
  state.events.push({ sequence: lastSequence(state) + 1, timeMs, ...event });
  state.events.splice(0, state.events.length - KEPT);
}

/** Returns the sequence number of the newest event, or 0 if there is none. */
export function lastSequence(state: State): number {
  return state.events.at(-1)?.sequence ?? 0;
}

/**
 * Formats an event in local time, as in the vendor's article: `Tue Apr 5 12:37:13 2022 [notice] node003: Service etcd
 * was restarted`.
 */
export function formatEvent(event: EventRecord): string {
  return `${formatTime(event.timeMs)} [${event.level}] ${event.host}: ${event.text}`;
}

export function formatTime(timeMs: number): string {
  const time = new Date(timeMs);
  const [day, month] = time.toDateString().split(' ');
  return `${day} ${month} ${time.getDate()} ${time.toTimeString().slice(0, 8)} ${time.getFullYear()}`;
}
