import type { Task } from '../../../core/plan.ts';
import type { Span } from '../../../core/source.ts';
import type { TypedTemplate } from '../../templates/template.ts';
import type { CheckedPlay } from '../checked-play.ts';
import type { StepScope } from '../names/layers.ts';
import { type NotedTask, TaskOccurrence } from './task-occurrence.ts';

/** Tasks in the order in which they run if none fails. */
export interface TaskSequence {
  readonly occurrences: readonly TaskOccurrence[];
  /**
   * False if other tasks may run before this sequence, as with a `rescue`, handlers, or a tasks file that is linted by
   * itself.
   */
  readonly isComplete: boolean;
}

/**
 * The first sequence holds the tasks of all plays in order. Each `rescue` section and each play's handlers follow as
 * separate sequences.
 */
export type TaskSequences = readonly [TaskSequence, ...TaskSequence[]];

/** Nested loops deeper than this count as one iteration: each doubles the number of occurrences. */
const MAX_DEPTH = 3;

/** The recorded tasks of a play. `aside` holds a separate sequence for each `rescue` section and for the handlers. */
interface NotedPlay {
  readonly play: CheckedPlay | undefined;
  readonly main: readonly NotedTask[];
  readonly aside: readonly (readonly NotedTask[])[];
}

/** Notes the tasks in the order in which the analysis comes across them, which is the order in which they run. */
export class TaskOrder {
  readonly #plays: NotedPlay[] = [];
  #main: NotedTask[] = [];
  #aside: (readonly NotedTask[])[] = [];
  #loops = 0;

  add(task: Task, around: StepScope, entered: readonly Span[]): void {
    this.#main.push({ task, around, entered, iterations: new Map() });
  }

  /** Records rescue tasks or handlers as a separate sequence. */
  aside<T>(inside: () => T): T {
    const outer = this.#main;
    this.#main = [];
    const result = inside();
    this.#aside.push(this.#main);
    this.#main = outer;
    return result;
  }

  /** Marks the tasks recorded by `inside` as part of a shipped procedure, and drops its failure-only tasks. */
  called<T>(inside: () => T): T {
    const [start, startAside] = [this.#main.length, this.#aside.length];
    const result = inside();
    this.#main = this.#main.map((noted, i) => (i < start ? noted : { ...noted, isCalled: true }));
    this.#aside.length = startAside;
    return result;
  }

  /** Records the tasks inside a loop twice, because two iterations show how one affects the next. */
  inLoop<T>(list: TypedTemplate | undefined, inside: () => T): T {
    if (!list) return inside();
    const [start, startAside] = [this.#main.length, this.#aside.length];
    this.#loops += 1;
    const result = inside();
    this.#loops -= 1;
    if (this.#loops >= MAX_DEPTH) return result;
    const again = (noted: readonly NotedTask[]) =>
      noted.map(one => ({ ...one, iterations: new Map([...one.iterations, [list, 1] as const]) }));
    for (const one of again(this.#main.slice(start))) this.#main.push(one);
    for (const one of this.#aside.slice(startAside)) this.#aside.push(again(one));
    return result;
  }

  /** Ends a play, or a file that is analyzed by itself. */
  finish(play: CheckedPlay | undefined): void {
    this.#plays.push({ play, main: this.#main, aside: this.#aside });
    this.#main = [];
    this.#aside = [];
  }

  get sequences(): TaskSequences {
    const occurrencesOf = ({ play }: NotedPlay, noted: readonly NotedTask[]) =>
      noted.map(one => new TaskOccurrence(one, play)).filter(({ isReached }) => isReached);
    const isComplete = this.#plays.every(({ play }) => play !== undefined);
    const main = { occurrences: this.#plays.flatMap(one => occurrencesOf(one, one.main)), isComplete };
    const aside = this.#plays.flatMap(one => one.aside.map(noted => occurrencesOf(one, noted)));
    return [main, ...aside.flatMap(all => (all.length > 0 ? { occurrences: all, isComplete: false } : []))];
  }
}
