import type { Clock } from '../../../core/host.ts';
import { cut, fitLines, width } from '../text/columns.ts';
import { spinner, type TaskStyle } from './task-lines.ts';

/** The terminal to draw on. */
export interface Output {
  readonly columns: number;
  readonly rows?: number | undefined;
  write(text: string): void;
  isBehind?(): boolean;
}

/** Twelve frames per second: drawing at every event would take seconds of CPU time with many hosts. */
const FRAME_MS = 80;
/** The most lines that the running tasks get, so that some of the earlier output stays in sight. */
const MAX_TASK_LINES = 16;

/**
 * Later text waits for a drawing that is `in order`, and is written above the others. A `pinned` drawing outlasts the
 * later ones, and is drawn above them, so that it keeps still while their lines come and go.
 */
export type Place = 'in order' | 'below text' | 'pinned';

export interface Frame {
  readonly nowMs: number;
  readonly look: TaskStyle;
  /** The number of lines that are left on the screen. */
  readonly room: number;
}

/** Something that is redrawn while it runs, and becomes permanent lines when it has ended. */
export interface Drawing {
  readonly place: Place;
  liveLines(frame: Frame): readonly string[];
  endedLines(look: TaskStyle): readonly string[];
}

/**
 * A terminal with permanent lines in the order in which they were written, and below them the current tasks, which are
 * redrawn in place. A task that has ended becomes permanent lines, so the cost of a frame depends only on the current
 * tasks.
 */
export class Screen {
  readonly #out: Output;
  readonly #clock: Clock;
  readonly #look: Omit<TaskStyle, 'columns'>;
  readonly #queue: (string | Drawing)[] = [];
  readonly #footer: string;
  /** The text for work that belongs to no task, and the footer to show with it. */
  #busy = { text: '', footer: '' };
  #alert: (() => readonly string[]) | undefined;
  #frame = '';
  #isPaused = false;
  #ticking: AbortController | undefined;

  constructor(out: Output, clock: Clock, look: Omit<TaskStyle, 'columns'>, footer: string) {
    this.#out = out;
    this.#clock = clock;
    this.#look = look;
    this.#footer = footer;
  }

  get look(): TaskStyle {
    // Some pseudo-terminals report no size.
    return { ...this.#look, columns: this.#out.columns || 80 };
  }

  get rows(): number {
    return this.#out.rows || 24;
  }

  /** Writes permanent text, wrapped to the width of the terminal; it ends with a newline. */
  say(text: string): void {
    this.sayLaidOut(fitLines(text, this.look.columns));
  }

  /** Writes permanent text whose lines must not be broken again. */
  sayLaidOut(text: string): void {
    const last = this.#queue.findLastIndex(entry => placeOf(entry) === 'in order');
    this.#queue.splice(last + 1, 0, text);
    this.#settle();
  }

  /** Shows an activity that belongs to no task. An empty string removes it. */
  busy(text: string, footer = ''): void {
    this.#busy = { text, footer };
    this.#settle();
  }

  /** Shows these lines in the place of the footer from now on, even while nothing else is drawn. */
  alert(lines: (() => readonly string[]) | undefined): void {
    this.#alert = lines;
    this.#settle();
  }

  add(drawing: Drawing): void {
    const last = this.#queue.findLastIndex(entry => placeOf(entry) !== 'pinned');
    this.#queue.splice(last + 1, 0, drawing);
    this.#settle();
  }

  /** Turns a finished drawing into permanent lines. */
  done(drawing: Drawing): void {
    this.#queue[this.#queue.indexOf(drawing)] = fitLines(joined(drawing.endedLines(this.look)), this.look.columns);
    this.#settle();
  }

  /** Erases the live lines and stops drawing until `resume`, so that other code can use the terminal. */
  pause(): void {
    this.#settle();
    this.#redraw([]);
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#settle();
  }

  /** Stops drawing; the last frame stays. */
  close(): void {
    this.#busy = { text: '', footer: '' };
    this.alert(undefined);
    this.#stopTicking();
  }

  /** Writes everything that is final, and starts or stops redrawing the rest. */
  #settle(): void {
    let text = '';
    for (let entry = this.#queue[0]; typeof entry === 'string'; entry = this.#queue[0]) {
      text += entry;
      this.#queue.shift();
    }
    if (text !== '') {
      this.#out.write(this.#erasing() + text);
      this.#frame = '';
    }
    if (this.#isPaused) return;
    if (this.#queue.length === 0 && this.#busy.text === '' && !this.#alert) {
      this.#stopTicking();
      this.#redraw([]);
    } else if (this.#ticking === undefined) {
      this.#ticking = new AbortController();
      void this.#tick(this.#ticking.signal);
    }
  }

  async #tick(stop: AbortSignal): Promise<void> {
    try {
      while (!stop.aborted) {
        if (!this.#isPaused && !this.#out.isBehind?.()) this.#redraw(this.#live());
        await this.#clock.sleep(FRAME_MS, stop);
      }
    } catch {
      // Stopped, or the terminal is gone; the next permanent line will report that.
    }
  }

  #stopTicking(): void {
    this.#ticking?.abort();
    this.#ticking = undefined;
  }

  #live(): string[] {
    const nowMs = this.#clock.now();
    const { look } = this;
    const footer = (this.#alert?.() ?? [this.#busy.footer || this.#footer]).map(text =>
      look.paint(this.#alert ? 'yellow' : 'dim', cut(`  ${text}`, look.columns - 1)),
    );
    // Lines that scroll off the top can't be erased.
    const room = Math.max(1, this.rows - footer.length - 2);
    const drawings = this.#queue.filter(entry => typeof entry !== 'string');
    const pinned = drawings.find(({ place }) => place === 'pinned');
    const lines = drawings.filter(one => one !== pinned).flatMap(one => one.liveLines({ nowMs, look, room }));
    if (this.#busy.text !== '') lines.push(`  ${spinner(nowMs, look)} ${cut(this.#busy.text, look.columns - 5)}`);
    const hidden = lines.splice(MAX_TASK_LINES);
    if (hidden.length > 0) lines.push(look.paint('dim', `    and ${hidden.length} more lines`));
    if (pinned) lines.unshift(...pinned.liveLines({ nowMs, look, room: room - lines.length - 1 }), '');
    return lines.length === 0 && !this.#alert ? [] : [...lines.slice(0, room), ...footer];
  }

  #redraw(lines: readonly string[]): void {
    const frame = joined(lines);
    if (frame === this.#frame) return;
    this.#out.write(this.#erasing() + frame);
    this.#frame = frame;
  }

  #erasing(): string {
    // A line takes several rows once the window has been made narrower.
    const lines = this.#frame.split('\n').slice(0, -1);
    const rows = lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(width(line) / this.look.columns)), 0);
    return rows === 0 ? '' : `\u001b[${rows}A\r\u001b[J`;
  }
}

const placeOf = (entry: string | Drawing): Place => (typeof entry === 'string' ? 'in order' : entry.place);

function joined(lines: readonly string[]): string {
  return lines.map(line => `${line}\n`).join('');
}
