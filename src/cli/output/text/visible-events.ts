import type { View } from '../../../core/event.ts';
import { isSealed } from '../../../core/value.ts';
import { visibleLine, visibleText } from '../../../core/visible.ts';

/** Properties that can have several lines, which views indent. All others become one line. */
const LINES: ReadonlySet<string> = new Set(['text', 'message', 'command', 'what']);
/** Properties that contain arbitrary JSON, or the text of files. */
const OPEN: ReadonlySet<string> = new Set(['inputs', 'result', 'facts', 'state', 'texts']);

/**
 * Makes an event, report or table safe to display: no text in it can control the terminal, hide something, or look like
 * a line of quorate's own. Everything that is rendered for people goes through this function.
 */
export function withVisibleText<T>(value: T): T {
  if (isPlain(value)) return value;
  // The shape is unchanged: only strings are replaced, by strings.
  return cleaned(value, visibleLine) as T;
}

/** Wraps a view so that every event is first made safe to display with `withVisibleText`. */
export function withVisibleEvents(view: View): View {
  return {
    event: event => view.event(withVisibleText(event)),
    ...(view.close ? { close: async () => await view.close?.() } : {}),
  };
}

/** True if there is nothing to clean, as in almost all events. This takes a fraction of the time of a copy. */
function isPlain(value: unknown): boolean {
  if (typeof value === 'string') return visibleLine(value) === value;
  if (typeof value !== 'object' || value === null) return true;
  return isSealed(value) ? plainness.getOrInsertComputed(value, hasPlainParts) : hasPlainParts(value);
}

/** A fact that grows in a loop is in the event of each item. */
const plainness = new WeakMap<object, boolean>();

function hasPlainParts(value: object): boolean {
  if (Array.isArray(value)) return value.every(isPlain);
  return Object.keys(value).every(isPlain) && Object.values(value).every(isPlain);
}

function cleaned(value: unknown, clean: (text: string) => string): unknown {
  if (typeof value === 'string') return clean(value);
  if (Array.isArray(value)) return value.map(item => cleaned(item, clean));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => {
      const mayHaveLines = clean === visibleText || OPEN.has(key) || (LINES.has(key) && typeof inner === 'string');
      return [visibleLine(key), cleaned(inner, mayHaveLines ? visibleText : clean)];
    }),
  );
}
