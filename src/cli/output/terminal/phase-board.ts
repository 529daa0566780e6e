import { isChange, needsAttention } from '../detail.ts';
import { Board, type BoardOptions } from './board.ts';
import type { HostTask } from './host-task.ts';
import type { Task } from './renderer.ts';
import type { Frame, Place } from './screen.ts';
import { endedLines, liveLines, type TaskStyle, textLines, WEIGHT } from './task-lines.ts';
import { type Ended, newRow, type RowState, type TaskState } from './task-state.ts';

export interface PhaseOptions {
  /** True if the play has only one host. */
  readonly alone: boolean;
  /** True if the steps that change something stay on the screen, as in check mode and with `--diff`. */
  readonly listsChanges: boolean;
}

/** A phase of a shipped procedure: the current step while it runs, and one line when it has ended. */
export class PhaseBoard extends Board {
  readonly #options: PhaseOptions;
  readonly #startedMs: number;
  /** The ended steps that stay on the screen. */
  readonly #kept: RowState[] = [];
  readonly #spentMs = new Map<string, number>();
  #status: Ended['status'] = 'skipped';
  #hasRun = false;

  constructor(board: BoardOptions, options: PhaseOptions) {
    super(board);
    this.#options = options;
    this.#startedMs = board.nowMs;
  }

  /** A running phase does not delay other output, because it can take minutes and a warning can't wait that long. */
  get place(): Place {
    return this.isOpen ? 'below text' : 'in order';
  }

  override end(host: string, on: string, given: Ended): void {
    // Shipped steps find out whether a host answers by ignoring that it does not, which is no failure.
    const items = given.item === undefined ? (this.rowOf(host)?.items ?? []) : [];
    const isAnswer =
      items.length > 0 ? items.every(({ status }) => status !== 'ignored') : given.error?.code === 'unreachable';
    const status = items.some(isChange) ? 'changed' : 'ok';
    const ended: Ended = given.status === 'ignored' && isAnswer ? { ...given, status } : given;
    // Omit an error that ends the run, because the summary shows it a few lines further down.
    super.end(host, on, ended.status === 'rescued' ? ended : { ...ended, error: undefined });
  }

  protected onEnded({ row }: HostTask, ended: Ended): void {
    const { host, items } = row;
    this.#hasRun ||= !ended.earlier;
    this.#spentMs.set(host, (this.#spentMs.get(host) ?? 0) + ended.durationMs);
    this.#count(statusInPhase(ended));
    const isKept = (end: Ended) => needsAttention(end) || (this.#options.listsChanges && isChange(end));
    if ([ended, ...items].some(isKept)) this.#kept.push(row);
  }

  /** Marks the phase as the one in which the run stopped or failed. */
  cutShort(status: 'stopped' | 'failed'): void {
    if (this.#status !== 'unreachable') this.#count(status);
  }

  /** Makes this the status of the phase, unless it has a more important one. */
  #count(status: Ended['status']): void {
    if (WEIGHT.indexOf(status) > WEIGHT.indexOf(this.#status)) this.#status = status;
  }

  /** Returns the lines of the steps that were kept so far, and forgets them. */
  takeKeptLines(look: TaskStyle): readonly string[] {
    const lines = this.#keptLines(look);
    this.#kept.length = 0;
    return lines;
  }

  liveLines({ nowMs, look }: Frame, tasks: readonly Task[]): readonly string[] {
    // A step that has ended stays until the next one begins, so that the lines below it don't jump.
    const rows = this.liveRows(tasks).map(row => ({ ...row, isRunning: true }));
    const steps = rows.filter(row => row.step !== this.title);
    const own = steps.length === 0 ? rows[0] : undefined;
    const phase = this.#phase({ ...(own ?? this.#row), startedMs: this.#startedMs });
    return [phase, ...steps.map(row => this.#step(row))].flatMap(task => liveLines(task, nowMs, look));
  }

  endedLines(look: TaskStyle): readonly string[] {
    if (this.#status === 'skipped') return [];
    const ended: Ended = {
      status: this.#status,
      durationMs: Math.max(0, ...this.#spentMs.values()),
      changes: [],
      output: [],
      earlier: this.#hasRun ? undefined : true,
    };
    return [...endedLines(this.#phase({ ...this.#row, ended }), look), ...this.#keptLines(look)];
  }

  #keptLines(look: TaskStyle): readonly string[] {
    return this.#kept.flatMap(row => {
      const onlyTells = row.ended?.status === 'ok' || row.ended?.status === 'yes';
      return onlyTells ? textLines(row) : endedLines(this.#step(row), look);
    });
  }

  get #row(): RowState {
    return newRow('', this.title, this.#startedMs);
  }

  #phase(row: RowState): TaskState {
    return { title: this.title, depth: 0, alone: true, rows: [row] };
  }

  #step(row: RowState): TaskState {
    return { title: row.step, depth: 1, alone: this.#options.alone, rows: [row] };
  }
}

/** Returns the status that a step contributes to its phase. Yes/no checks count as `ok`. */
function statusInPhase(ended: Ended): Ended['status'] {
  if (isChange(ended)) return 'changed';
  return ['yes', 'no', 'unknown'].includes(ended.status) ? 'ok' : ended.status;
}
