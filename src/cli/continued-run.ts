// Prepares another process of a recorded run: where it begins, and what the runner needs for it.

import { hostname } from 'node:os';
import type { RecordedRun } from '../core/recorded-run.ts';
import type { ResumeCommandOptions } from '../core/run-options.ts';
import { localFileStamps } from '../history/accepted-edits.ts';
import type { Io } from '../io/io.ts';
import { machineOf } from '../project/machine.ts';
import { acceptanceOf, changesSinceStart, editsOf } from '../project/run/changed-files.ts';
import { noteOnInputs, type Recorded } from '../project/run/inputs-again.ts';
import { changedAmong } from '../project/run/local-files.ts';
import { asBegunIn, type Replanned } from '../project/run/plan-again.ts';
import { continuingCommand } from '../project/run/resume-command.ts';
import { inventoryReader, type RunParts, runDeps } from '../project/run/run-deps.ts';
import { assemble } from '../runner/assemble.ts';
import { createEventSink } from '../runner/journal/event-sink.ts';
import { VERSION } from '../runner/journal/format.ts';
import type { JournalContents } from '../runner/journal/read.ts';
import { reachOfEdits } from '../runner/recovery/resume/advice/after-edits.ts';
import { HANDLERS, startingAt } from '../runner/recovery/resume/starting-point.ts';
import type { Answers, RunDeps } from '../runner/run-deps.ts';
import { confirmEdits } from './edited-run.ts';
import { printOpenReadings } from './open-readings.ts';

/** A recorded run that this process continues. */
export interface ContinuedRun extends Recorded, Pick<RunParts, 'suggestions' | 'interrupts' | 'shownInputs'> {
  readonly options: ResumeCommandOptions;
  readonly loaded: Replanned;
  readonly recordedRun: RecordedRun;
}

/** Builds the runner's dependencies for a process with these answers. Throws `InvalidStart`. */
export function depsOf(
  io: Io,
  { id, about, command, options, loaded, recordedRun, suggestions, interrupts, shownInputs }: ContinuedRun,
  answers: Answers,
  parts: Pick<RunParts, 'eventSink' | 'prompts' | 'acceptedEdits' | 'owedHandlers'>,
): RunDeps {
  const { plan, inventory } = loaded;
  const deps = runDeps(io, {
    ...parts,
    id,
    plan,
    inventory,
    interrupts,
    options: { ...about.options, ...options, ...answers, allow: options.allow ?? [] },
    suggestions,
    shownInputs,
    resume: continuingCommand(io, ['resume', id], loaded, options),
    undoCommand: continuingCommand(io, ['undo', id], loaded),
    recordedRun: startingAt(recordedRun, plan, answers),
    noteOnInputs: noteOnInputs({ id, about, command }),
  });
  const there = asBegunIn(io, about);
  return { ...deps, machine: machineOf(there), readInventory: inventoryReader(there, plan, about.options) };
}

/** Returns the user's answers, with those about any edits and readings. Returns undefined if one is missing. */
export async function decideStart(
  io: Io,
  continued: ContinuedRun,
  recorded: JournalContents,
): Promise<(Pick<RunDeps, 'acceptedEdits'> & { readonly answers: Answers }) | undefined> {
  const { id, about, command, options, loaded, interrupts } = continued;
  const differences = changesSinceStart(io, continued, loaded);
  const localFiles =
    command === 'resume' && about.host === hostname() ? await changedAmong(localFileStamps(recorded), id) : [];
  const given = { ...options, correctedInputs: loaded.inputWords };
  // This also checks `--from` before anything is shown.
  const silent = depsOf(io, continued, given, { eventSink: createEventSink(io.clock, undefined, []), prompts: {} });

  const edits = { ...editsOf(io, about, differences, localFiles), hasOtherMeaning: recorded.header.journal < VERSION };
  const hasTasksLeft = command === 'resume' && options.from !== HANDLERS;
  const reach = hasTasksLeft ? await reachOfEdits({ plan: loaded.plan, deps: silent, edits, assemble }) : undefined;
  const line = continuingCommand(io, [command, id], loaded, options);
  // A file that only the remaining tasks read may change like anything else in the world.
  const isEdited = differences.length > 0 || reach !== undefined || (options.acceptChanges && localFiles.length > 0);
  const found = { command, line, given, differences, localFiles, reach };
  const answers = isEdited ? await confirmEdits(io, found, interrupts.stop) : given;
  if (!answers || printOpenReadings(io, line, startingAt(continued.recordedRun, loaded.plan, answers), answers))
    return undefined;
  if (!isEdited || command === 'undo') return { answers };
  const acceptance = await acceptanceOf(io, continued, loaded, differences);
  return { answers, acceptedEdits: { ...acceptance, ...(reach && { tasks: reach.accepted }) } };
}
