// Deletes the output, items, facts and digests of the runs that no resume can need any more.

import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { messageOf } from '../core/failure.ts';
import { visibleLine } from '../core/visible.ts';
import type { Io } from '../io/io.ts';
import { HandlerLog } from '../runner/journal/pending-handlers.ts';
import type { JournalContents } from '../runner/journal/read.ts';
import { completesRun, stateByOutcome } from '../runner/recovery/earlier-runs/run-state.ts';
import { readableJournal, withoutResult } from './recorded-runs.ts';
import { lastEventOf, outcomeAfter, runNames, runSummaries, valuesPath } from './run-summaries.ts';

/**
 * Call this when a process of the run `own` has released its lock. Besides that run, it covers the earlier ones whose
 * work it has completed, and those that were killed just after their last event.
 */
export async function deleteSpentValues({ err }: Pick<Io, 'err'>, state: string, own: string): Promise<void> {
  const withValues = (await runNames(state)).filter(run => existsSync(valuesPath(state, run)));
  const summaries = await Array.fromAsync(runSummaries(state, withValues));
  // A full disk can keep a lock from being removed, and the summary of `own` then says that it still runs.
  const ownOutcome = outcomeAfter(await lastEventOf(state, own));
  let ownJournal: Promise<JournalContents | undefined> | undefined;
  const isCompletedByOwn = async (run: string): Promise<boolean> => {
    if (ownOutcome !== 'done' || run === own || playbookIn(run) !== playbookIn(own)) return false;
    ownJournal ??= readableJournal(state, own, withoutResult);
    const [later, earlier] = await Promise.all([ownJournal, readableJournal(state, run, withoutResult)]);
    return later !== undefined && earlier !== undefined && leavesNothingOf(later, earlier);
  };
  for (const { run, outcome: listed } of summaries) {
    const outcome = run === own ? ownOutcome : listed;
    if (outcome === 'running') continue;
    const isFinished = stateByOutcome(outcome) === 'finished' && !(await hasHandlersLeft(state, run));
    if (!isFinished && !(await isCompletedByOwn(run))) continue;
    await rm(valuesPath(state, run), { force: true }).catch((error: unknown) => {
      err.write(`quorate: warning: the values of a finished run were not deleted: ${visibleLine(messageOf(error))}\n`);
    });
  }
}

/** The name of a run has its time, its playbook and a random suffix. */
const playbookIn = (run: string): string => run.split('-').slice(2, -1).join('-');

/** `resume --from handlers` still needs the values of such a run. */
async function hasHandlersLeft(state: string, run: string): Promise<boolean> {
  const last = await lastEventOf(state, run);
  return last?.type === 'run-ended' && last.waiting !== undefined;
}

function leavesNothingOf(later: JournalContents, earlier: JournalContents): boolean {
  const handlers = HandlerLog.of(later.events);
  return completesRun(later, earlier) && HandlerLog.of(earlier.events).pending.every(one => handlers.hasRun(one));
}
