// Output that no task reads later is kept only in part: a few hosts that print their logs would fill the disk.
import type { StampedEvent } from '../../core/event.ts';
import { isMap, type Json } from '../../core/value.ts';

/** The number of characters kept of each of stdout and stderr, half from the start and half from the end. */
const KEPT_CHARACTERS = 64 * 1024;

const STREAMS = ['stdout', 'stderr'];

/** True if the result of a task, or of an item of its loop, has more output than is kept. */
export function hasLongOutput(result: Json): boolean {
  if (!isMap(result)) return false;
  const isLong = (text: Json | undefined): boolean => typeof text === 'string' && text.length > KEPT_CHARACTERS;
  return (
    STREAMS.some(name => isLong(result[name])) || (Array.isArray(result.results) && result.results.some(hasLongOutput))
  );
}

export function withShortOutput<Event extends StampedEvent>(event: Event): Event {
  return event.type === 'ended' && hasLongOutput(event.result)
    ? { ...event, result: truncateOutput(event.result) }
    : event;
}

/**
 * Removes the output of a successful task from its event. A failed task's output is only shortened, because a `rescue`
 * can read it.
 */
export function withoutOutput(event: StampedEvent): StampedEvent {
  const hasSucceeded = event.type === 'ended' && (event.status === 'ok' || event.status === 'changed');
  return hasSucceeded ? { ...event, result: clearOutput(event.result) } : withShortOutput(event);
}

function clearOutput(result: Json): Json {
  // A needless copy would compute the facts that the journal has as patches.
  if (!isMap(result) || ![...STREAMS, 'results'].some(name => name in result)) return result;
  const empty = { ...result };
  for (const name of STREAMS) {
    if (name in result) empty[name] = '';
    if (`${name}_lines` in result) empty[`${name}_lines`] = [];
  }
  if (Array.isArray(result.results)) empty.results = result.results.map(clearOutput);
  return empty;
}

function truncateOutput(result: Json): Json {
  if (!isMap(result)) return result;
  const short = { ...result };
  for (const name of STREAMS) {
    const text = result[name];
    if (typeof text !== 'string' || text.length <= KEPT_CHARACTERS) continue;
    const gap = `[${text.length - KEPT_CHARACTERS} characters are left out]`;
    // Build a new string, because a slice would keep the whole output in memory.
    const kept = [text.slice(0, KEPT_CHARACTERS / 2), gap, text.slice(-KEPT_CHARACTERS / 2)].join('\n').toWellFormed();
    short[name] = kept;
    if (`${name}_lines` in result) short[`${name}_lines`] = kept.split('\n');
  }
  if (Array.isArray(result.results)) short.results = result.results.map(truncateOutput);
  return short;
}
