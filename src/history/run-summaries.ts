// Lists the runs in a state directory from the first and last lines of their journals.

import { type FileHandle, open, readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { isShippedName } from '../core/commands/next-command.ts';
import type { RunResult, StampedEvent } from '../core/event.ts';
import { isRecord, parseJson } from '../core/value.ts';
import { whyDistrusted } from '../io/trust.ts';
import { JOURNAL_FILE, VALUES_FILE } from '../runner/journal/format.ts';
import { parseJournalHeader } from '../runner/journal/read.ts';
import { wasUndoneOnRequest } from '../runner/journal/undo-state.ts';
import { namesIn } from '../runner/recovery/earlier-runs/earlier-run.ts';
import { isLocked } from './state.ts';

/**
 * `unfinished`: the run was killed. `undone`: `quorate undo` has taken it back. `unreadable`: its journal is damaged,
 * has another format, or cannot be opened.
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
  /** The nodes that the inputs of a shipped playbook name, or the hosts of another playbook. */
  readonly nodes: readonly string[];
  readonly note?: string | undefined;
}

export const journalPath = (state: string, run: string): string => resolve(state, 'runs', run, JOURNAL_FILE);

export const valuesPath = (state: string, run: string): string => resolve(state, 'runs', run, VALUES_FILE);

export const runNames = (state: string): Promise<readonly string[]> => readdir(join(state, 'runs')).catch(() => []);

/** The number of journals that are open at the same time. */
const OPEN_JOURNALS = 16;

/**
 * Yields the runs in a state directory, newest first, and opens no older journal than the caller needs. If users share
 * the directory, runs of other users are left out.
 */
export async function* runSummaries(state: string, names?: readonly string[]): AsyncGenerator<RecordedRunSummary> {
  const newestFirst = (names ?? (await runNames(state))).toSorted().reverse();
  let found: RecordedRunSummary[] = [];
  for (let at = 0; at < newestFirst.length; at += OPEN_JOURNALS) {
    const batch = newestFirst.slice(at, at + OPEN_JOURNALS);
    const summaries = await Promise.all(batch.map(name => summaryOf(state, name)));
    found.push(...summaries.filter(summary => summary !== undefined));
    found.sort((a, b) => b.begunAtMs - a.begunAtMs || (a.run < b.run ? 1 : -1));
    // A name has only the second in which its run began, so the runs of that second wait for the next batch.
    const openSecond = secondOf(newestFirst[at + OPEN_JOURNALS] ?? '');
    yield* found.filter(({ run }) => secondOf(run) !== openSecond);
    found = found.filter(({ run }) => secondOf(run) === openSecond);
  }
}

export const listRecordedRuns = (state: string): Promise<readonly RecordedRunSummary[]> =>
  Array.fromAsync(runSummaries(state));

const secondOf = (run: string): string => run.slice(0, 'YYYYMMDD-HHMMSS'.length);

const timeInName = (run: string): number =>
  Date.parse(secondOf(run).replace(/^(....)(..)(..)-(..)(..)(..)$/, '$1-$2-$3T$4:$5:$6Z')) || 0;

async function summaryOf(state: string, run: string): Promise<RecordedRunSummary | undefined> {
  if (whyDistrusted(journalPath(state, run)) !== undefined) return undefined;
  try {
    return await readSummary(state, run);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error)) throw error;
    // The run is about to begin, or has just been deleted.
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined;
    const atMs = timeInName(run);
    return { run, outcome: 'unreadable', playbook: '', user: '', host: '', begunAtMs: atMs, lastAtMs: atMs, nodes: [] };
  }
}

/** The inputs with which the shipped playbooks take nodes. */
const NODE_INPUTS = ['node', 'nodes', 'from', 'away_from', 'to', 'replacement'];

/** Throws the file system's error, or Failure `invalid-journal`. */
async function readSummary(state: string, run: string): Promise<RecordedRunSummary> {
  const path = journalPath(state, run);
  const file = await open(path, 'r');
  try {
    const { size, birthtimeMs, mtimeMs } = await file.stat();
    const lines = file.readLines({ autoClose: false, start: 0 });
    const head: string[] = [];
    for await (const line of lines) if (head.push(line) === 2) break;
    const last = await lastLine(file, size);
    const { playbook, user, host, options } = parseJournalHeader(head[0] ?? '', path).about;
    const ended = last === undefined ? undefined : eventIn(last);
    const outcome = (await isLocked(join(state, 'runs', run))) ? 'running' : outcomeAfter(ended);
    const first = eventIn(head[1] ?? '');
    const times = { begunAtMs: first?.atMs ?? birthtimeMs, lastAtMs: ended?.atMs ?? mtimeMs };
    const { hosts = [], inputs = {} } = first?.type === 'run-started' ? first : {};
    const nodes = isShippedName(playbook) ? [...new Set(NODE_INPUTS.flatMap(name => namesIn(inputs[name])))] : hosts;
    return { run, outcome, playbook, user, host, ...times, nodes, note: options?.note };
  } finally {
    await file.close();
  }
}

/** Returns the outcome of a run whose process has ended, by the last event of its journal. */
export function outcomeAfter(last: StampedEvent | undefined): RunStatus {
  if (wasUndoneOnRequest(last)) return 'undone';
  return last?.type === 'run-ended' ? last.outcome : 'unfinished';
}

/** Returns undefined if the run has been deleted. */
export async function lastEventOf(state: string, run: string): Promise<StampedEvent | undefined> {
  await using file = await open(journalPath(state, run), 'r').catch(() => undefined);
  return file && eventIn((await lastLine(file, (await file.stat()).size)) ?? '');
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

/** Parses a line that `openJournal` wrote; undefined if it is incomplete. */
function eventIn(line: string): StampedEvent | undefined {
  const event: unknown = parseJson(line);
  return isRecord(event) && 'atMs' in event ? (event as StampedEvent) : undefined;
}
