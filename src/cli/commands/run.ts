import type { RunCommandOptions } from '../../core/run-options.ts';
import { runId, takeRunLocks } from '../../history/new-run.ts';
import { earlierRuns } from '../../history/recorded-runs.ts';
import { shareState } from '../../history/shared-state.ts';
import { deleteSpentValues } from '../../history/spent-values.ts';
import { trustedStateDirectory, withStateDirectory } from '../../history/state.ts';
import { exit, type Io } from '../../io/io.ts';
import { isShippedFile } from '../../io/playbook-paths.ts';
import { checkProcedure } from '../../project/check-procedure.ts';
import { planOf } from '../../project/plan.ts';
import { prepareRun } from '../../project/read-conventions.ts';
import { noteOnInputs } from '../../project/run/inputs-again.ts';
import { withOpenedConnections } from '../../project/run/left-records.ts';
import { withStampedFiles } from '../../project/run/local-files.ts';
import { owedHandlersOf } from '../../project/run/owed-handlers.ts';
import { shownInputsOf } from '../../project/run/recorded-inputs.ts';
import { continuingCommand } from '../../project/run/resume-command.ts';
import { runDeps } from '../../project/run/run-deps.ts';
import { journalHeaderOf } from '../../project/run/run-origin.ts';
import { suggestionsFor } from '../../project/run/suggestions.ts';
import { exitCode } from '../../runner/exit-code.ts';
import { createEventSink } from '../../runner/journal/event-sink.ts';
import { openJournal } from '../../runner/journal/write.ts';
import { comparableInputs, isRepeated } from '../../runner/recovery/earlier-runs/repeated-run.ts';
import { run } from '../../runner/run.ts';
import { withUnlockedKey } from '../../snapshots/unlock-key.ts';
import { checkStepTerminal } from '../step/prompts.ts';
import { terminalPrompts } from '../terminal-prompts.ts';
import { warnOfUnknownRisks } from '../unknown-risks.ts';
import { viewsOfRun } from '../views.ts';
import { printEndingWithoutInventory } from '../without-inventory.ts';

/** Implements `quorate run`. */
export async function runCommand(process: Io, name: string, given: RunCommandOptions): Promise<number> {
  if (!checkStepTerminal(process, given)) return exit.usage;
  const prepared = await prepareRun(process, name, given);
  if (!prepared) return exit.invalid;
  const { io, options } = prepared;
  warnOfUnknownRisks(io, options.allow);
  const startMs = io.clock.now();
  const onBcmError = (message: string) => printEndingWithoutInventory(io, message, io.clock.now() - startMs);
  const loaded = await planOf(io, name, { ...options, onBcmError });
  if (typeof loaded === 'number') return loaded;
  if (!(await checkProcedure(io, loaded, options))) return exit.invalid;
  const { plan, inventory } = loaded;
  if (!options.check) await shareState(io, inventory);
  const unlocked = withUnlockedKey(io, loaded.inputs.values.offsite_key);
  const state = trustedStateDirectory(io);
  const id = runId(io, plan);
  const about = await journalHeaderOf(io, { id, playbook: name }, options, loaded);
  const shownInputs = await shownInputsOf(io, loaded);
  const locks = await withStateDirectory(state, () => takeRunLocks(io, state, id, options.check ? undefined : plan));
  if (!locks) return exit.locked;
  try {
    const interrupts = io.catchInterrupts();
    const shown = await viewsOfRun(io, options, loaded, interrupts);
    const journal = options.check
      ? undefined
      : await withStateDirectory(state, async () => openJournal(state, id, about));
    const eventSink = createEventSink(io.clock, journal, shown.views);
    const deps = runDeps(unlocked, {
      id,
      plan,
      inventory,
      eventSink,
      interrupts,
      options,
      prompts: terminalPrompts(io, shown, { options, interrupts }),
      shownInputs,
      suggestions: await suggestionsFor(io, id, about, given),
      repeated: await isRepeated(
        {
          plan,
          cwd: io.cwd,
          isShipped: isShippedFile(io, plan.source.name),
          inputs: comparableInputs(shownInputs, about),
        },
        earlierRuns(state),
      ),
      resume: journal && continuingCommand(io, ['resume', id], about, options.step ? { step: true } : {}),
      undoCommand: journal && continuingCommand(io, ['undo', id], about),
      noteOnInputs: noteOnInputs({ id, about, command: 'resume' }),
      owedHandlers: await owedHandlersOf(io, state, id, loaded),
    });
    const watched = journal ? withStampedFiles(deps, io.cwd, loaded.files) : deps;
    const { outcome } = await run(plan, withOpenedConnections(watched)).finally(() => eventSink.close());
    return exitCode(outcome);
  } finally {
    await locks.release();
    if (!options.check) await deleteSpentValues(io, state, id);
  }
}
