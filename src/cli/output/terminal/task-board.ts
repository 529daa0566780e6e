import { Board, type BoardOptions } from './board.ts';
import type { Task } from './renderer.ts';
import type { Frame } from './screen.ts';
import { endedLines, liveLines, type TaskStyle } from './task-lines.ts';
import { stoppedEnd, type TaskState } from './task-state.ts';

type Position = Pick<TaskState, 'depth' | 'alone'>;

/** A task that is shown by itself, on all its hosts. */
export class TaskBoard extends Board {
  readonly place = 'in order';
  readonly #position: Position;

  constructor(options: BoardOptions, position: Position) {
    super(options);
    this.#position = position;
    if (options.hosts.length === 0) this.close();
  }

  protected onEnded(): void {
    // Hosts mostly end in their order, so a search from the end is short.
    if (!this.tasks.findLast(task => task.isPending())) this.close();
  }

  /** Ends the task on the hosts where no event has ended it by the end of the run. */
  stop(nowMs: number): void {
    for (const row of this.tasks.map(this.rowOf)) if (row.isRunning) this.end(row.host, row.on, stoppedEnd(row, nowMs));
  }

  liveLines(tasks: readonly Task[], { nowMs, look }: Frame): readonly string[] {
    return liveLines(this.#stateOf(tasks), nowMs, look);
  }

  endedLines(tasks: readonly Task[], look: TaskStyle): readonly string[] {
    return endedLines(this.#stateOf(tasks), look);
  }

  #stateOf(tasks: readonly Task[]): TaskState {
    return { ...this.#position, title: this.title, rows: tasks.map(this.rowOf) };
  }
}
