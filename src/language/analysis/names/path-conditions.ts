import { isLiteralFalse } from '../../../core/template.ts';
import type { TypedTemplate } from '../../templates/template.ts';
import type { Conjunct } from '../../types/types.ts';

const TYPE_TEST = /^(?:not )?(\w+) is (?:not )?(?:mapping|string|iterable|sequence|number|integer|float|boolean)$/;

/** The assumptions that hold within one scope. */
interface Frame {
  /** The number of scopes that are open, including this one. */
  readonly depth: number;
  /** The conditions, keyed by their normalized form. */
  readonly conditions: Map<string, Conjunct>;
  /** Names whose type a condition tests, as in `x is mapping`. */
  readonly typeTested: Set<string>;
  /** Names and paths that a condition tests with `is defined` or `in`. */
  readonly defined: Set<string>;
  /** Results whose outcome a condition tests. */
  readonly asked: Set<string>;
  /** The conditions of a task and of its enclosing steps, as written in the playbook. */
  written: readonly TypedTemplate[];
  /** True if this scope is reached only when one of its tags is requested. */
  tagged: boolean;
}

/** Tracks the conditions under which the current step is reached. */
export class PathConditions {
  /** Only scopes with an assumption have a frame, and most scopes have none. */
  readonly #frames: Frame[] = [];
  #depth = 0;

  enter(): void {
    this.#depth += 1;
  }

  leave(): void {
    if (this.#frames.at(-1)?.depth === this.#depth) this.#frames.pop();
    this.#depth -= 1;
  }

  /** Returns the frame of the innermost scope, or undefined outside of all scopes. */
  #ownFrame(): Frame | undefined {
    if (this.#depth > (this.#frames.at(-1)?.depth ?? 0)) {
      this.#frames.push({
        depth: this.#depth,
        conditions: new Map(),
        typeTested: new Set(),
        defined: new Set(),
        asked: new Set(),
        written: [],
        tagged: false,
      });
    }
    return this.#frames.at(-1);
  }

  /** Assumes that a condition holds. `implied` returns the conditions that hold if a result's task ran. */
  suppose(condition: TypedTemplate, implied: (result: string) => readonly Conjunct[]): void {
    const frame = this.#ownFrame();
    if (!frame) return;
    const { conjuncts = isLiteralFalse(condition) ? [{ text: 'false', identity: 'false' }] : [], asks = [] } =
      condition;
    for (const one of [...conjuncts, ...asks.flatMap(implied)]) {
      frame.conditions.set(one.identity, one);
      const [, tested] = TYPE_TEST.exec(one.text) ?? [];
      if (tested !== undefined) frame.typeTested.add(tested);
    }
    for (const name of condition.definedWhenTrue) frame.defined.add(name);
    for (const name of asks) frame.asked.add(name);
  }

  write(conditions: readonly TypedTemplate[]): void {
    if (conditions.length === 0) return;
    const frame = this.#ownFrame();
    if (frame) frame.written = [...frame.written, ...conditions];
  }

  get written(): readonly TypedTemplate[] {
    return this.#frames.flatMap(({ written }) => written);
  }

  get hasWritten(): boolean {
    return this.#frames.some(({ written }) => written.length > 0);
  }

  supposeTagged(): void {
    const frame = this.#ownFrame();
    if (frame) frame.tagged = true;
  }

  get conditions(): readonly Conjunct[] {
    return this.#frames.flatMap(({ conditions }) => [...conditions.values()]);
  }

  /** Returns the given conditions that are not known to hold here. */
  missing(conditions: readonly Conjunct[]): readonly Conjunct[] {
    return conditions.filter(one => !this.#frames.some(frame => frame.conditions.has(one.identity)));
  }

  /** True if a condition tests the variable's type, as in `x is mapping`, which suggests that the type can vary. */
  isOfTestedType(name: string): boolean {
    return this.#frames.some(({ typeTested }) => typeTested.has(name));
  }

  isDefined(name: string): boolean {
    return this.#frames.some(({ defined }) => defined.has(name));
  }

  /** The paths, such as `site.port`, that the conditions show to be defined. */
  get testedPaths(): readonly string[] {
    const paths: string[] = [];
    for (const { defined } of this.#frames) for (const path of defined) if (path.includes('.')) paths.push(path);
    return paths;
  }

  isAsked(name: string): boolean {
    return this.#frames.some(({ asked }) => asked.has(name));
  }

  get isTagged(): boolean {
    return this.#frames.some(({ tagged }) => tagged);
  }
}
