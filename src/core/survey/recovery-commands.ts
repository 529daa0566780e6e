// Chooses the commands that finish or roll back a stopped run. The run's summary, `undo` and `status` show them.
import type { Choice } from '../commands/choice.ts';
import { choicesToUndo, type HalfDone } from './half-done.ts';

/** A stopped run, with the commands that the caller can offer for it. */
interface StoppedRun<Command> {
  /** Absent if there is nothing to resume. */
  readonly resume?: Command | undefined;
  /** A new run with the same inputs. Unlike a resume, it does not trust the steps that have succeeded once. */
  readonly again?: Command | undefined;
  /** Present if changes of blocks with an `undo` section are in effect. */
  readonly undo?: string | undefined;
  readonly wouldResumeFail?: boolean;
  /** The result of `findWayBack`. */
  readonly halfDone: readonly HalfDone[];
  /** False if the last reading has found no quorum, without which no member can be removed. */
  readonly hasQuorum?: boolean;
  /** The hosts that do not answer, so that nothing can be started on them. */
  readonly offHosts?: readonly string[];
}

export interface RecoveryCommands<Command> {
  readonly on: Command | undefined;
  /** The commands that roll the run back as far as possible, in order. */
  readonly back: readonly Choice[];
}

export function recoveryCommands<Command = never>(run: StoppedRun<Command>): RecoveryCommands<Command> {
  const { resume, again, undo, wouldResumeFail, halfDone, hasQuorum, offHosts } = run;
  return {
    on: wouldResumeFail ? (again ?? resume) : (resume ?? again),
    back:
      undo === undefined
        ? choicesToUndo(halfDone, hasQuorum, offHosts)
        : [{ purpose: 'To take its changes back instead', command: undo }],
  };
}
