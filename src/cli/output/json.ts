import type { StampedEvent, View } from '../../core/event.ts';

/** Writes each event as one line of JSON, with the shape of `RunEvent` and `sequence` and `atMs`. */
export function jsonView(write: (text: string) => void): View {
  return { event: (event: StampedEvent) => write(`${JSON.stringify(event)}\n`) };
}
