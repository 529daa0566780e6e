// Once the cause of a failure is gone, following the printed commands must finish the playbook in at most two steps.
import { introduce } from '../../../src/core/commands/choice.ts';
import type { Plan } from '../../../src/core/plan.ts';
import { type Trial, type TrialOptions, trial } from './trial.ts';

const MAX_STEPS = 2;
export const NEW_RUN = 'quorate run site.yml';

/** Returns the first printed command that continues the work. */
export function adviceOf({ end: { advice } }: Trial): string | undefined {
  return advice?.choices.map(({ command }) => command).find(command => command !== 'quorate status');
}

/** Returns the printed resumes, each as its condition, its cost and its options. */
export function waysOf({ end: { advice } }: Trial): readonly string[] {
  const resumes = advice.choices.filter(({ command }) => command.startsWith('quorate resume'));
  return resumes.map(choice => `${introduce(choice)}:${choice.command.replace('quorate resume r1', '')}`);
}

/** Returns the printed command whose condition has these words. */
export const commandFor = ({ end: { advice } }: Trial, words: string): string =>
  advice.choices.find(({ purpose }) => purpose.includes(words)).command;

export const advisesNewRun = (run: Trial): boolean => adviceOf(run) === NEW_RUN;

function optionsOf(command: string): TrialOptions {
  const valuesOf = (option: string): string[] => command.split(' ').filter((_, at, words) => words[at - 1] === option);
  const start = { from: valuesOf('--from')[0], onlyFailed: command.includes('--only-failed') };
  return { ...start, repeat: valuesOf('--repeat'), assumeDone: valuesOf('--assume-done') };
}

/** Returns the options of the advised resume, without any answer to a doubt. The last such choice repeats no change. */
export function advisedOptions(run: Trial): TrialOptions {
  return { ...optionsOf(run.end.choices?.at(-1)?.command ?? adviceOf(run) ?? ''), assumeDone: [] };
}

/** Types a printed command on the hosts as a run has left them. */
export function typeCommand(plan: Plan, after: Trial, command: string): Promise<Trial> {
  return command === NEW_RUN ? trial(plan, { ...after, journal: [] }) : trial(plan, after, optionsOf(command));
}

/** Follows the advice of a failed run. Returns the commands and the last error if they do not finish the playbook. */
export async function followAdvice(plan: Plan, failed: Trial): Promise<object | undefined> {
  const commands: string[] = [];
  let last = failed;
  for (let command = adviceOf(last); command && commands.length < MAX_STEPS; command = adviceOf(last)) {
    commands.push(command);
    last = await typeCommand(plan, last, command);
  }
  if (last.end.outcome === 'done') return undefined;
  return { why: 'the advice does not finish the playbook', first: failed.end.error, commands, error: last.end.error };
}
