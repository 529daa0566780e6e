import type { Diagnostic } from '../../../core/diagnostic.ts';
import type { Span } from '../../../core/source.ts';
import type { NameUse } from '../../../core/template.ts';
import { anything, type MaybeUndefined, type Type } from '../../types/types.ts';

/** Where an expression calls a lookup: once for each term. */
export interface LookupUse {
  /** The name of the lookup; undefined if it is not a literal. */
  readonly plugin: string | undefined;
  /** Absent if it is not a literal. */
  readonly term?: string;
  readonly span: Span;
  /** True if the expression copes with nothing being found. */
  readonly tolerant: boolean;
}

/** The types of names. */
export interface TypeScope {
  /** `undefined`: nothing defines the name. `isTolerant`: the expression copes with a value that leads to something undefined. */
  get(name: string, isTolerant?: boolean): Type | undefined;
  /** Why the name may not be set, if that is possible. */
  unset?(name: string): MaybeUndefined | undefined;
  /** True for a name whose value others can replace, such as the default of a role. */
  isReplaceable?(name: string): boolean;
  /** True for an undefined name that is nearly a defined one, and that nothing outside the playbook is likely to define. */
  isMisspelt?(name: string): boolean;
  names(): Iterable<string>;
  /** What helps with an undefined name that resembles no other. */
  readonly hint?: string | undefined;
  /** `warning` if an undefined name may still come from elsewhere. Default: `error`. */
  readonly undefinedNameIs?: 'error' | 'warning' | undefined;
  /** True if the task has a condition, and the playbook is not held to its `params`. */
  readonly isOptional?: boolean | undefined;
  /** False if the playbook is not held to its `params`: then what is missing in a branch of a template or expression stops nothing. */
  readonly isStrict?: boolean | undefined;
  /** Paths (`site.port`) that are surely defined, because a condition of the task tests them. */
  readonly testedPaths?: readonly string[] | undefined;
}

/** For an expression that is checked without its place: every name may be defined, and have any value. */
export const anyNames: TypeScope = { get: () => anything, names: () => [] };

/** What one walk through an expression finds. */
export interface Checked {
  readonly type: Type;
  readonly diagnostics: readonly Diagnostic[];
  readonly uses: readonly NameUse[];
  readonly lookups: readonly LookupUse[];
}

/** A value of this type, made of parts that were checked. */
export function checkedAs(type: Type, parts: readonly Checked[] = []): Checked {
  const diagnostics: Diagnostic[] = [];
  const uses: NameUse[] = [];
  const lookups: LookupUse[] = [];
  // Loops, because `flatMap` takes several times as long, and this runs for every value.
  for (const part of parts) {
    for (const diagnostic of part.diagnostics) diagnostics.push(diagnostic);
    for (const use of part.uses) uses.push(use);
    for (const lookup of part.lookups) lookups.push(lookup);
  }
  return { type, diagnostics, uses, lookups };
}
