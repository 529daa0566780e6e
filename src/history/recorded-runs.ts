import { stat } from 'node:fs/promises';
import { Failure } from '../core/failure.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import type { Io } from '../io/io.ts';
import { printFailure } from '../io/print-diagnostics.ts';
import { whyDistrusted } from '../io/trust.ts';
import { canContinue } from '../runner/journal/can-continue.ts';
import type { Header } from '../runner/journal/format.ts';
import { withShortOutput } from '../runner/journal/long-output.ts';
import { type Abridge, type JournalContents, readJournal } from '../runner/journal/read.ts';
import { type EarlierRun, listedInputs } from '../runner/recovery/earlier-runs/earlier-run.ts';
import { isDeclined, stateByOutcome, stateOfRun } from '../runner/recovery/earlier-runs/run-state.ts';
import { withAcceptedEdits } from './accepted-edits.ts';
import { journalPath, type RecordedRunSummary, runNames, runSummaries, valuesPath } from './run-summaries.ts';

/** Yields the runs in a state directory together with their journals. */
export async function* earlierRuns(state: string): AsyncGenerator<EarlierRun> {
  for await (const { run, outcome } of runSummaries(state)) {
    if (outcome === 'unreadable') continue;
    const journal = await readableJournal(state, run);
    if (journal) yield { ...journal, run, outcome };
  }
}

/** Reads a journal like `readJournal`. Throws Failure `untrusted-file` if another user could have written it. */
async function readTrusted(
  state: string,
  run: string,
  abridge?: Abridge,
  read = readJournal,
): Promise<JournalContents> {
  const why = whyDistrusted(journalPath(state, run)) ?? whyDistrusted(valuesPath(state, run));
  if (why === undefined) return await read(state, run, abridge);
  throw new Failure('untrusted-file', `the journal of the run ${run} is not read, because ${why}`, {
    note: 'the user who started the run can resume it; or run its playbook',
  });
}

/**
 * Resolves a run's full name, a suffix of its name, or `last` to the run's ID. Throws Failure if several runs match.
 */
async function runNamed(state: string, name: string): Promise<string> {
  const names = await runNames(state);
  if (name === '' || names.includes(name)) return name;
  if (name === 'last') {
    const { value: newest } = await runSummaries(state, names).next();
    if (newest) return newest.run;
    throw new Failure('file-not-found', `there are no runs in ${state}`);
  }
  const matching = names.filter(run => run.endsWith(name));
  const [meant = name, ...others] = await Array.fromAsync(runSummaries(state, matching), ({ run }) => run);
  if (others.length === 0) return meant;
  throw new Failure('invalid-value', `the names of ${others.length + 1} runs end in ${name}`, {
    note: `type more of the name; the latest two are ${meant} and ${others[0]}`,
  });
}

/** If a journal is larger than this, long output is shown only in part. */
const MAX_SHOWN_BYTES = 64 * 2 ** 20;

const sizeOf = async (path: string): Promise<number> => (await stat(path).catch(() => undefined))?.size ?? 0;

/** Reads the journal of the run that a user names. If that fails, prints why and returns undefined. */
export async function journalOf(
  io: Io,
  state: string,
  name: string,
  abridge?: Abridge,
  read = readJournal,
): Promise<(JournalContents & { readonly run: string }) | undefined> {
  try {
    const run = await runNamed(state, name);
    const size = (await sizeOf(journalPath(state, run))) + (await sizeOf(valuesPath(state, run)));
    const forDisplay = size > MAX_SHOWN_BYTES ? withShortOutput : undefined;
    return { ...(await readTrusted(state, run, abridge ?? forDisplay, read)), run };
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    printFailure(io, error);
    return undefined;
  }
}

export interface OpenRun extends RecordedRunSummary {
  readonly inputs: Header['about']['inputs'];
  /** The names of the inputs that a resume needs again. */
  readonly secrets: readonly string[];
  readonly isDeclined: boolean;
  /** True if only an older version can resume it. */
  readonly isOutdated: boolean;
}

/**
 * Yields the runs that did not succeed, newest first, followed by the active runs, whose lock identifies their process.
 * Runs that were taken back, or that a later run has completed or made obsolete, are left out. No journal is read twice.
 */
export async function* unfinishedRuns(state: string): AsyncGenerator<OpenRun> {
  const active: OpenRun[] = [];
  const later: RecordedRunSummary[] = [];
  const journals = new Map<string, EarlierRun | undefined>();
  const read = async ({ run, outcome }: RecordedRunSummary): Promise<EarlierRun | undefined> => {
    if (outcome === 'unreadable' || journals.has(run)) return journals.get(run);
    const journal = await readableJournal(state, run, withoutResult);
    return journals.set(run, journal && { ...journal, run, outcome }).get(run);
  };
  async function* laterRuns(): AsyncGenerator<EarlierRun> {
    for (const summary of later) yield* [await read(summary)].filter(run => run !== undefined);
  }
  for await (const summary of runSummaries(state)) {
    later.push(summary);
    if (stateByOutcome(summary.outcome) === 'finished') continue;
    const journal = await read(summary);
    const found = journal && (await stateOfRun(journal, laterRuns()));
    if (found === 'taken back' || found === 'completed later' || found === 'obsolete') continue;
    const open = {
      ...summary,
      inputs: journal ? listedInputs(journal) : {},
      secrets: journal ? withAcceptedEdits(journal).secrets : [],
      isDeclined: isDeclined(journal?.events ?? []),
      isOutdated: journal !== undefined && !canContinue(journal.header),
    };
    if (summary.outcome === 'running') active.push(open);
    else yield open;
  }
  yield* active;
}

/** The state of a run does not depend on the results of its tasks, which are most of its journal. */
export const withoutResult: Abridge = event => (event.type === 'ended' ? { ...event, result: {}, facts: {} } : event);

/** Reads a journal, truncating long output. Returns undefined if the run was deleted or its journal is damaged. */
export async function readableJournal(
  state: string,
  run: string,
  abridge: Abridge = withShortOutput,
): Promise<JournalContents | undefined> {
  return await orNothing(() => readTrusted(state, run, abridge));
}
