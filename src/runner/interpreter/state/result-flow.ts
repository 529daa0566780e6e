// Knows which tasks use the results of which others. A resume needs that to read again what a failed check rests on.

import { isPartOf, type Status, type Where } from '../../../core/event.ts';
import { declaresReadOnly, type Task } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import { byPosition } from '../../journal/positions.ts';
import { isAtOrAfter } from '../../journal/rewind.ts';
import type { VariableScope } from '../variables/scope.ts';

/** A task of the user's that the pass has reached. */
export interface ReachedTask {
  readonly task: Task;
  readonly name: string;
  /** The variables of one of its hosts. */
  readonly names: VariableScope;
  /** Its own conditions, and those of the blocks and includes around it. */
  readonly conditions: readonly Template[];
}

export class ResultFlow {
  readonly #reached = new Map<string, ReachedTask>();
  /** The same tasks in the order of the playbook. It is computed when it is needed. */
  #sorted: readonly ReachedTask[] | undefined;
  /** For each position, the hosts on which it was skipped. */
  readonly #skipped = new Map<string, Set<string>>();
  readonly #passed = new Set<string>();
  readonly #rescued: Where[] = [];

  noteStart(reached: ReachedTask): void {
    this.#sorted = undefined;
    this.#reached.set(reached.task.id, reached);
  }

  noteEnd(where: Where, status: Status): void {
    if (status === 'rescued') this.#rescued.push(where);
    if (status === 'skipped') this.#skipped.getOrInsert(where.task, new Set()).add(where.host);
    // A host passes a `fail` by skipping it.
    const hasPassed = status === 'ok' || status === 'changed' || (status === 'skipped' && where.module === 'fail');
    if (where.item === undefined && hasPassed) this.#passed.add(where.task);
  }

  taskAt(position: string): ReachedTask | undefined {
    return this.#reached.get(position);
  }

  /** Returns the tasks that stand before a position, in their order. Handlers count as the first tasks of their play. */
  before(position: string | undefined): readonly ReachedTask[] {
    this.#sorted ??= [...this.#reached.values()].sort((a, b) => byPosition(a.task.id, b.task.id));
    return this.#sorted.filter(({ task }) => position === undefined || !isAtOrAfter({ task: task.id }, position));
  }

  wasSkipped(position: string, host: string): boolean {
    return this.#skipped.get(position)?.has(host) === true;
  }

  /** True if the task has succeeded on some host, or for some item of a loop around it. */
  hasPassed(position: string): boolean {
    return this.#passed.has(position);
  }

  /** Returns the latest failure on a host that the `rescue` section of this block has handled. */
  rescuedIn(block: string, host: string): Where | undefined {
    return this.#rescued.findLast(where => where.host === host && isPartOf(where.task, block));
  }

  /** Returns the tasks whose results a task uses in any way. */
  sourcesOf({ task, names, conditions }: ReachedTask): readonly ReachedTask[] {
    const { args, loop, until, failedWhen = [], environment = [] } = task;
    const templates = [...conditions, args, ...until, ...failedWhen, ...environment, ...(loop ? [loop.list] : [])];
    return this.sourcesOfTemplates(templates, names, task.id);
  }

  /**
   * Returns the tasks whose results some templates use, in their order. That includes each `set_fact` in between.
   * `position` is that of the step with the templates.
   */
  sourcesOfTemplates(templates: readonly Template[], names: VariableScope, position: string): readonly ReachedTask[] {
    const earlier = this.before(position);
    const direct = [...names.dependenciesOf(templates).results].flatMap(name => producersOf(name, earlier));
    const all = new Set(direct);
    for (const source of new Set(direct))
      if (isDerived(source.task)) for (const further of this.sourcesOf(source)) all.add(further);
    return earlier.filter(reached => all.has(reached));
  }
}

/** True for a task such as `set_fact`, whose variables follow from other variables. */
export const isDerived = ({ module }: Task): boolean => module.kind === 'control' && module.namesFacts === true;

export const canChange = (task: Task): boolean =>
  (task.module.kind === 'act' || task.module.kind === 'converge') && !declaresReadOnly(task);

/** A register is overwritten even by a skipped task, but a fact may come from any of the tasks that name it. */
function producersOf(name: string, earlier: readonly ReachedTask[]): readonly ReachedTask[] {
  const registering = earlier.findLast(({ task }) => task.register === name);
  const setting = earlier.filter(({ task }) => isDerived(task) && task.args.entries?.some(([key]) => key === name));
  if (registering || setting.length > 0) return registering ? [registering, ...setting] : setting;
  return name.startsWith('ansible_') ? earlier.filter(({ task }) => task.module.setsFacts) : [];
}
