// Decides how a run that has stopped is finished or taken back, for its last lines, for `undo` and for `status`.
import type { NextRun } from '../commands/next-command.ts';
import type { HalfDone } from './half-done.ts';

/** A stopped run, with those of its commands that the caller can give. */
interface StoppedRun<Command> {
  /** Absent if there is nothing to resume. */
  readonly resume?: Command | undefined;
  /** A new run with the same inputs. Unlike a resume, it does not trust the steps that have succeeded once. */
  readonly again?: Command | undefined;
  /** Present if changes of blocks with an `undo` section are in effect. */
  readonly undo?: Command | undefined;
  readonly isResumeInVain?: boolean;
  /** The result of `findWayBack`. */
  readonly halfDone: readonly HalfDone[];
}

export interface Ways<Command> {
  readonly on: Command | undefined;
  /** The commands that lead back, in order. */
  readonly back: readonly (Command | NextRun)[];
}

export function findWays<Command = never>({
  resume,
  again,
  undo,
  isResumeInVain,
  halfDone,
}: StoppedRun<Command>): Ways<Command> {
  return {
    on: isResumeInVain ? (again ?? resume) : (resume ?? again),
    back: undo === undefined ? halfDone.map(({ playbook, inputs }) => ({ playbook, inputs })) : [undo],
  };
}
