import { Listr, type ListrRendererFactory as Renderer } from 'listr2';
import { type ListLayout, ScreenRenderer, type Task } from './renderer.ts';
import type { Frame, Place, Screen } from './screen.ts';
import type { TaskStyle } from './task-lines.ts';

/**
 * A listr2 task with subtasks, which is on the screen until it is closed. The engine does the work, so listr2 does not
 * run the subtasks: the events of the run set their states, and the renderer draws those.
 */
export abstract class TaskList implements ListLayout {
  readonly title: string;
  /** Resolves when listr2, and with it the renderer, has finished. */
  run: Promise<unknown> = Promise.resolve();
  readonly #list: Listr<undefined, Renderer, Renderer>;
  readonly #subtasks: Listr<undefined, Renderer, Renderer>;
  readonly #closed = Promise.withResolvers<void>();
  #isOpen = true;

  constructor(screen: Screen, title: string) {
    const options = {
      renderer: ScreenRenderer,
      rendererOptions: { screen, layout: this },
      registerSignalListeners: false,
    };
    this.title = title;
    this.#list = new Listr<undefined, Renderer, Renderer>({ title, task: () => this.#closed.promise }, options);
    this.#subtasks = new Listr<undefined, Renderer, Renderer>([], options);
    for (const parent of this.#list.tasks) parent.subtasks = this.tasks;
  }

  abstract readonly place: Place;
  abstract liveLines(tasks: readonly Task[], frame: Frame): readonly string[];
  abstract endedLines(tasks: readonly Task[], look: TaskStyle): readonly string[];

  /** Puts the list on the screen. */
  start(): this {
    this.run = this.#list.run();
    return this;
  }

  /** Lets listr2 finish, so that the list becomes permanent lines. */
  close(): void {
    this.#isOpen = false;
    this.#closed.resolve();
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  protected get tasks(): Task[] {
    return this.#subtasks.tasks;
  }

  /** Inserts a subtask, which is waiting at first. */
  protected add(title: string, index = this.tasks.length): Task {
    this.#subtasks.add({ title, task: () => {} });
    const added = this.tasks.pop();
    if (!added) throw new Error('listr2 has not added the task');
    this.tasks.splice(index, 0, added);
    return added;
  }
}
