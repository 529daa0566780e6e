import type { RunResult, Where } from '../../../core/event.ts';
import type { PlanStep } from '../../../core/events/plan-tracker.ts';
import type { Clock } from '../../../core/host.ts';
import { type Detail, foldedInto } from '../detail.ts';
import type { ShownVerdict } from '../text/format.ts';
import { oneLine, titleWithItem } from '../text/format.ts';
import type { Board } from './board.ts';
import { PhaseBoard } from './phase-board.ts';
import { PlanList } from './plan-list.ts';
import type { Screen } from './screen.ts';
import { TaskBoard } from './task-board.ts';
import type { TaskList } from './task-list.ts';
import type { Ended, Wait } from './task-state.ts';

type TaskLabel = Pick<Where, 'task' | 'name' | 'within' | 'phase'> & { readonly once?: boolean };

/** The phases and tasks of a run that are on the screen. It finds the board that an event is about. */
export class RunTree {
  /** True in check mode. */
  check = false;
  plan: PlanList | undefined;
  readonly #screen: Screen;
  readonly #clock: Clock;
  readonly #detail: Detail;
  /** The boards that listr2 has not finished yet. */
  readonly #running = new Set<TaskList>();
  readonly #tasks = new Map<string, TaskBoard>();
  readonly #held: TaskBoard[] = [];
  #phase: PhaseBoard | undefined;
  /** The last task, if it has `run_once`. No event says that its other hosts have nothing to do. */
  #runOnce: TaskBoard | undefined;
  /** With `-v`: the phase whose heading was written last. */
  #heading: string | undefined;
  #hosts: readonly string[] = [];
  #broken: unknown;

  constructor(screen: Screen, clock: Clock, detail: Detail) {
    this.#screen = screen;
    this.#clock = clock;
    this.#detail = detail;
  }

  beginPlay(hosts: readonly string[], planned: readonly PlanStep[]): void {
    this.closePhase();
    if (planned.length > 0) this.plan ??= this.#start(new PlanList(this.#screen, planned));
    this.#hosts = hosts;
  }

  enterInclude(include: Omit<TaskLabel, 'task'>): void {
    if (foldedInto(include, this.#detail) !== undefined) return;
    this.closePhase();
    this.#sayHeading(titleWithItem(include.name, include.within), Math.max(1, include.within.length));
  }

  beginTask(step: TaskLabel, hosts: readonly string[], nowMs: number): Board {
    this.#closeRunOnce();
    const phase = foldedInto(step, this.#detail);
    if (phase === undefined) return this.#beginTaskBoard(step, hosts, nowMs);
    const board = this.#phaseBoard(phase, hosts, nowMs);
    for (const host of hosts) board.begin(host, oneLine(step.name), nowMs);
    return board;
  }

  waits(where: Where, text: string, wait: Wait): void {
    this.#boardOf(where).waits(where.host, text, wait);
  }

  retries(where: Where, count: number, attempts: number): void {
    this.#boardOf(where).retries(where.host, count, attempts);
  }

  judged(where: Where, verdict: ShownVerdict): void {
    this.#boardOf(where).judged(where.host, verdict);
  }

  end(where: Where, ended: Ended): void {
    const board = this.#boardOf(where);
    board.end(where.host, where.on, ended);
    if (board instanceof TaskBoard && board.isHeld) this.#held.push(board);
    else if (board === this.#runOnce && ended.item === undefined && ended.status !== 'skipped') this.#closeRunOnce();
  }

  /** Prints the failed tasks that were held back. `ofCause` has the executions whose error the ending of the run has. */
  release(ofCause: readonly Where[] = []): void {
    for (const board of this.#held.splice(0)) {
      for (const where of ofCause) if (board === this.#tasks.get(keyOf(where))) board.omitError(where);
      board.close();
    }
  }

  closePhase(): void {
    this.#phase?.close();
    this.#phase = undefined;
  }

  /**
   * Closes all tasks and phases that are still open when the run ends. If the run ends early, its current phase is
   * marked incomplete even if the steps in it completed.
   */
  stop(outcome: RunResult, nowMs: number): void {
    if (outcome !== 'done') this.#phase?.cutShort(outcome === 'interrupted' ? 'stopped' : 'failed');
    this.closePhase();
    this.#closeRunOnce();
    for (const board of this.#running) if (board instanceof TaskBoard && board.isOpen) board.stop(nowMs);
    if (this.plan?.isOpen) this.plan.finish(outcome);
  }

  /** Prints all finished work, including the messages of the current phase, because a prompt may refer to them. */
  async flush(): Promise<void> {
    this.release();
    for (const line of this.#phase?.takeKeptLines(this.#screen.look) ?? []) this.#screen.say(`${line}\n`);
    await Promise.allSettled([...this.#running].filter(board => !board.isOpen).map(board => board.run));
  }

  /** Throws an error that occurred while listr2 was drawing, so that the view is not used any more. */
  throwIfBroken(): void {
    if (this.#broken !== undefined) throw this.#broken;
  }

  /** Returns the board of a task, and creates it if no event has started the task, as for a skipped include. */
  #boardOf(where: Where): Board {
    const phase = foldedInto(where, this.#detail);
    const board = phase === undefined ? this.#tasks.get(keyOf(where)) : this.#phase;
    const row = board?.rowOf(where.host);
    const isBegun = phase === undefined || (board?.title === oneLine(phase) && row?.isRunning);
    return board && row && isBegun ? board : this.beginTask(where, [where.host], this.#clock.now());
  }

  #phaseBoard(phase: string, hosts: readonly string[], nowMs: number): PhaseBoard {
    const title = oneLine(phase);
    const current = this.#phase;
    if (current?.title === title && hosts.every(host => current.rowOf(host))) return current;
    this.closePhase();
    const options = { alone: this.#hosts.length === 1, listsChanges: this.check || this.#detail.patch !== undefined };
    this.#phase = this.#start(new PhaseBoard({ screen: this.#screen, title, hosts, nowMs }, options));
    return this.#phase;
  }

  #beginTaskBoard(step: TaskLabel, hosts: readonly string[], nowMs: number): TaskBoard {
    const { name, within, phase } = step;
    this.closePhase();
    if (phase !== undefined && phase !== this.#heading && phase !== name) this.#sayHeading(oneLine(phase), 1);
    this.#heading = phase;
    // Only indent the task, because the enclosing include's line already shows the loop items.
    const depth = Math.max(within.length, phase === undefined || phase === name ? 0 : 1);
    const position = { depth, alone: this.#hosts.length === 1 };
    const board = this.#start(new TaskBoard({ screen: this.#screen, title: oneLine(name), hosts, nowMs }, position));
    if (step.once) this.#runOnce = board;
    const key = keyOf(step);
    this.#tasks.set(key, board);
    // Forget finished boards, or each task would keep the rows of all its hosts until the end of the run.
    const forget = () => this.#tasks.get(key) === board && this.#tasks.delete(key);
    board.run.then(forget, forget);
    return board;
  }

  #closeRunOnce(): void {
    if (this.#runOnce?.isOpen) this.#runOnce.close();
    this.#runOnce = undefined;
  }

  #start<B extends TaskList>(board: B): B {
    this.#running.add(board);
    void board
      .start()
      .run.catch((error: unknown) => {
        this.#broken ??= error;
      })
      .then(() => this.#running.delete(board));
    return board;
  }

  #sayHeading(text: string, depth: number): void {
    this.#screen.say(`${'  '.repeat(depth)}${this.#screen.look.paint('bold', text)}\n`);
  }
}

function keyOf({ task, within }: TaskLabel): string {
  return JSON.stringify([task, within]);
}
