// The difference of two times, which is Python's `timedelta`. It is a map that prints as `4 days, 2:00:00`.
import type { Value, ValueMap } from '../../../core/value.ts';

export interface Duration extends ValueMap {
  readonly days: number;
  readonly seconds: number;
  readonly microseconds: number;
}

const DAY_S = 86_400;

/** Tells durations from a user's maps with the same keys. */
const durations = new WeakSet<object>();

export const isDuration = (value: Value): value is Duration =>
  typeof value === 'object' && value !== null && durations.has(value);

/** As in Python, only the days can be negative. */
export function durationOf(ms: number): Duration {
  const wholeSeconds = Math.floor(ms / 1000);
  const days = Math.floor(wholeSeconds / DAY_S);
  const microseconds = Math.round((ms - wholeSeconds * 1000) * 1000);
  const duration = { days, seconds: wholeSeconds - days * DAY_S, microseconds };
  durations.add(duration);
  return duration;
}

export function durationText({ days, seconds, microseconds }: Duration): string {
  const padded = (number: number, width: number): string => String(Math.floor(number)).padStart(width, '0');
  const time = `${Math.floor(seconds / 3600)}:${padded((seconds / 60) % 60, 2)}:${padded(seconds % 60, 2)}`;
  const fraction = microseconds === 0 ? '' : `.${padded(microseconds, 6)}`;
  if (days === 0) return time + fraction;
  return `${days} ${Math.abs(days) === 1 ? 'day' : 'days'}, ${time}${fraction}`;
}

/** The form in which a duration is printed inside a list or a map. */
export function durationNotation(duration: Duration): string {
  const parts = Object.entries(duration).flatMap(([name, count]) => (count === 0 ? [] : `${name}=${count}`));
  return `datetime.timedelta(${parts.join(', ') || 0})`;
}

/** Reads what `durationText` has written. Returns undefined for any other string. */
export function readDurationText(text: string): Duration | undefined {
  const found = /^(?:(-?\d{1,9}) days?, )?(\d\d?):(\d\d):(\d\d)(?:\.(\d{6}))?\n?$/.exec(text);
  if (!found) return undefined;
  const [days = 0, hours = 0, minutes = 0, seconds = 0, microseconds = 0] = found
    .slice(1)
    .map(part => Number(part ?? 0));
  return { days, seconds: hours * 3600 + minutes * 60 + seconds, microseconds };
}
