import { ListrTaskState } from 'listr2';
import type { PlanStep, StepState } from '../../../core/events/plan-tracker.ts';
import { countOf } from '../../../core/units/count-of.ts';
import { titleAmong } from '../planned-changes.ts';
import { cut } from '../text/columns.ts';
import type { Task } from './renderer.ts';
import type { Frame, Place, Screen } from './screen.ts';
import { spinner, type TaskStyle } from './task-lines.ts';
import { TaskList } from './task-list.ts';

const STATES: Readonly<Record<StepState, ListrTaskState>> = {
  running: ListrTaskState.STARTED,
  retrying: ListrTaskState.RETRY,
  skipped: ListrTaskState.SKIPPED,
  failed: ListrTaskState.FAILED,
  interrupted: ListrTaskState.CANCELLED,
  done: ListrTaskState.COMPLETED,
};

/** The fewest lines that a folded list needs: one step, and the counts of those before and after it. */
const FEWEST_LINES = 3;
/** The lines of the list that stay on the screen if the run has stopped halfway. */
const LINES_AT_END = 8;

/** The confirmed plan as the progress of the run: the steps that are done, the one that runs, and those to come. */
export class PlanList extends TaskList {
  readonly #planned: readonly PlanStep[];
  readonly #hasSeveralHosts: boolean;
  readonly #tasks = new Map<PlanStep, Task>();
  #isKept = false;

  constructor(screen: Screen, planned: readonly PlanStep[]) {
    super(screen, 'Planned changes');
    this.#planned = planned;
    this.#hasSeveralHosts = planned.some(({ host }) => host !== planned[0]?.host);
    for (const step of planned) this.#addStep(step, this.tasks.length);
  }

  get place(): Place {
    return this.isOpen ? 'pinned' : 'in order';
  }

  set(step: PlanStep, state: StepState): void {
    const task = this.#tasks.get(step) ?? this.#addStep(step, lastBegun(this.tasks) + 1);
    task.state$ = STATES[state];
  }

  /** Closes the list. It stays on the screen only if it shows how far an incomplete run has come. */
  finish(isComplete: boolean): void {
    for (const task of this.tasks) if (task.isPending()) task.state$ = ListrTaskState.CANCELLED;
    this.#isKept = !isComplete && lastBegun(this.tasks) >= 0;
    this.close();
  }

  liveLines(tasks: readonly Task[], { nowMs, look, room }: Frame): readonly string[] {
    const heading = ['', `  ${look.paint('bold', this.#heading())}`];
    const rest = this.#isFinishing
      ? [`  ${spinner(nowMs, look)} Finish the remaining tasks, and check the result`]
      : [];
    const lines = folded(tasks, Math.max(FEWEST_LINES, room - heading.length - rest.length)).map(entry =>
      typeof entry === 'string' ? `    ${look.paint('dim', entry)}` : stepLine(entry, nowMs, look),
    );
    return [...heading, ...lines, ...rest];
  }

  endedLines(tasks: readonly Task[], look: TaskStyle): readonly string[] {
    return this.#isKept ? this.liveLines(tasks, { nowMs: 0, look, room: LINES_AT_END + 2 }) : [];
  }

  /** True after the last step. Starts and checks are no steps, and they can take half of a run. */
  get #isFinishing(): boolean {
    return this.isOpen && !this.tasks.some(task => task.isPending() || task.state === ListrTaskState.WAITING);
  }

  #heading(): string {
    const all = this.#planned.length;
    const running = this.#planned.find(step => this.#tasks.get(step)?.isPending());
    if (running) return `Step ${running.number} of ${all}`;
    if (this.#isFinishing) return `After step ${all} of ${all}`;
    const done = this.#planned.filter(step => this.#tasks.get(step)?.isCompleted());
    return `${done.length} of ${countOf(all, 'step')} done`;
  }

  #addStep(step: PlanStep, index: number): Task {
    const name = titleAmong(this.#planned, step) + (this.#hasSeveralHosts ? `, ${step.host}` : '');
    const number = String(step.number).padStart(String(this.#planned.length).length);
    const title = step.number === undefined ? `not in the plan: ${name}` : `${number}. ${name}`;
    const task = this.add(title, index);
    this.#tasks.set(step, task);
    return task;
  }
}

const lastBegun = (tasks: readonly Task[]): number =>
  tasks.findLastIndex(task => task.state !== ListrTaskState.WAITING);

/** Returns at most `room` entries: the steps around the current one, and a count in the place of the others. */
function folded(tasks: readonly Task[], room: number): readonly (Task | string)[] {
  if (tasks.length <= room) return tasks;
  const running = tasks.findIndex(task => task.isPending());
  const current = running < 0 ? lastBegun(tasks) : running;
  const start = Math.max(0, Math.min(current - Math.floor(room / 3), tasks.length - room));
  const later = tasks.length - start - room;
  const entries: (Task | string)[] = tasks.slice(start, start + room);
  if (start > 0) entries[0] = `${start + 1} earlier steps`;
  if (later > 0) entries[room - 1] = `${later + 1} more steps`;
  return entries;
}

function stepLine(task: Task, nowMs: number, look: TaskStyle): string {
  const { paint, marks, columns } = look;
  const title = (note = ''): string => cut(task.title ?? '', columns - 5 - note.length) + note;
  if (task.isPending()) return `  ${spinner(nowMs, look)} ${title(task.isRetrying() ? ' (retrying)' : '')}`;
  if (task.isCompleted()) return `  ${paint('green', marks.status.ok)} ${title()}`;
  if (task.hasFailed()) return `  ${paint('red', marks.status.failed)} ${title(' (failed)')}`;
  if (task.isCancelled()) return `  ${paint('yellow', marks.status.stopped)} ${title(' (interrupted)')}`;
  if (task.isSkipped()) return paint('dim', `  ${marks.status.skipped} ${title(' (not needed)')}`);
  return paint('dim', `    ${title()}`);
}
