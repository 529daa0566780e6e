import { withAcceptedEdits } from '../../history/accepted-edits.ts';
import { runWithPendingHandlers } from '../../history/pending-handlers.ts';
import { commandLine } from '../../io/command-line.ts';
import type { Io } from '../../io/io.ts';
import { withAnswers } from '../../runner/recovery/resume/advice/way.ts';
import { HANDLERS } from '../../runner/recovery/resume/starting-point.ts';
import type { OwedHandlers } from '../../runner/run-deps.ts';
import { changesSinceStart } from './changed-files.ts';
import type { LoadedPlan } from './loaded-plan.ts';

/** Returns the handlers that an earlier run of this playbook still owes, with the command that runs nothing but them. */
export async function owedHandlersOf(
  io: Io,
  state: string,
  own: string,
  loaded: LoadedPlan,
): Promise<OwedHandlers | undefined> {
  const found = await runWithPendingHandlers({ state, cwd: io.cwd, own }, loaded.plan);
  if (!found) return undefined;
  const { journal, pending } = found;
  const acceptChanges =
    changesSinceStart(io, { id: journal.run, about: withAcceptedEdits(journal) }, loaded).length > 0;
  const command = withAnswers(commandLine(io, ['resume', journal.run]), { from: HANDLERS, acceptChanges });
  return { run: journal.run, pending, command };
}
