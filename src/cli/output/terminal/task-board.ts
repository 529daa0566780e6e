import { Board, type BoardOptions } from './board.ts';
import { endedLines, liveLines, type TaskStyle } from './task-lines.ts';
import { type Ended, stoppedEnd, type TaskState } from './task-state.ts';

type Position = Pick<TaskState, 'depth' | 'alone'>;

/** A task that is shown by itself, on all its hosts. */
export class TaskBoard extends Board {
  readonly holdsBackText = true;
  readonly #position: Position;
  readonly #remaining: Set<string>;

  constructor(options: BoardOptions, position: Position) {
    super(options);
    this.#position = position;
    this.#remaining = new Set(options.hosts);
    if (options.hosts.length === 0) this.close();
  }

  end(host: string, on: string, ended: Ended): void {
    const row = this.subtask(host)?.rendererTaskOptions;
    if (!row) return;
    row.on = on;
    if (ended.item !== undefined) {
      row.items.push(ended);
      return;
    }
    row.ended = ended;
    this.#remaining.delete(host);
    if (this.#remaining.size === 0) this.close();
  }

  /** Ends the task on the hosts where no event has ended it by the end of the run. */
  stop(nowMs: number): void {
    for (const row of this.rows) if (!row.ended) this.end(row.host, row.on, stoppedEnd(row, nowMs));
  }

  liveLines(nowMs: number, look: TaskStyle): readonly string[] {
    return liveLines(this.#state, nowMs, look);
  }

  endedLines(look: TaskStyle): readonly string[] {
    return endedLines(this.#state, look);
  }

  get #state(): TaskState {
    return { ...this.#position, title: this.title, rows: this.rows };
  }
}
