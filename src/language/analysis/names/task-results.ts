import type { Span } from '../../../core/source.ts';
import { alternatives, anything, type MaybeUndefined, type Type, union } from '../../types/types.ts';
import { isSettledByDefined, withMaybeUndefined, withoutMaybeUndefined } from '../expressions/maybe-undefined.ts';
import type { Layer, VariableDefinition } from './layers.ts';
import { MaybeUndefinedResults, type Registered } from './maybe-undefined-results.ts';
import type { PathConditions } from './path-conditions.ts';
import type { VariableTypes } from './variable-types.ts';

/** The registered results and facts of the tasks analyzed so far. */
export interface Results {
  readonly types: ReadonlyMap<string, Type>;
  /** Records which results may lack the fields that their module returns. */
  readonly doubts: ReadonlyMap<string, Registered>;
  /** The variables loaded by `include_vars`. */
  readonly included: Layer;
}

export const noResults: Results = { types: new Map(), doubts: new Map(), included: new Map() };

/** The state of a result before an include set it. */
interface Replaced {
  readonly existed: boolean;
  readonly doubt: Registered | undefined;
}

/**
 * The maximum number of conditions that are remembered for a result that many includes set. Dropping conditions only
 * leads to fewer warnings.
 */
const MAX_CONDITIONS = 20;

/**
 * A variable that is assigned more than this many types is treated as having any type, because merging types takes
 * quadratic time.
 */
const MAX_TYPES = 20;

/** The names that the tasks of a play have set so far: registers, facts and the variables of `include_vars`. */
export class TaskResults {
  readonly types: Map<string, Type>;
  readonly doubts: MaybeUndefinedResults;
  readonly included: Map<string, VariableDefinition>;
  /** The variables that this play included, without those of earlier plays. */
  readonly includedHere = new Map<string, VariableDefinition>();
  /** For each enclosing conditional include, the previous state of the results that it has set so far. */
  private readonly replacedInIncludes: Map<string, Replaced>[] = [];
  /** True while handlers are analyzed. Results are trusted there, because the notifying task has run. */
  private trusting = false;
  private readonly circumstances: PathConditions;
  private readonly variables: VariableTypes;

  constructor(earlier: Results, circumstances: PathConditions, variables: VariableTypes) {
    this.types = new Map(earlier.types);
    this.doubts = new MaybeUndefinedResults(earlier.doubts);
    this.included = new Map(earlier.included);
    this.circumstances = circumstances;
    this.variables = variables;
  }

  set(name: string, type: Type, span: Span, how?: Omit<Registered, 'at' | 'mayBeUnset'>): void {
    const before = this.types.get(name);
    for (const replaced of this.replacedInIncludes) {
      if (!replaced.has(name))
        replaced.set(name, { existed: before !== undefined, doubt: this.doubts.known.get(name) });
    }
    const merged = before ? union(before, type) : type;
    this.types.set(name, alternatives(merged).length > MAX_TYPES ? anything : merged);
    this.doubts.set(name, how && { ...how, mayBeUnset: false, at: span });
    this.variables.changed();
  }

  /** Analyzes a conditional include. If it is skipped, the results that it sets keep their earlier values. */
  maybeEntering<T>(inside: () => T): T {
    const entry = new Set(this.circumstances.conditions.map(({ identity }) => identity));
    const replaced = new Map<string, Replaced>();
    this.replacedInIncludes.push(replaced);
    const result = inside();
    this.replacedInIncludes.pop();
    for (const [name, { existed, doubt }] of replaced) {
      const registered = this.doubts.known.get(name);
      if (!existed || !registered) continue;
      const own = registered.conditions.filter(({ identity }) => !entry.has(identity));
      const conditions = new Map([...(doubt?.conditions ?? []), ...own].map(one => [one.identity, one]));
      this.doubts.set(name, { ...registered, conditions: [...conditions.values()].slice(-MAX_CONDITIONS) });
    }
    this.variables.changed();
    return result;
  }

  /** Marks the tasks of these registers as possibly failed or unreached. Returns an undo function. */
  doubt(...[registers, how]: Parameters<MaybeUndefinedResults['doubt']>): () => void {
    const restore = this.doubts.doubt(registers, how);
    this.variables.changed();
    return () => {
      restore();
      this.variables.changed();
    };
  }

  include(vars: Layer): void {
    for (const [name, named] of vars) {
      // The earlier value may survive if a condition skips this include.
      const before = this.included.get(name);
      this.included.set(name, before ? anything : named);
      this.includedHere.set(name, named);
    }
    this.variables.changed();
  }

  /** The results so far, which later plays can see. */
  get known(): Results {
    return { types: this.types, doubts: this.doubts.known, included: this.included };
  }

  /** Runs `inside` with all results trusted. This is for handlers, which run only when a changed task notifies them. */
  withoutDoubts<T>(inside: () => T): T {
    return this.variables.restoring(() => {
      this.trusting = true;
      this.variables.forget();
      const result = inside();
      this.trusting = false;
      return result;
    });
  }

  /** Returns the reason why a fact may not be set here, if there is one. */
  unsetFact(name: string): MaybeUndefined | undefined {
    if (this.trusting || this.circumstances.isDefined(name)) return undefined;
    return this.doubts.about(name, 'fact', this.circumstances);
  }

  /** Marks a result's type as possibly incomplete if its task may have been skipped or may have failed. */
  inDoubt(name: string, type: Type, isResult: boolean, isStrict: boolean): Type {
    if (this.trusting || this.circumstances.isAsked(name)) return withoutMaybeUndefined(type);
    const doubt = isResult ? this.doubts.about(name, 'result', this.circumstances) : undefined;
    if (!doubt || (isSettledByDefined(doubt) && this.circumstances.isDefined(name))) return type;
    if (isStrict) return withMaybeUndefined(type, doubt);
    const isUnguarded = this.doubts.isUnguarded(name, doubt, this.circumstances);
    return isUnguarded ? withMaybeUndefined(type, { ...doubt, yieldsToAnyCondition: true }) : type;
  }
}
