import { withAcceptedEdits } from '../../history/accepted-edits.ts';
import { runWithPendingHandlers } from '../../history/pending-handlers.ts';
import type { Io } from '../../io/io.ts';
import { withAnswers } from '../../runner/recovery/resume/advice/way.ts';
import { HANDLERS } from '../../runner/recovery/resume/starting-point.ts';
import type { OwedHandlers } from '../../runner/run-deps.ts';
import type { LoadedPlan } from './loaded-plan.ts';
import { continuingCommand } from './resume-command.ts';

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
  const resume = continuingCommand(io, ['resume', journal.run], withAcceptedEdits(journal));
  const command = withAnswers(resume, { from: HANDLERS });
  return { run: journal.run, pending, command };
}
