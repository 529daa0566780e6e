import type { ListrRenderer, ListrRendererFactory, ListrTaskObject } from 'listr2';
import type { Drawing, Frame, Place, Screen } from './screen.ts';
import type { TaskStyle } from './task-lines.ts';

export type Task = ListrTaskObject<undefined, ListrRendererFactory, ListrRendererFactory>;

/** Turns the tasks of a list into lines. */
export interface ListLayout {
  readonly place: Place;
  liveLines(frame: Frame, tasks: readonly Task[]): readonly string[];
  endedLines(look: TaskStyle): readonly string[];
}

interface Options {
  readonly screen: Screen;
  readonly layout: ListLayout;
}

/**
 * The renderer for listr2, which draws the tasks of a list at each frame of the screen. The built-in renderer redraws
 * all tasks at every event, which takes 8 s of CPU time for a hundred tasks and never finishes for a thousand.
 */
export class ScreenRenderer implements ListrRenderer, Drawing {
  /** Stops listr2 from choosing another renderer because of the process's own stdout. */
  static readonly nonTTY = true;
  static rendererOptions: Options;
  static rendererTaskOptions: Record<string, never>;
  readonly #tasks: readonly Task[];
  readonly #options: Options;

  constructor(tasks: readonly Task[], options: Options) {
    this.#tasks = tasks;
    this.#options = options;
  }

  render(): void {
    this.#options.screen.add(this);
  }

  end(): void {
    this.#options.screen.done(this);
  }

  get place(): Place {
    return this.#options.layout.place;
  }

  liveLines(frame: Frame): readonly string[] {
    return this.#options.layout.liveLines(frame, this.#tasks);
  }

  endedLines(look: TaskStyle): readonly string[] {
    return this.#options.layout.endedLines(look);
  }
}
