// Decides from the text of a plan which of its tasks may affect the cluster.

import { orUndefined } from '../../core/limits/or-undefined.ts';
import type { ActModule } from '../../core/module.ts';
import {
  declaresReadOnly,
  type Plan,
  type Step,
  stepsOf,
  type Task,
  tasksOfPlan,
  tasksOfPlay,
} from '../../core/plan.ts';
import { sourceText } from '../../core/source.ts';
import { literalValue, type Template } from '../../core/template.ts';
import { isMap } from '../../core/value.ts';
import { needsGuard } from './planned-changes.ts';

/** True if a task can change a membership or stop a member, so that the planned changes must be shown first. */
export function needsConfirmation(plan: Plan): boolean {
  return plan.plays.some(play => readsLateSteps(play.tasks) || tasksOfPlay(play).some(mayAffectCluster));
}

/** True if some tasks are only known when they are reached: they may change the membership. */
function readsLateSteps(steps: readonly Step[]): boolean {
  return stepsOf(steps).some(step => step.kind === 'include' && step.late !== undefined);
}

/** True if the task may affect the cluster. A command is judged by its text, such as `systemctl restart etcd`. */
function mayAffectCluster({ module, args }: Task): boolean {
  if (module.kind !== 'converge' && module.kind !== 'act') return false;
  if (module.guarded || module.kind === 'converge') return module.guarded;
  // The task reports an error itself when it runs.
  return orUndefined(() => needsGuard(module.risks(paramsAsWritten(module, args), '', new Map()))) ?? false;
}

/** True if a play on one of these hosts has a task whose effect is unknown, such as a script. */
export function hasUnknownTasksOn(hosts: readonly string[], plan: Plan): boolean {
  const isUnknown = (task: Task): boolean => {
    const { module, args } = task;
    if (module.kind !== 'act' || declaresReadOnly(task)) return false;
    const params = paramsAsWritten(module, args);
    // A module with a check mode often has nothing to change, and the members then need not be read at all.
    if (module.foreseesExactly?.(params)) return false;
    const risks = orUndefined(() => module.risks(params, '', new Map()));
    return risks?.some(({ kind }) => kind === 'opaque') ?? true;
  };
  return plan.plays.some(play => play.hosts.some(host => hosts.includes(host)) && tasksOfPlay(play).some(isUnknown));
}

/** Returns the last task or handler that may change anything, or undefined if not all tasks are known yet. */
export function lastChangingTask(plan: Plan): Task | undefined {
  if (plan.plays.some(play => readsLateSteps(play.tasks))) return undefined;
  return tasksOfPlan(plan).findLast(({ module }) => module.kind === 'converge' || module.kind === 'act');
}

/** Returns the IDs of the tasks that are known to leave the cluster alone. */
export function harmlessTasks(plan: Plan): ReadonlySet<string> {
  return new Set(tasksOfPlan(plan).flatMap(task => (mayAffectCluster(task) ? [] : task.id)));
}

/** Returns a task's parameters with their expressions unevaluated, such as `ssh {{ node }} systemctl stop etcd`. */
function paramsAsWritten({ freeForm }: ActModule, args: Template): Parameters<ActModule['risks']>[0] {
  if (!args.literal) return freeForm === undefined ? {} : { [freeForm]: sourceText(args.span) };
  const params = literalValue(args) ?? null;
  return isMap(params) ? { ...params } : {};
}
