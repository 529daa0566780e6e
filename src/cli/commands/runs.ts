import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { countOf } from '../../core/units/count-of.ts';
import { findRuns, type RunFilter } from '../../history/find-runs.ts';
import { journalOf } from '../../history/recorded-runs.ts';
import { listRecordedRuns, type RecordedRunSummary } from '../../history/run-summaries.ts';
import { isLocked, trustedStateDirectory } from '../../history/state.ts';
import { askYesNo } from '../../io/ask-yes-no.ts';
import { exit, type Io, printJson, wantsColour } from '../../io/io.ts';
import { printIfPassive } from '../../project/inventory/passive-head.ts';
import { listedInputs } from '../../runner/recovery/earlier-runs/earlier-run.ts';
import { stateByOutcome } from '../../runner/recovery/earlier-runs/run-state.ts';
import { recordedEnding } from '../output/ending/ending.ts';
import { historyOf } from '../output/history.ts';
import { renderHistory, renderRuns } from '../output/runs.ts';
import { painter } from '../output/text/paint.ts';
import { withVisibleText } from '../output/text/visible-events.ts';

interface AsJson {
  readonly json?: true;
}

interface ListOptions extends AsJson, RunFilter {
  readonly all?: true;
}

/** Implements `quorate runs`. A terminal gets the newest runs that fit on it, and anything else gets all. */
export async function listRuns(io: Io, { json, all, ...filter }: ListOptions): Promise<number> {
  const state = trustedStateDirectory(io);
  const columns = io.out.isTTY ? io.out.columns || 80 : undefined;
  const rows = io.out.isTTY && !json && !all ? io.out.rows || 24 : undefined;
  const runs: RecordedRunSummary[] = [];
  for await (const run of findRuns(state, filter)) if (runs.push(run) === rows) break;
  if (json) printJson(io, runs);
  else if (runs.length === 0) {
    await printIfPassive(io);
    io.out.write(`there are no ${Object.keys(filter).length > 0 ? 'such ' : ''}runs in ${state}\n`);
  } else io.out.write(renderRuns(withVisibleText(runs), painter(wantsColour(io.out, io.env)), columns, rows));
  return exit.done;
}

/** Implements `quorate runs show RUN`. */
export async function showRun(
  io: Io,
  name: string,
  { json, verbose }: AsJson & { readonly verbose?: true },
): Promise<number> {
  const state = trustedStateDirectory(io);
  const journal = await journalOf(io, state, name);
  if (!journal) return exit.invalid;
  const { run, header, events, torn } = journal;
  const running = await isLocked(join(state, 'runs', run));
  const { version, user, host, playbook, options } = header.about;
  const inputs = listedInputs(journal);
  const { note } = options;
  const history = { run, playbook, user, host, version, note, inputs, running, torn, ...historyOf(events, verbose) };
  if (json) {
    printJson(io, history);
    return exit.done;
  }
  const size = io.out.isTTY ? { columns: io.out.columns || 80, rows: io.out.rows || 24 } : {};
  const ending = running ? undefined : recordedEnding(withVisibleText(events));
  const paint = painter(wantsColour(io.out, io.env));
  io.out.write(renderHistory(withVisibleText(history), { ...size, paint, ending, verbose: verbose === true }));
  return exit.done;
}

interface PruneOptions extends AsJson {
  readonly keep?: number;
  readonly olderThan?: number;
  readonly unfinished?: true;
  readonly yes?: true;
}

const DAY_MS = 24 * 60 * 60_000;
/** The number of runs to keep by default. */
const KEEP = 50;

/** Implements `quorate runs prune`: deletes completed runs, oldest first; others only with `--unfinished`. */
export async function pruneRuns(io: Io, options: PruneOptions): Promise<number> {
  const state = trustedStateDirectory(io);
  const gone = runsToPrune(await listRecordedRuns(state), options, io.clock.now());
  if (gone.length > 0 && !(await confirmPruning(io, gone, options))) return exit.refused;
  for (const { run } of gone) await rm(join(state, 'runs', run), { recursive: true });
  const names = gone.map(({ run }) => run);
  if (options.json) printJson(io, names);
  else io.out.write(`${[...names, `deleted ${countOf(gone.length, 'run')}`].join('\n')}\n`);
  return exit.done;
}

/** Without a terminal nobody is asked, so that a timer can prune. */
async function confirmPruning(io: Io, gone: readonly RecordedRunSummary[], { yes }: PruneOptions): Promise<boolean> {
  const unfinished = gone.filter(({ outcome }) => stateByOutcome(outcome) !== 'finished').length;
  const ofThem = unfinished === 0 ? '' : ` (${unfinished} unfinished)`;
  io.err.write(`This deletes ${countOf(gone.length, 'run')}${ofThem}; no report can be made of a deleted run.\n`);
  if (yes || (await askYesNo(io, 'Go on?')) !== false) return true;
  io.err.write('nothing was deleted\n');
  return false;
}

/** Selects the runs to delete from a list with the newest first. Never selects an active run. */
export function runsToPrune(
  runs: readonly RecordedRunSummary[],
  { keep, olderThan, unfinished }: PruneOptions,
  nowMs: number,
): readonly RecordedRunSummary[] {
  const kept = keep ?? (olderThan === undefined ? KEEP : 0);
  const old = ({ lastAtMs }: RecordedRunSummary) => olderThan === undefined || nowMs - lastAtMs > olderThan * DAY_MS;
  const may = ({ outcome }: RecordedRunSummary) =>
    unfinished ? stateByOutcome(outcome) !== 'running' : stateByOutcome(outcome) === 'finished';
  return runs.slice(kept).filter(run => may(run) && old(run));
}
