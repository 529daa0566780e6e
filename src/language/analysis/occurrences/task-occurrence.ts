import type { Risk } from '../../../core/guard.ts';
import type { Task } from '../../../core/plan.ts';
import { type Span, sourceText } from '../../../core/source.ts';
import type { Template } from '../../../core/template.ts';
import type { Json } from '../../../core/value.ts';
import type { CheckedPlay } from '../checked-play.ts';
import type { StepScope } from '../names/layers.ts';
import { type Iterations, StaticScope } from '../names/static-names.ts';
import { type StaticCall, staticCallOf } from './static-call.ts';
import type { StaticNames } from './static-values.ts';

type Params = Readonly<Record<string, Json>>;

/**
 * One execution of a task, reached through a particular chain of includes and in a particular iteration of the
 * enclosing loops.
 */
export class TaskOccurrence {
  readonly task: Task;
  /** The task's play. Undefined if the file is linted by itself, without the playbook that includes it. */
  readonly play: CheckedPlay | undefined;
  /** The includes around the task, outermost first. */
  readonly entered: readonly Span[];
  /** True for a task of a shipped procedure that the playbook calls. */
  readonly isCalled: boolean;
  readonly #when: readonly Template[];
  readonly #scope: StaticScope;
  #conditions: ReadonlySet<string> | undefined;
  #knownCall: StaticCall | undefined;

  constructor({ task, around, entered, iterations, isCalled = false }: NotedTask, play: CheckedPlay | undefined) {
    this.task = task;
    this.play = play;
    this.entered = entered;
    this.isCalled = isCalled;
    this.#when = around.when;
    this.#scope = new StaticScope(around.layers, iterations);
  }

  /** False if an enclosing loop has too few items to reach this iteration. */
  get isReached(): boolean {
    return this.#scope.isReached;
  }

  /** The source text of the task's own and inherited conditions. */
  get conditions(): ReadonlySet<string> {
    this.#conditions ??= new Set(this.#when.map(conditionText));
    return this.#conditions;
  }

  /** The inputs, results and facts that decide whether the task runs. */
  get sourcesOfConditions(): ReadonlySet<string> {
    return this.#scope.sourcesOf(this.#when);
  }

  /** The inputs, results and facts from which the task's parameters are made. */
  get sourcesOfParams(): ReadonlySet<string> {
    return this.#scope.sourcesOf([this.task.args]);
  }

  get names(): StaticNames {
    return this.#scope.get;
  }

  /**
   * The module's parameters including defaults. Parts that are known only in a run are holes (see `static-values.ts`).
   */
  get params(): Params {
    return this.#call.params;
  }

  /** The risks of the task that can be determined from its parameters alone. */
  get risks(): readonly Risk[] {
    return this.#call.risks;
  }

  get commands(): readonly (readonly string[])[] {
    return this.#call.commands;
  }

  get #call(): StaticCall {
    this.#knownCall ??= staticCallOf(this.task, this.names);
    return this.#knownCall;
  }
}

/** A task recorded during the analysis, with its context. */
export interface NotedTask {
  readonly task: Task;
  readonly around: StepScope;
  readonly entered: readonly Span[];
  readonly iterations: Iterations;
  readonly isCalled?: boolean;
}

function conditionText({ span }: Template): string {
  return sourceText(span).replace(/\s+/g, ' ');
}
