import { closeSync, createReadStream, existsSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { seeStatus } from '../../core/commands/choice.ts';
import type { StampedEvent } from '../../core/event.ts';
import { Failure, messageOf } from '../../core/failure.ts';
import { isRecord, type Json } from '../../core/value.ts';
import { type Header, JOURNAL_FILE, OLDEST_VERSION, VALUES_FILE, VERSION } from './format.ts';
import { factUnpacker, type JournalLine } from './growing-facts.ts';
import { currentEvent } from './older-events.ts';
import { type ReadRange, withValues } from './resume-values.ts';

/** The contents of a journal. */
export interface JournalContents {
  readonly header: Header;
  /** The events, in the order in which they were written. */
  readonly events: readonly StampedEvent[];
  /** True if the last line is incomplete, because the run was killed or the disk was full. */
  readonly torn: boolean;
}

/** Strips the parts of an event that the caller does not need, to save memory. */
export type Abridge = (event: StampedEvent) => StampedEvent;

/**
 * Reads the journal of a run, line by line, with the values that the run still keeps. Throws Failure `file-not-found` if it does not exist, and `invalid-journal`
 * if it is damaged, cannot be read or has another format.
 */
export async function readJournal(state: string, run: string, abridge?: Abridge): Promise<JournalContents> {
  using values = openValues(state, run);
  return await readJournalWith(values.read, state, run, abridge);
}

/** Reads only the part of a journal that outlasts its run, even if the run has not finished. */
export const readLastingJournal: typeof readJournal = (state, run, abridge) =>
  readJournalWith(() => '', state, run, abridge);

/** Like `readJournal`, but takes the values from `readValues`. */
export async function readJournalWith(
  readValues: ReadRange,
  state: string,
  run: string,
  abridge?: Abridge,
): Promise<JournalContents> {
  const path = join(state, 'runs', run, JOURNAL_FILE);
  let header: Header | undefined;
  const events: StampedEvent[] = [];
  const unpack = factUnpacker();
  const takeLine = (line: string): void => {
    if (!header) {
      header = parseJournalHeader(line, path, readValues);
      return;
    }
    const sequence = events.length + 1;
    const event = unpack(eventOf(line, path, sequence + 1, readValues));
    if (event.sequence !== sequence)
      throw corruptLineFailure(path, sequence + 1, `it is event ${event.sequence} instead of ${sequence}`);
    events.push(abridge ? abridge(event) : event);
  };
  const torn = await eachLine(path, takeLine).catch((cause: unknown) => {
    throw cause instanceof Failure ? cause : unreadableJournalFailure(run, path, cause);
  });
  return { header: header ?? parseJournalHeader('', path), events, torn };
}

/**
 * The file is opened at its first use, because it may be created after the journal. From then on, it can be read even
 * after the run has deleted it.
 */
export function openValues(state: string, run: string): { readonly read: ReadRange } & Disposable {
  const path = join(state, 'runs', run, VALUES_FILE);
  let file: number | undefined;
  return {
    read(offset, length) {
      file ??= existsSync(path) ? openSync(path, 'r') : undefined;
      if (file === undefined) return '';
      const bytes = Buffer.alloc(length);
      return bytes.toString('utf8', 0, readSync(file, bytes, 0, length, offset));
    },
    [Symbol.dispose]() {
      if (file !== undefined) closeSync(file);
    },
  };
}

/** Calls `take` with each complete line of a file. Returns true if the file ends with an incomplete line. */
async function eachLine(path: string, take: (line: string) => void): Promise<boolean> {
  let partialLine: Buffer[] = [];
  const chunks: AsyncIterable<Buffer> = createReadStream(path, { highWaterMark: 2 ** 20 });
  for await (const chunk of chunks) {
    let start = 0;
    for (let end = chunk.indexOf('\n'); end >= 0; end = chunk.indexOf('\n', start)) {
      take(Buffer.concat([...partialLine, chunk.subarray(start, end)]).toString());
      partialLine = [];
      start = end + 1;
    }
    if (start < chunk.length) partialLine.push(chunk.subarray(start));
  }
  return partialLine.length > 0;
}

function unreadableJournalFailure(run: string, path: string, cause: unknown): Failure {
  const why = messageOf(cause);
  if (!/^(ENOENT|ENOTDIR|EACCES)\b/.test(why))
    return new Failure('invalid-journal', `${path} cannot be read: ${why}`, { cause });
  return new Failure('file-not-found', `there is no journal of run ${run} (${path})`, {
    choices: [{ purpose: 'To list all runs', command: 'quorate runs' }],
    cause,
  });
}

/** Parses the first line of a journal. Throws the same failures as `readJournal`. */
export function parseJournalHeader(line: string, path: string, readValues: ReadRange = () => ''): Header {
  const written = parse(line, path, 1);
  const header: unknown = isRecord(written) ? withValues(written, readValues) : written;
  if (!isHeader(header)) throw new Failure('invalid-journal', `${path} is not a journal`);
  if (header.journal >= OLDEST_VERSION && header.journal <= VERSION) return header;
  const note =
    header.journal > VERSION ? 'use the version of quorate that wrote it, or a newer one' : 'run the playbook again';
  throw new Failure(
    'invalid-journal',
    `${path} has format ${header.journal}; this version of quorate reads format ${VERSION}`,
    { note },
  );
}

function eventOf(line: string, path: string, number: number, readValues: ReadRange): JournalLine {
  const written = parse(line, path, number);
  const value: unknown = isRecord(written) ? currentEvent(withValues(written, readValues)) : written;
  if (isEvent(value)) return value;
  throw corruptLineFailure(path, number, 'it is not an event');
}

function parse(line: string, path: string, number: number): Json {
  try {
    return JSON.parse(line);
  } catch {
    throw corruptLineFailure(path, number, 'it is not JSON');
  }
}

/** Builds the error for a corrupt journal line. A kill can only damage the last line, so it cannot be the cause. */
function corruptLineFailure(path: string, line: number, why: string): Failure {
  return new Failure('invalid-journal', `${path}:${line} is damaged: ${why}`, {
    note: 'check the cluster, and run the playbook again: it checks the current state before it changes anything',
    choices: [seeStatus()],
  });
}

const isHeader = (value: unknown): value is Header => isRecord(value) && typeof value.journal === 'number';

/** Complete lines were written by quorate, so the event's other fields need no check. */
const isEvent = (value: unknown): value is JournalLine =>
  isRecord(value) && 'type' in value && typeof value.sequence === 'number';
