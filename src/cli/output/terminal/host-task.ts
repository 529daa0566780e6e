import type { ListrTaskWrapper, ListrRendererFactory as Renderer } from 'listr2';
import type { RowState } from './task-state.ts';

type RunningTask = ListrTaskWrapper<undefined, Renderer, Renderer>;

/**
 * The listr2 task of one host. Its title is the host's current step, and its output says what that step is waiting for.
 * Attempts are only counted in the row, because listr2's `retry` needs their number before the task starts.
 */
export class HostTask {
  /** Events can arrive before listr2 has started the task, so the row is kept here. */
  row: RowState;
  readonly #finished = Promise.withResolvers<void>();
  #task: RunningTask | undefined;

  constructor(row: RowState) {
    this.row = row;
  }

  async run(task: RunningTask): Promise<void> {
    this.#task = task;
    this.show(this.row);
    await this.#finished.promise;
    const status = this.row.ended?.status;
    if (status === 'skipped') task.skip();
    if (status === 'failed' || status === 'unreachable' || status === 'stopped') throw new Error(status);
  }

  show(row: RowState): void {
    this.row = row;
    if (!this.#task) return;
    if (this.#task.title !== row.step) this.#task.title = row.step;
    if (this.#task.output !== row.output) this.#task.output = row.output ?? '';
  }

  finish(): void {
    this.#finished.resolve();
  }
}
