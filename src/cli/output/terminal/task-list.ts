import { Listr, type ListrTask, type ListrRendererFactory as Renderer } from 'listr2';
import { type ListLayout, ScreenRenderer, type Task } from './renderer.ts';
import type { Frame, Place, Screen } from './screen.ts';
import type { TaskStyle } from './task-lines.ts';

export type TaskDefinition = ListrTask<undefined, Renderer, Renderer>;

/**
 * A list of tasks that listr2 runs concurrently, and that is on the screen until all have ended. The tasks only follow
 * the events of the run, so the engine never waits for them.
 */
export abstract class TaskList implements ListLayout {
  readonly title: string;
  /** Resolves when listr2, and with it the renderer, has finished. */
  run: Promise<unknown> = Promise.resolve();
  readonly #screen: Screen;
  readonly #closed = Promise.withResolvers<void>();
  #isOpen = true;

  constructor(screen: Screen, title: string) {
    this.#screen = screen;
    this.title = title;
  }

  abstract readonly place: Place;
  abstract liveLines(frame: Frame, tasks: readonly Task[]): readonly string[];
  abstract endedLines(look: TaskStyle): readonly string[];

  /** By default, a list is one task that runs until the list is closed. */
  protected defineTasks(): TaskDefinition[] {
    return [{ title: this.title, task: () => this.#closed.promise }];
  }

  /** Puts the list on the screen. */
  start(): this {
    this.run = new Listr<undefined, Renderer, Renderer>(this.defineTasks(), {
      concurrent: true,
      exitOnError: false,
      renderer: ScreenRenderer,
      rendererOptions: { screen: this.#screen, layout: this },
      registerSignalListeners: false,
    }).run();
    return this;
  }

  /** Ends the remaining tasks, so that the list becomes permanent lines. */
  close(): void {
    this.#isOpen = false;
    this.#closed.resolve();
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }
}
