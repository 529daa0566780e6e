import type { DifferenceName, DifferenceUses } from '../../core/ansible/semantics.ts';
import { type Play, stepsOf, type Task, tasksOf, tasksOfPlay } from '../../core/plan.ts';
import type { Template } from '../../core/template.ts';

/** Finds the tasks whose timeouts, retries or items can have another effect than in Ansible. */
export function failureUses(play: Play): DifferenceUses {
  const withRescue = [...stepsOf(play.tasks)].flatMap(({ step }) =>
    step.kind === 'block' && step.rescue.length > 0 ? step.body : [],
  );
  const rescued = new Set(tasksOf(withRescue));
  return [...tasksOfPlay(play)].flatMap(task => {
    const goesOn = task.ignoreErrors !== undefined || rescued.has(task) || play.forceHandlers === true;
    return [...differencesOf(task, goesOn)].map(name => [name, task.span] as const);
  });
}

/** `goesOn` is true if tasks or handlers can still run after this task has failed. */
function* differencesOf(task: Task, goesOn: boolean): Generator<DifferenceName> {
  const { timeout, retries, until, failedWhen, register, loop, notify, notifyLate = [] } = task;
  const isJudged = retries !== undefined || until.length > 0 || failedWhen !== undefined;
  if (timeout && !isZero(timeout) && (isJudged || (goesOn && register !== undefined))) yield 'timeouts';
  if (retries && until.length > 0 && (!retries.literal || isZero(retries))) yield 'no-retries';
  if (loop && goesOn && notify.length + notifyLate.length > 0) yield 'failed-loops';
  const usesRegister = (template: Template): boolean => template.uses().some(({ name }) => name === register);
  if (loop && [...task.when, task.args].some(usesRegister)) yield 'item-results';
}

const isZero = (template: Template): boolean => template.literal && template.render({ get: () => undefined }) === 0;
