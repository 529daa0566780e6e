import { executionKey, type ManualTask, type Status, type Where } from '../../core/event.ts';
import type { ManualStep } from '../../core/manual-steps.ts';
import { isFinal } from '../../core/recorded-run.ts';

interface NotedTask extends ManualTask {
  /** The condition of the fallback to which the task belongs. */
  readonly onlyIf: string | undefined;
}

/** The commands with which a person could do the planned tasks. A dry run notes them, and the real run ticks them off. */
export class ManualTasks {
  /** By execution, in the order of the plan. */
  readonly #tasks = new Map<string, NotedTask>();
  #hasReachedFallback = false;

  /** The tasks that the real run has not done. Those of a fallback are left out unless the run has come to it. */
  get remaining(): readonly ManualTask[] {
    return [...this.#tasks.values()]
      .filter(({ onlyIf }) => onlyIf === undefined || this.#hasReachedFallback)
      .map(({ where, steps }) => ({ where, steps }));
  }

  note(where: Where, steps: readonly ManualStep[], onlyIf: string | undefined): void {
    if (steps.length > 0) this.#tasks.set(executionKey(where), { where, steps, onlyIf });
  }

  stepsOf(where: Where): readonly ManualStep[] | undefined {
    const task = this.#tasks.get(executionKey(where));
    const onlyIf = task?.onlyIf;
    return onlyIf === undefined ? task?.steps : task?.steps.map(step => ({ ...step, onlyIf }));
  }

  adopt(dryRun: ManualTasks): void {
    for (const [execution, task] of dryRun.#tasks) this.#tasks.set(execution, task);
  }

  /** Notes the end of a task in the real run. */
  taskEnded(where: Where, status: Status): void {
    const execution = executionKey(where);
    const isInFallback = this.#tasks.get(execution)?.onlyIf !== undefined;
    if (isInFallback && status !== 'skipped') this.#skipTo(execution);
    const isDone = isFinal(status) && status !== 'ignored' && status !== 'rescued';
    if (isDone) this.#tasks.delete(execution);
  }

  /** A real run takes only one of the two ways, so the tasks that it has passed over are not left to be done. */
  #skipTo(execution: string): void {
    this.#hasReachedFallback = true;
    for (const earlier of this.#tasks.keys()) {
      if (earlier === execution) return;
      this.#tasks.delete(earlier);
    }
  }
}
