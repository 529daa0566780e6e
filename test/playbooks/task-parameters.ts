// Records the parameters with which each task of a run is executed. The events of a run do not have them.
import type { StampedEvent } from '../../src/core/event.ts';
import type { Plan, Step, Task } from '../../src/core/plan.ts';
import type { Scope } from '../../src/core/template.ts';
import type { Value } from '../../src/core/value.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';

type TaskStarted = Extract<StampedEvent, { type: 'task-started' }>;

/** The parameters that a task was rendered with, by the event of its start. A loop has those of each item. */
export type TaskParameters = ReadonlyMap<StampedEvent, readonly Value[]>;

export interface ParameterRecorder {
  readonly parameters: TaskParameters;
  /** The options that make `runOn` record. */
  readonly options: { readonly at: AtMoment; editPlan(plan: Plan): Plan };
}

export function recordParameters(): ParameterRecorder {
  const parameters = new Map<StampedEvent, Value[]>();
  let running: TaskStarted | undefined;

  const at: AtMoment = moment => {
    if (!('event' in moment) || moment.event.type !== 'task-started') return undefined;
    running = moment.event;
    parameters.set(running, []);
    return undefined;
  };

  const withRecording = (task: Task): Task => {
    const render = (scope: Scope): Value => {
      const value = task.args.render(scope);
      // The dry run, and the runner when it reads ahead, also render the parameters of tasks that have not started.
      if (running?.task === task.id) parameters.get(running)?.push(value);
      return value;
    };
    return { ...task, args: { ...task.args, render } };
  };

  const editPlan = (plan: Plan): Plan => ({
    ...plan,
    plays: plan.plays.map(play => ({ ...play, tasks: mapTasks(play.tasks, withRecording) })),
  });
  return { parameters, options: { at, editPlan } };
}

function mapTasks(steps: readonly Step[], edit: (task: Task) => Task): Step[] {
  return steps.map(step => {
    if (step.kind === 'task') return edit(step);
    if (step.kind === 'include') return { ...step, body: mapTasks(step.body, edit) };
    if (step.kind !== 'block') return step;
    return {
      ...step,
      body: mapTasks(step.body, edit),
      rescue: mapTasks(step.rescue, edit),
      always: mapTasks(step.always, edit),
      undo: mapTasks(step.undo, edit),
    };
  });
}
