import type { ListrRenderer } from 'listr2';
import type { Board, ListrRow, Screen } from './screen.ts';

interface Options {
  readonly screen: Screen;
  readonly board: Board;
}

/**
 * The renderer for listr2. listr2 keeps the states and outputs of its tasks, and says when they start and when all have
 * ended; the screen draws them at the next frame. The built-in renderer redraws all tasks at every event, which takes 8
 * s of CPU time for a hundred tasks, and never finishes for a thousand.
 */
export class ScreenRenderer implements ListrRenderer {
  /** Stops listr2 from choosing another renderer because of the process's own stdout. */
  static readonly nonTTY = true;
  static rendererOptions: Options;
  static rendererTaskOptions: Record<never, never>;
  readonly #rows: readonly ListrRow[];
  readonly #options: Options;

  constructor(rows: readonly ListrRow[], options: Options) {
    this.#rows = rows;
    this.#options = options;
  }

  render(): void {
    const { screen, board } = this.#options;
    board.rows = this.#rows;
    screen.add(board);
  }

  end(): void {
    this.#options.screen.done(this.#options.board);
  }
}
