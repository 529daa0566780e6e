import { introduce, writeChoice } from '../../core/commands/choice.ts';
import { Cancelled } from '../../core/failure.ts';
import type { ResumeCommandOptions } from '../../core/run-options.ts';
import { choicesToUndo, describeHalfDone } from '../../core/survey/half-done.ts';
import { withAcceptedEdits } from '../../history/accepted-edits.ts';
import { earlierRuns } from '../../history/recorded-runs.ts';
import { trustedStateDirectory } from '../../history/state.ts';
import { forConfirmation } from '../../io/ask.ts';
import { askYesNo } from '../../io/ask-yes-no.ts';
import { callerOf, withStateDirectory } from '../../io/command-line.ts';
import { exit, type Io } from '../../io/io.ts';
import { continuingCommand } from '../../project/run/resume-command.ts';
import type { JournalContents } from '../../runner/journal/read.ts';
import { undoableBlocks } from '../../runner/journal/undo-state.ts';
import { stateOfRun } from '../../runner/recovery/earlier-runs/run-state.ts';
import { recordedWayBack } from '../../runner/recovery/way-back.ts';
import { refuse } from '../choose-run.ts';
import { oneLine } from '../output/text/format.ts';
import { continueRun } from './resume.ts';

/** Implements `quorate undo RUN`: runs the `undo` sections of the blocks whose changes the run has left in effect. */
export async function undoCommand(process: Io, name: string, options: ResumeCommandOptions): Promise<number> {
  return await continueRun(process, name, options, {
    command: 'undo',
    refusal: refuseUnlessInEffect,
    confirm: (io, recorded) => confirmUndo(io, recorded, options),
  });
}

/** A change of members has no `undo` section, because other playbooks take it back. */
function otherWayBack(io: Io, { header, events }: JournalContents): string | undefined {
  const halfDone = recordedWayBack(events, events.findLast(event => event.type === 'membership')?.view);
  if (halfDone.length === 0) return undefined;
  const { inputs, options } = header.about;
  const name = typeof inputs.etcd_cluster === 'string' ? inputs.etcd_cluster : '';
  const caller = { ...callerOf(options), cluster: { name, isDefault: name === '' } };
  const lines = choicesToUndo(halfDone)
    .map(choice => writeChoice(choice, caller))
    .flatMap(choice => [`${oneLine(introduce(choice))}:`, `  ${oneLine(withStateDirectory(io, choice.command))}`]);
  return [oneLine(describeHalfDone(halfDone)), ...lines].join('\n    ');
}

async function refuseUnlessInEffect(
  io: Io,
  recorded: JournalContents & { readonly run: string },
): Promise<number | undefined> {
  const { run, events } = recorded;
  if (undoableBlocks(events).length === 0)
    return refuse(
      io,
      `the run ${run} has no changes that can be taken back`,
      otherWayBack(io, recorded) ?? `quorate runs show ${run} shows what the run did`,
    );
  const state = await stateOfRun({ ...recorded, outcome: 'unfinished' }, earlierRuns(trustedStateDirectory(io)));
  if (state === 'completed later')
    return refuse(io, `a later run has completed the work of ${run}`, 'make the opposite change with a new run');
  return undefined;
}

async function confirmUndo(
  io: Io,
  recorded: JournalContents & { readonly run: string },
  options: ResumeCommandOptions,
): Promise<number | undefined> {
  const { run, events } = recorded;
  if (options.yes) return undefined;
  const blocks = undoableBlocks(events).toReversed();
  const list = blocks.map(({ name }) => `  ${oneLine(name)}\n`).join('');
  const answer = await askYesNo(
    forConfirmation(io, options),
    `These changes of the run ${run} are in effect:\n${list}Take them back? Members may restart, one at a time.`,
  );
  if (answer === false) throw new Cancelled('the undo was not confirmed');
  if (answer === true) return undefined;
  const command = continuingCommand(io, ['undo', run, '--yes'], withAcceptedEdits(recorded), options);
  io.err.write(
    `quorate: there is no terminal to confirm the undo [not-confirmed]\n${list}  → to take these changes back: ${command}\n`,
  );
  return exit.refused;
}
