import { closeSync, fstatSync, fsync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { StampedEvent, View } from '../../core/event.ts';
import type { Header, RunMetadata } from './format.ts';
import { JOURNAL_FILE, VALUES_FILE, VERSION } from './format.ts';
import { factPacker } from './growing-facts.ts';
import { LastingItems } from './lasting/lasting-items.ts';
import { makeFolder } from './make-folder.ts';
import { type SplitLine, splitEvent, splitHeader } from './resume-values.ts';

/** The journal of a run, with one line for each event. A change is recorded before it is made. */
export interface Journal extends View {
  /** Resolves when everything that was written so far survives a power failure. */
  persisted(): Promise<void>;
  readonly items: LastingItems;
  /** The folder of the run: `<state>/runs/<run>`. */
  readonly folder: string;
}

/**
 * Creates the journal of a run in the state directory. Throws the file system's error if that fails. Only its owner can
 * read it, because results can contain confidential data. Writes are synchronous, so that a killed run loses none.
 */
export function openJournal(state: string, run: string, about: RunMetadata): Journal {
  const folder = join(state, 'runs', run);
  makeFolder(folder, 0o700);
  const file = openSync(join(folder, JOURNAL_FILE), 'ax', 0o600);
  return journalOn(file, folder, new LastingItems(about), { journal: VERSION, run, about });
}

/** Continues the journal of a run after its last complete line. Removes an incomplete one. */
export function continueJournal(
  state: string,
  run: string,
  about: RunMetadata,
  earlier: readonly StampedEvent[],
): Journal {
  const folder = join(state, 'runs', run);
  return journalOn(openForAppending(join(folder, JOURNAL_FILE)), folder, new LastingItems(about, earlier));
}

function openForAppending(path: string): number {
  const file = openSync(path, 'a+', 0o600);
  ftruncateSync(file, completeLength(file));
  return file;
}

/** The length of a file up to the end of its last complete line. */
function completeLength(file: number): number {
  const block = Buffer.alloc(2 ** 16);
  for (let end = fstatSync(file).size; end > 0; end -= block.length) {
    const start = Math.max(0, end - block.length);
    const last = block.subarray(0, readSync(file, block, 0, end - start, start)).lastIndexOf('\n');
    if (last >= 0) return start + last + 1;
  }
  return 0;
}

function journalOn(file: number, folder: string, items: LastingItems, header?: Header): Journal {
  const valuesFile = openForAppending(join(folder, VALUES_FILE));
  let valuesLength = fstatSync(valuesFile).size;
  let syncedLength = valuesLength;
  // The values come first, so that a kill leaves no line without them.
  const write = ({ line, values }: SplitLine, sequence?: number): void => {
    const offset = valuesLength;
    if (Object.keys(values).length > 0) valuesLength += writeLine(valuesFile, { sequence, ...values });
    writeLine(file, valuesLength > offset ? { ...line, valuesAt: [offset, valuesLength - offset] } : line);
  };
  if (header) write(splitHeader(header));
  const pack = factPacker();
  let open = true;
  let isFolderSynced = false;
  const persisted = sharedSync(async () => {
    const files = valuesLength > syncedLength ? [file, valuesFile] : [file];
    syncedLength = valuesLength;
    await Promise.all(files.map(sync));
    if (!isFolderSynced) await syncFolder(folder);
    isFolderSynced = true;
  });
  return {
    folder,
    items,
    event: event => write(splitEvent(pack(event), items), event.sequence),
    persisted,
    close: async () => {
      if (!open) return;
      open = false;
      await persisted().finally(() => {
        closeSync(file);
        closeSync(valuesFile);
      });
    },
  };
}

/** Runs one sync at a time. Callers that arrive during a sync share the next one, which covers all their writes. */
function sharedSync(syncAll: () => Promise<void>): () => Promise<void> {
  let last: Promise<void> = Promise.resolve();
  let next: Promise<void> | undefined;
  const begin = async (): Promise<void> => {
    next = undefined;
    await syncAll();
  };
  return () => {
    if (next) return next;
    next = last.then(begin, begin);
    last = next;
    return next;
  };
}

/** Writes a line at once, so that a full disk or a kill can only damage the last line. Returns its length. */
function writeLine(file: number, value: unknown): number {
  const bytes = Buffer.from(`${JSON.stringify(value)}\n`);
  let written = 0;
  while (written < bytes.length) written += writeSync(file, bytes, written);
  return written;
}

const sync = (file: number): Promise<void> =>
  new Promise((resolve, reject) => fsync(file, error => (error ? reject(error) : resolve())));

/** Makes the new file's name survive a power failure. */
async function syncFolder(folder: string): Promise<void> {
  const handle = openSync(folder, 'r');
  await sync(handle).finally(() => closeSync(handle));
}
