import type { TypedTemplate } from '../../templates/template.ts';
import type { Conjunct } from '../../types/types.ts';

const TYPE_TEST = /^(?:not )?(\w+) is (?:not )?(?:mapping|string|iterable|sequence|number|integer|float|boolean)$/;

/** True for `when: false`. */
const isFalse = ({ literal, render }: TypedTemplate): boolean => literal && render({ get: () => undefined }) === false;

/** What holds for whatever stands in one place. */
interface Frame {
  /** By what is the same for all ways to write them. */
  readonly conditions: Map<string, Conjunct>;
  /** Names of which was asked what type their values have (`x is mapping`). */
  readonly typeTested: Set<string>;
  /** Names and paths that a condition tests with `is defined` or `in`. */
  readonly defined: Set<string>;
  /** Results of which was asked how their tasks ended. */
  readonly asked: Set<string>;
  /** Conditions of a task and of what it is in, as they are written. */
  written: readonly TypedTemplate[];
  /** Only a run that asks for a tag of it comes here. */
  tagged: boolean;
}

/** The conditions under which a place is reached. */
export class PathConditions {
  readonly #frames: Frame[] = [];

  enter(): void {
    this.#frames.push({
      conditions: new Map(),
      typeTested: new Set(),
      defined: new Set(),
      asked: new Set(),
      written: [],
      tagged: false,
    });
  }

  leave(): void {
    this.#frames.pop();
  }

  /** `implied` gives what holds where a result's task was not skipped. */
  suppose(condition: TypedTemplate, implied: (result: string) => readonly Conjunct[]): void {
    const frame = this.#frames.at(-1);
    if (!frame) return;
    const { conjuncts = isFalse(condition) ? [{ text: 'false', identity: 'false' }] : [], asks = [] } = condition;
    for (const one of [...conjuncts, ...asks.flatMap(implied)]) {
      frame.conditions.set(one.identity, one);
      const [, tested] = TYPE_TEST.exec(one.text) ?? [];
      if (tested !== undefined) frame.typeTested.add(tested);
    }
    for (const name of condition.definedWhenTrue) frame.defined.add(name);
    for (const name of asks) frame.asked.add(name);
  }

  write(conditions: readonly TypedTemplate[]): void {
    const frame = this.#frames.at(-1);
    if (frame && conditions.length > 0) frame.written = [...frame.written, ...conditions];
  }

  get written(): readonly TypedTemplate[] {
    return this.#frames.flatMap(({ written }) => written);
  }

  get hasWritten(): boolean {
    return this.#frames.some(({ written }) => written.length > 0);
  }

  supposeTagged(): void {
    const frame = this.#frames.at(-1);
    if (frame) frame.tagged = true;
  }

  get conditions(): readonly Conjunct[] {
    return this.#frames.flatMap(({ conditions }) => [...conditions.values()]);
  }

  /** Those of the given conditions that do not hold here for sure. */
  missing(conditions: readonly Conjunct[]): readonly Conjunct[] {
    return conditions.filter(one => !this.#frames.some(frame => frame.conditions.has(one.identity)));
  }

  /** True if a condition asks what type a value has (`x is mapping`), so that it can have others elsewhere. */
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
