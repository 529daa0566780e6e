// Advice as data. The end of a run, `status`, `undo`, `runs show` and the report all offer their commands as choices.
import { withoutUndefined } from '../without-undefined.ts';
import { costOf } from './costs.ts';
import { type Caller, formatCommand, type NextCommand } from './next-command.ts';

/** A command that the user may type, and the reason to do so. */
export interface Choice {
  /** The goal or the condition, as the beginning of a sentence: "To start it", "If node003 may come back". */
  readonly purpose: string;
  /** A string is a complete line for a shell. */
  readonly command: NextCommand | string;
  /** The name of the member, if the command has only its ID. */
  readonly member?: string | undefined;
  /** A consequence that does not follow from the command alone, such as "node003 stays removed". */
  readonly consequence?: string | undefined;
  /** True if the command resumes or repeats the run, and so makes the planned changes that remain. */
  readonly continuesRun?: true | undefined;
}

/** A choice as events and views have it. */
export interface WrittenChoice {
  readonly purpose: string;
  readonly command: string;
  /** What the command destroys or interrupts, and its other consequences. */
  readonly cost?: string;
  readonly continuesRun?: true;
}

/** Writes the command for the caller's shell, and looks up its cost. */
export function writeChoice(
  { purpose, command, member, consequence, continuesRun }: Choice,
  caller: Caller = {},
): WrittenChoice {
  const line = typeof command === 'string' ? command : formatCommand(command, caller);
  const cost = [costOf(command, member), consequence].filter(Boolean).join('; ');
  return withoutUndefined({ purpose, command: line, cost: cost || undefined, continuesRun });
}

/** Returns the sentence that introduces the command, without its colon. */
export function introduce({ purpose, cost }: Pick<WrittenChoice, 'purpose' | 'cost'>): string {
  return cost === undefined ? purpose : `${purpose} (${cost})`;
}

/** Keeps the first choice for each command. A command may or may not have the state directory in front. */
export function withoutRepeats<T extends Pick<WrittenChoice, 'command'>>(choices: readonly T[]): T[] {
  const isSame = (a: T, b: T): boolean => a.command.endsWith(b.command) || b.command.endsWith(a.command);
  return choices.filter((choice, index) => choices.findIndex(other => isSame(choice, other)) === index);
}

/** Writes choices as one line, for the field `hint` of events and reports. */
export function choicesAsHint(choices: readonly WrittenChoice[]): string {
  return choices.map(choice => `${introduce(choice)}: ${choice.command}`).join('. ');
}
