/**
 * A value that is not known, because the task that provides it was not run (check mode, an unreachable host).
 * Expressions that use it are unknown too, and a task whose `when` is unknown is reported as dependent on it, never as
 * done or skipped.
 */
export class Unknown {
  /** What would have to run to know the value: "the result of 6.2 Add node002 as a learner". */
  readonly dependsOn: string;
  constructor(dependsOn: string) {
    this.dependsOn = dependsOn;
  }
}

/** A value of the expression language: a JSON value or unknown. */
export type Value = null | boolean | number | string | readonly Value[] | ValueMap | Unknown;
export interface ValueMap {
  readonly [key: string]: Value;
}

/** Marks a parameter to be omitted: `mode: "{{ mode | default(omit) }}"`. */
export const OMIT = '\u0001omit';

/** A JSON value, for everything that crosses a boundary (events, the journal, module parameters). */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

export function isMap(value: Value): value is ValueMap {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Unknown);
}

export function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}

/** The first unknown value in a value, at any depth. */
export function unknownIn(value: Value): Unknown | undefined {
  if (value instanceof Unknown) return value;
  if (isList(value)) {
    for (const item of value) {
      const found = unknownIn(item);
      if (found) return found;
    }
  } else if (isMap(value)) {
    for (const item of Object.values(value)) {
      const found = unknownIn(item);
      if (found) return found;
    }
  }
  return undefined;
}

/** Merges two maps at every depth; of any other two values, the higher one counts. */
export function mergedMaps(lower: Value | undefined, higher: Value): Value {
  if (lower === undefined || !isMap(lower) || !isMap(higher)) return higher;
  const merged = Object.entries(higher).map(([key, value]) => [
    key,
    mergedMaps(Object.hasOwn(lower, key) ? lower[key] : undefined, value),
  ]);
  return { ...lower, ...Object.fromEntries(merged) };
}
