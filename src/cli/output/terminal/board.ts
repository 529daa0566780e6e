import { ListrTaskState } from 'listr2';
import type { ShownVerdict } from '../text/format.ts';
import type { Task } from './renderer.ts';
import type { Screen } from './screen.ts';
import { TaskList } from './task-list.ts';
import { type Ended, newRow, type RowDetails, type RowState, type Wait } from './task-state.ts';

export interface BoardOptions {
  readonly screen: Screen;
  readonly title: string;
  readonly hosts: readonly string[];
  readonly nowMs: number;
}

const STATE_AT_END: Partial<Record<Ended['status'], ListrTaskState>> = {
  skipped: ListrTaskState.SKIPPED,
  failed: ListrTaskState.FAILED,
  unreachable: ListrTaskState.FAILED,
  stopped: ListrTaskState.CANCELLED,
};

/**
 * A task or phase of the run, with a subtask for each host. A subtask's title is the host's current step, and its output
 * describes what that step is waiting for.
 */
export abstract class Board extends TaskList {
  readonly #byHost: ReadonlyMap<string, Task>;
  readonly #details = new Map<Task, RowDetails>();

  constructor({ screen, title, hosts, nowMs }: BoardOptions) {
    super(screen, title);
    this.#byHost = new Map(hosts.map(host => [host, this.add(title)]));
    for (const host of hosts) this.begin(host, title, nowMs);
  }

  /** Called when a step has ended on a host, with all items of its loop. */
  protected abstract onEnded(subtask: Task, ended: Ended): void;

  subtask(host: string): Task | undefined {
    return this.#byHost.get(host);
  }

  begin(host: string, step: string, nowMs: number): void {
    const subtask = this.subtask(host);
    if (!subtask) return;
    this.#details.set(subtask, newRow(host, nowMs));
    subtask.title$ = step;
    subtask.output$ = '';
    subtask.state$ = ListrTaskState.STARTED;
  }

  waits(host: string, text: string, wait: Wait): void {
    this.#update(host, (subtask, details) => {
      subtask.output$ = text;
      details.wait = wait;
    });
  }

  judged(host: string, verdict: ShownVerdict): void {
    this.#update(host, (_, { verdicts }) => verdicts.push(verdict));
  }

  /** Marks a host's step as retrying, until it ends. `count` is the number of attempts that have failed. */
  retries(host: string, count: number, attempts: number): void {
    this.#update(host, (subtask, details) => {
      subtask.retry = { count };
      subtask.state$ = ListrTaskState.RETRY;
      details.attempts = attempts;
    });
  }

  /** Records that a step, or an item of its loop, has ended on a host. */
  end(host: string, on: string, ended: Ended): void {
    this.#update(host, (subtask, details) => {
      details.on = on;
      if (ended.item !== undefined) {
        details.items.push(ended);
        subtask.state$ = ListrTaskState.STARTED;
        return;
      }
      details.ended = ended;
      subtask.state$ = STATE_AT_END[ended.status] ?? ListrTaskState.COMPLETED;
      this.onEnded(subtask, ended);
    });
  }

  protected readonly rowOf = (subtask: Task): RowState => {
    const { title = '', output, retry } = subtask;
    const attempt = subtask.isRetrying() ? (retry?.count ?? 0) + 1 : undefined;
    return { ...this.#detailsOf(subtask), step: title, output, isRunning: subtask.isPending(), attempt };
  };

  #update(host: string, change: (subtask: Task, details: RowDetails) => void): void {
    const subtask = this.subtask(host);
    if (subtask) change(subtask, this.#detailsOf(subtask));
  }

  #detailsOf(subtask: Task): RowDetails {
    const details = this.#details.get(subtask);
    if (!details) throw new Error('the subtask belongs to another board');
    return details;
  }
}
