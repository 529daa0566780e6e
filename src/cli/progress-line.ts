import type { Progress } from '../core/host.ts';
import { visibleLine } from '../core/visible.ts';
import type { Io } from '../io/io.ts';
import { cut } from './output/text/columns.ts';

const REDRAW_MS = 100;
/** Without a terminal, a line is added this often. */
const LOG_MS = 10_000;
const ERASE_LAST_LINE = '\u001b[1A\r\u001b[J';

/** Shows on stderr how far a long read has come. */
export class ProgressLine {
  readonly #io: Pick<Io, 'err' | 'clock'>;
  #shownMs: number;
  #isOnScreen = false;

  constructor(io: Pick<Io, 'err' | 'clock'>) {
    this.#io = io;
    this.#shownMs = io.clock.now();
  }

  show({ text, fraction }: Progress): void {
    const { err, clock } = this.#io;
    const isThrottled = fraction !== undefined || !err.isTTY;
    if (isThrottled && clock.now() - this.#shownMs < (err.isTTY ? REDRAW_MS : LOG_MS)) return;
    this.#shownMs = clock.now();
    const share = fraction === undefined ? '' : `${Math.floor(100 * fraction)}% `;
    const line = share + visibleLine(text);
    this.clear();
    err.write(`${err.isTTY ? cut(line, (err.columns || 80) - 1) : line}\n`);
    this.#isOnScreen = err.isTTY;
  }

  clear(): void {
    if (this.#isOnScreen) this.#io.err.write(ERASE_LAST_LINE);
    this.#isOnScreen = false;
  }
}
