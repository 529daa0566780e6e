import type { Where } from '../../../core/event.ts';
import { Board, type BoardOptions } from './board.ts';
import type { HostTask } from './host-task.ts';
import type { Task } from './renderer.ts';
import type { Frame } from './screen.ts';
import { endedLines, liveLines, type TaskStyle } from './task-lines.ts';
import { type RowState, stoppedEnd, type TaskState } from './task-state.ts';

type Position = Pick<TaskState, 'depth' | 'alone'>;

const hasFailed = ({ ended }: RowState): boolean => ended?.status === 'failed' || ended?.status === 'unreachable';

/** A task that is shown by itself, on all its hosts. */
export class TaskBoard extends Board {
  readonly place = 'in order';
  /** A task that has failed stays open until it is known whether its error ends the run. */
  isHeld = false;
  readonly #position: Position;

  constructor(options: BoardOptions, position: Position) {
    super(options);
    this.#position = position;
    if (options.hosts.length === 0) this.close();
  }

  protected onEnded(hostTask: HostTask): void {
    // Hosts mostly end in their order, so a search from the end is short.
    if (this.hostTasks.findLast(({ row }) => row.isRunning)) hostTask.finish();
    else if (this.hostTasks.some(({ row }) => hasFailed(row))) this.isHeld = true;
    else this.close();
  }

  /** Leaves out the error of an execution, because the ending of the run has it. */
  omitError({ host, item }: Where): void {
    const hostTask = this.hostTaskOf(host);
    if (!hostTask?.row.ended) return;
    const { ended, items, verdicts } = hostTask.row;
    hostTask.show({
      ...hostTask.row,
      verdicts: verdicts.filter(({ kind }) => kind !== 'refused'),
      items: items.map(one => (one.item === item ? { ...one, error: undefined } : one)),
      ended: { ...ended, error: undefined },
    });
  }

  /** Ends the task on the hosts where no event has ended it by the end of the run. */
  stop(nowMs: number): void {
    for (const { row } of this.hostTasks) if (row.isRunning) this.end(row.host, row.on, stoppedEnd(row, nowMs));
    this.close();
  }

  liveLines({ nowMs, look }: Frame, tasks: readonly Task[]): readonly string[] {
    if (this.isHeld) return this.endedLines(look);
    return liveLines(this.#stateOf(this.liveRows(tasks)), nowMs, look);
  }

  endedLines(look: TaskStyle): readonly string[] {
    // A task with `run_once` ends on only some of its hosts.
    const rows = this.hostTasks.map(({ row }) => row).filter(row => !row.isRunning);
    return rows.length === 0 ? [] : endedLines(this.#stateOf(rows), look);
  }

  #stateOf(rows: readonly RowState[]): TaskState {
    return { ...this.#position, title: this.title, rows };
  }
}
