// Plays the user, who reads the printed choices and types the first one whose condition fits.
import type { Knowledge, Repair } from './story.ts';

export interface PrintedChoice {
  /** The purpose or condition, without the cost in parentheses. It is empty in releases that print none. */
  readonly condition: string;
  readonly cost: string;
  readonly command: string;
}

/** An indented command. Its condition is either before it, after an arrow, or on the line above. */
const CHOICE = /^(?:(?<above>.*):\n)? +(?:→ (?<beside>.*): )?(?<command>(?:\w+=\S+ )*quorate (?:resume|run) .*)$/gm;

export function readChoices(screen: string): readonly PrintedChoice[] {
  return [...screen.matchAll(CHOICE)].map(({ groups = {} }) => ({
    condition: (groups.beside ?? groups.above ?? '').replace(/ \(.*\)$/, ''),
    cost: / \((.*)\)$/.exec(groups.above ?? '')?.[1] ?? '',
    command: groups.command ?? '',
  }));
}

/** `failed` has the commands that have failed since the last repair. */
export function choose(
  choices: readonly PrintedChoice[],
  user: Repair,
  failed: readonly string[],
): PrintedChoice | undefined {
  if (choices.length === 1) return choices[0];
  const fitting = choices.filter(choice => fits(choice, choices, user));
  // Everybody has repaired something, so without a better choice the user tries the resume that asks for no more.
  const plain = choices.find(({ condition }) => condition.startsWith('When the cause is repaired'));
  return fitting.find(({ command }) => !failed.includes(command)) ?? fitting[0] ?? plain;
}

/** A user who reads that a choice would repeat a task that must run only once follows the note on that, if there is one. */
export function asTyped({ command, cost }: PrintedChoice, screen: string, { onlyOnce }: Repair): string {
  const isWarned = onlyOnce !== undefined && cost.includes(onlyOnce) && screen.includes('--assume-done TASK keeps');
  return isWarned ? `${command} --assume-done '${onlyOnce}'` : command;
}

function fits(choice: PrintedChoice, choices: readonly PrintedChoice[], user: Repair): boolean {
  const { condition, command } = choice;
  const knows = (fact: Knowledge): boolean => user.knows.includes(fact);
  const choicesWith = (words: string) => choices.filter(other => other.condition.includes(words));
  if (condition.includes('was bad')) {
    const ofBadTask = choicesWith('was bad').find(other => user.badTask && other.condition.includes(user.badTask));
    return knows('work-was-bad') && (ofBadTask ?? choice) === choice;
  }
  if (condition.includes('by hand')) return knows('done-by-hand');
  if (condition.includes('the edit')) {
    if (choicesWith('the edit').length === 1) return true;
    return knows(command.includes('--from') ? 'edit-must-reach-completed-tasks' : 'edit-spares-completed-tasks');
  }
  if (/cause is repaired|\bread\b.* again/i.test(condition)) return knows('cause-is-repaired');
  // Release 0.13.0 offers a new run with these words after an edit.
  if (condition.includes('correct that too')) return knows('edit-must-reach-completed-tasks');
  // The remaining choices with these options decide on a change that may have been reversed.
  if (command.includes('--repeat')) return knows('change-was-reversed');
  if (command.includes('--assume-done')) return !knows('change-was-reversed');
  return true;
}
