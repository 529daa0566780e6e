// A field that is not meant to last may hold or betray any secret. So it goes to a second file, which is deleted once the
// run has finished. The journal's line says where in that file its part is.

import { isDeepStrictEqual } from 'node:util';
import { isRecord, type JsonMap, parseJson } from '../../core/value.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import type { Header } from './format.ts';
import type { JournalLine } from './growing-facts.ts';
import { lastingEvent } from './lasting/lasting-event.ts';
import type { LastingItems } from './lasting/lasting-items.ts';

/** A line of the journal, and the fields that are stored apart from it. */
export interface SplitLine {
  readonly line: object;
  readonly values: object;
}

export function splitHeader({ about: { variables, ...about }, ...header }: Header): SplitLine {
  return { line: { ...header, about }, values: withoutUndefined({ variables }) };
}

/** The values have each field that the line lacks, or has only in part. */
export function splitEvent(event: JournalLine, items: LastingItems): SplitLine {
  const line = lastingEvent(event, items);
  const values = Object.entries(event).filter(([name, value]) => !isDeepStrictEqual(value, Reflect.get(line, name)));
  return { line, values: Object.fromEntries(values) };
}

/** Reads a range of the file with the values. It returns less if the file is gone or shorter. */
export type ReadRange = (offset: number, length: number) => string;

/**
 * Completes a line of the journal with its values. A task whose values are missing, as after a power failure, counts
 * like one whose result was hidden.
 */
export function withValues({ valuesAt, ...line }: JsonMap, read: ReadRange): JsonMap {
  if (!Array.isArray(valuesAt)) return line;
  const stored = parseJson(read(Number(valuesAt[0]), Number(valuesAt[1])));
  // After a power failure, a later process may have written to the same place.
  if (!isRecord(stored) || stored.sequence !== line.sequence)
    return line.type === 'ended' ? { ...line, withheld: true } : line;
  return isRecord(line.about) ? { ...line, about: { ...line.about, ...stored } } : { ...line, ...stored };
}
