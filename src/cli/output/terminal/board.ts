import type { ShownVerdict } from '../text/format.ts';
import { HostTask } from './host-task.ts';
import type { Task } from './renderer.ts';
import type { Screen } from './screen.ts';
import { type TaskDefinition, TaskList } from './task-list.ts';
import { type Ended, newRow, type RowState, type Wait } from './task-state.ts';

export interface BoardOptions {
  readonly screen: Screen;
  readonly title: string;
  readonly hosts: readonly string[];
  readonly nowMs: number;
}

/**
 * More hosts than this share one task. listr2 needs quadratic time to start the tasks of a list, over half a second for
 * 5,000, during which the engine could not run.
 */
const MAX_HOST_TASKS = 100;

/** A task or phase of the run, with a listr2 task for each host. */
export abstract class Board extends TaskList {
  protected readonly hostTasks: readonly HostTask[];
  readonly #byHost: ReadonlyMap<string, HostTask>;

  constructor({ screen, title, hosts, nowMs }: BoardOptions) {
    super(screen, title);
    this.#byHost = new Map(hosts.map(host => [host, new HostTask(newRow(host, title, nowMs))]));
    this.hostTasks = [...this.#byHost.values()];
  }

  /** Called when a step has ended on a host, with all items of its loop. */
  protected abstract onEnded(hostTask: HostTask, ended: Ended): void;

  protected hostTaskOf(host: string): HostTask | undefined {
    return this.#byHost.get(host);
  }

  rowOf(host: string): RowState | undefined {
    return this.#byHost.get(host)?.row;
  }

  begin(host: string, step: string, nowMs: number): void {
    this.#byHost.get(host)?.show(newRow(host, step, nowMs));
  }

  waits(host: string, output: string, wait: Wait): void {
    this.#update(host, { output, wait });
  }

  judged(host: string, verdict: ShownVerdict): void {
    this.rowOf(host)?.verdicts.push(verdict);
  }

  /** Marks a host's step as retrying, until it ends. `count` is the number of attempts that have failed. */
  retries(host: string, count: number, attempts: number): void {
    this.#update(host, { attempt: count + 1, attempts });
  }

  /** Records that a step, or an item of its loop, has ended on a host. */
  end(host: string, on: string, ended: Ended): void {
    const hostTask = this.#byHost.get(host);
    if (!hostTask) return;
    if (ended.item !== undefined) {
      hostTask.row.items.push(ended);
      this.#update(host, { on, attempt: undefined });
      return;
    }
    this.#update(host, { on, attempt: undefined, isRunning: false, ended });
    this.onEnded(hostTask, ended);
  }

  protected override defineTasks(): TaskDefinition[] {
    if (this.#sharesOneTask) return super.defineTasks();
    return this.hostTasks.map(hostTask => ({ title: this.title, task: (_, task) => hostTask.run(task) }));
  }

  override close(): void {
    super.close();
    for (const hostTask of this.hostTasks) hostTask.finish();
  }

  /** Returns the rows with the title, the output and the state that listr2 reports for their tasks. */
  protected liveRows(tasks: readonly Task[]): readonly RowState[] {
    return this.hostTasks.map(({ row }, index) => {
      const task = this.#sharesOneTask ? undefined : tasks[index];
      return task ? { ...row, step: task.title ?? '', output: task.output, isRunning: !task.hasFinalized() } : row;
    });
  }

  get #sharesOneTask(): boolean {
    return this.hostTasks.length > MAX_HOST_TASKS;
  }

  #update(host: string, change: Partial<RowState>): void {
    const hostTask = this.#byHost.get(host);
    hostTask?.show({ ...hostTask.row, ...change });
  }
}
