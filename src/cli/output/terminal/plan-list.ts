import type { RunResult } from '../../../core/event.ts';
import type { PlanStep, StepState } from '../../../core/events/plan-tracker.ts';
import { countOf } from '../../../core/units/count-of.ts';
import { distinctTitle } from '../plan-table/plan-rows.ts';
import { conditionSuffix } from '../planned-changes.ts';
import { cut } from '../text/columns.ts';
import { hostList } from '../text/host-ranges.ts';
import type { Frame, Place, Screen } from './screen.ts';
import { spinner, type TaskStyle } from './task-lines.ts';
import { TaskList } from './task-list.ts';

interface Row {
  readonly title: string;
  state: StepState | 'waiting' | 'refused';
}

const isRunning = (row: Row | undefined): boolean => row?.state === 'running' || row?.state === 'retrying';

/** The fewest lines that a folded list needs: one step, and the counts of those before and after it. */
const FEWEST_LINES = 3;
/** The lines of the list that stay on the screen if the run has stopped halfway. */
const LINES_AT_END = 8;

/**
 * The confirmed plan as the progress of the run: the steps that are done, the one that runs, and those to come. It is a
 * single task of listr2. Its steps cannot be subtasks, because a run may insert unplanned steps between them, and listr2
 * has no way to insert a task into a list that is running.
 */
export class PlanList extends TaskList {
  readonly #planned: readonly PlanStep[];
  readonly #hasSeveralHosts: boolean;
  readonly #rows: Row[] = [];
  readonly #byStep = new Map<PlanStep, Row>();
  #isKept = false;

  constructor(screen: Screen, planned: readonly PlanStep[]) {
    super(screen, 'Planned changes');
    this.#planned = planned;
    this.#hasSeveralHosts = planned.some(({ host }) => host !== planned[0]?.host);
    for (const step of planned) this.#addStep(step, this.#rows.length);
  }

  get place(): Place {
    return this.isOpen ? 'pinned' : 'in order';
  }

  set(step: PlanStep, state: StepState): void {
    const row = this.#byStep.get(step) ?? this.#addStep(step, lastBegun(this.#rows) + 1);
    row.state = state;
  }

  /** Closes the list. It stays on the screen only if it shows how far an incomplete run has come. */
  finish(outcome: RunResult): void {
    const stopped = this.#rows.filter(row => isRunning(row) || row.state === 'interrupted');
    const last = this.#rows[lastBegun(this.#rows)];
    for (const row of stopped) row.state = outcome === 'interrupted' || row !== last ? 'interrupted' : 'failed';
    if (outcome === 'refused' && last?.state === 'failed') last.state = 'refused';
    this.#isKept = outcome !== 'done' && lastBegun(this.#rows) >= 0;
    this.close();
  }

  liveLines({ nowMs, look, room }: Frame): readonly string[] {
    const heading = ['', `  ${look.paint('bold', this.#heading())}`];
    const rest = this.#isFinishing
      ? [`  ${spinner(nowMs, look)} Finish the remaining tasks, and check the result`]
      : [];
    const lines = folded(this.#rows, Math.max(FEWEST_LINES, room - heading.length - rest.length)).map(entry =>
      typeof entry === 'string' ? `    ${look.paint('dim', entry)}` : stepLine(entry, nowMs, look),
    );
    return [...heading, ...lines, ...rest];
  }

  endedLines(look: TaskStyle): readonly string[] {
    return this.#isKept ? this.liveLines({ nowMs: 0, look, room: LINES_AT_END + 2 }) : [];
  }

  /** True after the last step. Starts and checks are no steps, and they can take half of a run. */
  get #isFinishing(): boolean {
    return this.isOpen && !this.#rows.some(row => isRunning(row) || row.state === 'waiting');
  }

  #heading(): string {
    const all = this.#planned.length;
    const running = this.#planned.find(step => isRunning(this.#byStep.get(step)));
    if (running) return `Step ${running.number} of ${all}`;
    if (this.#isFinishing) return `After step ${all} of ${all}`;
    const done = this.#planned.filter(step => this.#byStep.get(step)?.state === 'done');
    return `${done.length} of ${countOf(all, 'step')} done`;
  }

  #addStep(step: PlanStep, index: number): Row {
    // The host comes first, because a title may end with the name of another node.
    const host = this.#hasSeveralHosts ? `${hostList(step.unjudged?.hosts ?? [step.host])}: ` : '';
    const name = host + distinctTitle(this.#planned, step) + conditionSuffix(step);
    const number = String(step.number).padStart(String(this.#planned.length).length);
    const title = step.number === undefined ? `not in the plan: ${name}` : `${number}. ${name}`;
    const row: Row = { title, state: 'waiting' };
    this.#rows.splice(index, 0, row);
    this.#byStep.set(step, row);
    return row;
  }
}

const lastBegun = (rows: readonly Row[]): number => rows.findLastIndex(row => row.state !== 'waiting');

/** Returns at most `room` entries: the steps around the current one, and a count in the place of the others. */
function folded(rows: readonly Row[], room: number): readonly (Row | string)[] {
  if (rows.length <= room) return rows;
  const running = rows.findIndex(isRunning);
  const current = running < 0 ? lastBegun(rows) : running;
  const start = Math.max(0, Math.min(current - Math.floor(room / 3), rows.length - room));
  const later = rows.length - start - room;
  const entries: (Row | string)[] = rows.slice(start, start + room);
  if (start > 0) entries[0] = `${start + 1} earlier steps`;
  if (later > 0) entries[room - 1] = `${later + 1} more steps`;
  return entries;
}

function stepLine(row: Row, nowMs: number, look: TaskStyle): string {
  const { paint, marks, columns } = look;
  const title = (note = ''): string => cut(row.title, columns - 5 - note.length) + note;
  if (isRunning(row)) return `  ${spinner(nowMs, look)} ${title(row.state === 'retrying' ? ' (retrying)' : '')}`;
  if (row.state === 'done') return `  ${paint('green', marks.status.ok)} ${title()}`;
  if (row.state === 'failed' || row.state === 'refused')
    return `  ${paint('red', marks.status.failed)} ${title(` (${row.state})`)}`;
  if (row.state === 'interrupted') return `  ${paint('yellow', marks.status.stopped)} ${title(' (interrupted)')}`;
  if (row.state === 'skipped') return paint('dim', `  ${marks.status.skipped} ${title(' (not needed)')}`);
  return paint('dim', `    ${title()}`);
}
