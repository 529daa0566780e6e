import { type FileHandle, open, readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { RunResult, StampedEvent } from '../core/event.ts';
import { Failure } from '../core/failure.ts';
import type { Io } from '../io/io.ts';
import { printFailure } from '../io/print-diagnostics.ts';
import { whyDistrusted } from '../io/trust.ts';
import { canContinue } from '../runner/journal/can-continue.ts';
import { type Header, JOURNAL_FILE } from '../runner/journal/format.ts';
import { withShortOutput } from '../runner/journal/long-output.ts';
import { type Abridge, type JournalContents, parseJournalHeader, readJournal } from '../runner/journal/read.ts';
import { wasUndoneOnRequest } from '../runner/journal/undo-state.ts';
import type { EarlierRuns } from '../runner/recovery/earlier-runs/earlier-run.ts';
import { isDeclined, stateByOutcome, stateOfRun } from '../runner/recovery/earlier-runs/run-state.ts';
import { isLocked } from './state.ts';

/**
 * `unfinished`: the run was killed. `undone`: `quorate undo` has taken it back. `unreadable`: its journal is damaged or
 * has another format.
 */
export type RunStatus = RunResult | 'running' | 'unfinished' | 'undone' | 'unreadable';

/** A recorded run in the list of runs. */
export interface RecordedRunSummary {
  readonly run: string;
  readonly outcome: RunStatus;
  readonly playbook: string;
  readonly user: string;
  readonly host: string;
  readonly begunAtMs: number;
  readonly lastAtMs: number;
}

/**
 * Lists the runs in a state directory, newest first. If users share the directory, runs of other users are left out.
 */
export async function listRecordedRuns(state: string): Promise<readonly RecordedRunSummary[]> {
  const names = await readdir(join(state, 'runs')).catch(() => []);
  const runs = await Promise.all(names.map(async name => await pastRun(state, name)));
  return runs.filter(run => run !== undefined).sort((a, b) => b.begunAtMs - a.begunAtMs || (a.run < b.run ? 1 : -1));
}

/** Yields the runs in a state directory together with their journals. */
export async function* earlierRuns(state: string): EarlierRuns {
  for (const { run, outcome } of await listRecordedRuns(state)) {
    if (outcome === 'unreadable') continue;
    const journal = await readableJournal(state, run);
    if (journal) yield { ...journal, run, outcome };
  }
}

/** Reads a journal like `readJournal`. Throws Failure `untrusted-file` if another user could have written it. */
async function readTrusted(state: string, run: string, abridge?: Abridge): Promise<JournalContents> {
  const why = whyDistrusted(journalPath(state, run));
  if (why === undefined) return await readJournal(state, run, abridge);
  throw new Failure('untrusted-file', `the journal of the run ${run} is not read, because ${why}`, {
    hint: 'the user who started the run can resume it; or run its playbook',
  });
}

const journalPath = (state: string, run: string): string => resolve(state, 'runs', run, JOURNAL_FILE);

/**
 * Resolves a run's full name, a suffix of its name, or `last` to the run's ID. Throws Failure if several runs match.
 */
async function runNamed(state: string, name: string): Promise<string> {
  const names = await readdir(join(state, 'runs')).catch((): string[] => []);
  if (name === '' || names.includes(name)) return name;
  const runs = (await listRecordedRuns(state)).map(({ run }) => run);
  if (name === 'last' && runs.length === 0) throw new Failure('file-not-found', `there are no runs in ${state}`);
  const [meant = name, ...others] = name === 'last' ? runs.slice(0, 1) : runs.filter(run => run.endsWith(name));
  if (others.length === 0) return meant;
  throw new Failure('invalid-value', `the names of ${others.length + 1} runs end in ${name}`, {
    hint: `type more of the name; the latest two are ${meant} and ${others[0]}`,
  });
}

/** If a journal is larger than this, long output is shown only in part. */
const MAX_SHOWN_BYTES = 64 * 2 ** 20;

/** Reads the journal of the run that a user names. If that fails, prints why and returns undefined. */
export async function journalOf(
  io: Io,
  state: string,
  name: string,
  abridge?: Abridge,
): Promise<(JournalContents & { readonly run: string }) | undefined> {
  try {
    const run = await runNamed(state, name);
    const { size } = await stat(journalPath(state, run)).catch(() => ({ size: 0 }));
    const forDisplay = size > MAX_SHOWN_BYTES ? withShortOutput : undefined;
    return { ...(await readTrusted(state, run, abridge ?? forDisplay)), run };
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    printFailure(io, error);
    return undefined;
  }
}

export interface OpenRun extends RecordedRunSummary {
  readonly inputs: Header['about']['inputs'];
  readonly isDeclined: boolean;
  /** True if only an older version can resume it. */
  readonly isOutdated: boolean;
}

/**
 * Lists the runs that did not succeed, newest first, followed by the active runs, whose lock identifies their process.
 * Runs that were taken back, or that a later run has completed or made obsolete, are left out.
 */
export async function unfinishedRuns(state: string): Promise<readonly OpenRun[]> {
  const open: OpenRun[] = [];
  for (const summary of await listRecordedRuns(state)) {
    const { run, outcome } = summary;
    if (outcome === 'unreadable' || stateByOutcome(outcome) === 'finished') continue;
    const journal = await readableJournal(state, run);
    const found = journal && (await stateOfRun({ ...journal, run, outcome }, earlierRuns(state)));
    if (found === 'taken back' || found === 'completed later' || found === 'obsolete') continue;
    open.push({
      ...summary,
      inputs: journal?.header.about.inputs ?? {},
      isDeclined: isDeclined(journal?.events ?? []),
      isOutdated: journal !== undefined && !canContinue(journal.header),
    });
  }
  return open.toSorted((a, b) => Number(a.outcome === 'running') - Number(b.outcome === 'running'));
}

/**
 * A list needs only the end of a journal: this many bytes are read first, then more until the last line is complete.
 */
const TAIL_BYTES = 65_536;

/** Returns the last complete line; a killed process can leave an incomplete one. */
async function lastLine(file: FileHandle, size: number): Promise<string | undefined> {
  for (let length = TAIL_BYTES; ; length *= 4) {
    const position = Math.max(0, size - length);
    const { buffer, bytesRead } = await file.read({
      buffer: Buffer.alloc(Math.max(1, Math.min(length, size))),
      position,
    });
    const tail = buffer.subarray(0, bytesRead);
    const end = tail.lastIndexOf(LINE_END);
    const start = end <= 0 ? -1 : tail.lastIndexOf(LINE_END, end - 1);
    if (start >= 0 || position === 0) return end < 0 ? undefined : tail.toString('utf8', start + 1, end);
  }
}

const LINE_END = 10;

async function pastRun(state: string, run: string): Promise<RecordedRunSummary | undefined> {
  const folder = join(state, 'runs', run);
  const path = journalPath(state, run);
  if (whyDistrusted(path) !== undefined) return undefined;
  const file = await open(path, 'r').catch(() => undefined);
  if (!file) return undefined;
  try {
    const { size, birthtimeMs, mtimeMs } = await file.stat();
    const lines = file.readLines({ autoClose: false, start: 0 });
    const head: string[] = [];
    for await (const line of lines) if (head.push(line) === 2) break;
    const last = await lastLine(file, size);
    const header = readable(head[0] ?? '', path);
    if (!header) {
      return {
        run,
        outcome: 'unreadable',
        playbook: '',
        user: '',
        host: '',
        begunAtMs: birthtimeMs,
        lastAtMs: mtimeMs,
      };
    }
    const { playbook, user, host } = header.about;
    const ended = last === undefined ? undefined : eventIn(last);
    const recordedOutcome = ended?.type === 'run-ended' ? ended.outcome : 'unfinished';
    const endedAs = wasUndoneOnRequest(ended) ? 'undone' : recordedOutcome;
    const outcome = (await isLocked(folder)) ? 'running' : endedAs;
    const begunAtMs = eventIn(head[1] ?? '')?.atMs ?? birthtimeMs;
    return { run, outcome, playbook, user, host, begunAtMs, lastAtMs: ended?.atMs ?? mtimeMs };
  } finally {
    await file.close();
  }
}

function readable(line: string, path: string): Header | undefined {
  try {
    return parseJournalHeader(line, path);
  } catch (error) {
    if (error instanceof Failure) return undefined;
    throw error;
  }
}

/** Parses a line that `openJournal` wrote; undefined if it is incomplete. */
function eventIn(line: string): StampedEvent | undefined {
  try {
    const event: unknown = JSON.parse(line);
    return typeof event === 'object' && event !== null && 'atMs' in event ? (event as StampedEvent) : undefined;
  } catch {
    return undefined;
  }
}

/** Reads a journal, truncating long output. Returns undefined if the run was deleted or its journal is damaged. */
export async function readableJournal(state: string, run: string): Promise<JournalContents | undefined> {
  try {
    return await readTrusted(state, run, withShortOutput);
  } catch (error) {
    if (error instanceof Failure) return undefined;
    throw error;
  }
}
