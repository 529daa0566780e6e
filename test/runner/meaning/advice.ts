// Once the cause of a failure is gone, following the printed commands must finish the playbook in at most two steps.
import type { Plan } from '../../../src/core/plan.ts';
import { type Trial, trial } from './trial.ts';

const MAX_STEPS = 2;
export const NEW_RUN = 'quorate run site.yml';

/** Returns the first printed command that continues the work. */
export function adviceOf({ end: { next, choices = [] } }: Trial): string | undefined {
  return [...next, ...choices.map(({ command }) => command)].find(command => command !== 'quorate status');
}

export const advisesNewRun = (run: Trial): boolean => adviceOf(run) === NEW_RUN;

/** Types a printed command on the hosts as a run has left them. */
export function typeCommand(plan: Plan, after: Trial, command: string): Promise<Trial> {
  if (command === NEW_RUN) return trial(plan, { ...after, journal: [] });
  const valuesOf = (option: string): string[] => command.split(' ').filter((_, at, words) => words[at - 1] === option);
  return trial(plan, after, { repeat: valuesOf('--repeat'), assumeDone: valuesOf('--assume-done') });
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
