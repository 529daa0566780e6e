import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isFields } from '../../compatibility/both-names.ts';
import { currentEvent } from '../../compatibility/journal.ts';
import type { StampedEvent } from '../../core/event.ts';
import { Failure } from '../../core/failure.ts';
import { type Header, JOURNAL_FILE, OLDEST_VERSION, VERSION } from './format.ts';

/** The contents of a journal. */
export interface JournalContents {
  readonly header: Header;
  /** In the order in which they were written. */
  readonly events: readonly StampedEvent[];
  /** True if the last line is incomplete, because the run was killed or the disk was full. */
  readonly torn: boolean;
}

/**
 * Reads the journal of a run. Throws Failure `file-not-found` if it does not exist, and `invalid-journal` if it is
 * damaged or has another format.
 */
export async function readJournal(state: string, run: string): Promise<JournalContents> {
  const path = join(state, 'runs', run, JOURNAL_FILE);
  const text = await readFile(path, 'utf8').catch((cause: unknown) => {
    throw new Failure('file-not-found', `there is no journal of run ${run} (${path})`, {
      hint: 'quorate runs lists all runs',
      cause,
    });
  });
  const lines = text.split('\n');
  // A complete file ends with a newline, so the text after the last newline is empty or an incomplete line.
  const torn = lines.pop() !== '';
  const [first = '', ...rest] = lines;
  const header = headerIn(first, path);
  const events = rest.map((line, index) => eventOf(line, path, index + 2));
  events.forEach((event, index) => {
    if (event.sequence === index + 1) return;
    throw damaged(path, index + 2, `it is event ${event.sequence} instead of ${index + 1}`);
  });
  return { header, events, torn };
}

/** Parses the first line of a journal. Throws the same failures as `readJournal`. */
export function headerIn(line: string, path: string): Header {
  const header = parse(line, path, 1);
  if (!isHeader(header)) throw new Failure('invalid-journal', `${path} is not a journal`);
  if (header.journal >= OLDEST_VERSION && header.journal <= VERSION) return header;
  const hint =
    header.journal > VERSION ? 'use the version of quorate that wrote it, or a newer one' : 'run the playbook again';
  throw new Failure(
    'invalid-journal',
    `${path} has format ${header.journal}; this version of quorate reads format ${VERSION}`,
    { hint },
  );
}

function eventOf(line: string, path: string, number: number): StampedEvent {
  const written = parse(line, path, number);
  const value = isFields(written) ? currentEvent(written) : written;
  if (isEvent(value)) return value;
  throw damaged(path, number, 'it is not an event');
}

function parse(line: string, path: string, number: number): unknown {
  try {
    return JSON.parse(line);
  } catch {
    throw damaged(path, number, 'it is not JSON');
  }
}

/** A kill can only damage the last line, so any other damage has another cause. */
function damaged(path: string, line: number, why: string): Failure {
  return new Failure('invalid-journal', `${path}:${line} is damaged: ${why}`, {
    hint: 'check the cluster with quorate status; then run the playbook again: it checks the current state before it changes anything',
  });
}

function isHeader(value: unknown): value is Header {
  return typeof value === 'object' && value !== null && 'journal' in value && typeof value.journal === 'number';
}

/** Complete lines were written by quorate, so the event's other fields need no check. */
function isEvent(value: unknown): value is StampedEvent {
  return (
    typeof value === 'object' &&
    value !== null &&
    'type' in value &&
    'sequence' in value &&
    typeof value.sequence === 'number'
  );
}
