// A suggested command as data. The end of a run, `status`, `undo`, `runs show` and the report all offer choices.

import { withoutUndefined } from '../without-undefined.ts';
import { costOf } from './costs.ts';
import { type Caller, formatCommand, type NextCommand, type NextRun, STATUS } from './next-command.ts';

/** A command that the user may type, and the reason to do so. */
export interface Choice {
  /** The goal or the condition, as the beginning of a sentence: "To start it", "If node003 may come back". */
  readonly purpose: string;
  /** A string is a complete line for a shell. */
  readonly command: NextCommand | RunAgain | string;
  /** The name of the member, if the command has only its ID. */
  readonly member?: string | undefined;
  /** A cost that the table of costs cannot know, such as "node003 stays removed". */
  readonly cost?: string | undefined;
  /** True if the command resumes or repeats the run, and so makes the planned changes that remain. */
  readonly continuesRun?: true | undefined;
  /**
   * Set if the run would only fail again, so that its end offers this command instead. A run that has changed something
   * still has to be finished, and is offered too, unless this is `always`.
   */
  readonly replacesRun?: true | 'always' | undefined;
}

/** The command line of the present run, for a failure that a resume would not get past. */
export interface RunAgain {
  /** Further options, as they are typed. */
  readonly againWith: string;
  /** The risks that these options accept. */
  readonly allow?: readonly string[] | undefined;
}

/** A choice as events and views have it. */
export interface WrittenChoice {
  readonly purpose: string;
  readonly command: string;
  /** What the command destroys or interrupts, and its other consequences. */
  readonly cost?: string;
  readonly continuesRun?: true;
  /** True if `cost` has all that the remaining changes of the run destroy. */
  readonly costCoversPlan?: true;
}

export const offer = (purpose: string, command: Choice['command']): Choice => ({ purpose, command });

export const seeStatus = (purpose = 'To see what the cluster needs'): Choice => offer(purpose, STATUS);

/** Offers `status` in place of another attempt. */
export const ONLY_STATUS: Choice = { ...seeStatus(), replacesRun: true };

/** Offers a new run, with further options if it needs any. */
export function runAgain(againWith = '', allow?: readonly string[]): Choice {
  const condition = againWith === '' ? 'When the cause is repaired' : `If ${againWith} is right`;
  return { purpose: `${condition}, run it again`, command: { againWith, allow }, continuesRun: true };
}

export const isRunAgain = (command: Choice['command']): command is RunAgain =>
  typeof command === 'object' && 'againWith' in command;

/** Returns the run of a shipped playbook that a command is, if it is one. */
export const runIn = (command: Choice['command'] | undefined): NextRun | undefined =>
  typeof command === 'object' && 'playbook' in command ? command : undefined;

/** Writes the command for the caller's shell, and looks up its cost. */
export function writeChoice(choice: Choice, caller: Caller = {}): WrittenChoice {
  const { purpose, command, member, continuesRun } = choice;
  const written = (line: string, usualCost?: string): WrittenChoice => {
    const cost = [usualCost, choice.cost].filter(Boolean).join('; ');
    return withoutUndefined({ purpose, command: line, cost: cost || undefined, continuesRun });
  };
  if (typeof command === 'string') return written(command);
  if (!isRunAgain(command)) return written(formatCommand(command, caller), costOf(command, member));

  const { line = '', playbook = '', inputs, allow = [] } = caller.run ?? {};
  const cost = costOf({ playbook, inputs, allow: [...allow, ...(command.allow ?? [])] });
  const costCoversPlan = costOf({ playbook, inputs }) === undefined ? undefined : true;
  return withoutUndefined({ ...written(`${line} ${command.againWith}`.trim(), cost), costCoversPlan });
}

/** Returns the sentence that introduces the command, without its colon. */
export function introduce({ purpose, cost }: Pick<Choice, 'purpose' | 'cost'>): string {
  return cost === undefined ? purpose : `${purpose} (${cost})`;
}

/** Keeps the first choice for each command. */
export function withoutRepeats<T extends Pick<WrittenChoice, 'command'>>(choices: readonly T[]): T[] {
  return choices.filter((choice, index) => choices.findIndex(other => other.command === choice.command) === index);
}
