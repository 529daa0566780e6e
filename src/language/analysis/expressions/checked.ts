import type { Diagnostic } from '../../../core/diagnostic.ts';
import type { Span } from '../../../core/source.ts';
import type { NameUse } from '../../../core/template.ts';
import { anything, type MaybeUndefined, type Type } from '../../types/types.ts';

/** A lookup call in an expression. There is one entry per term. */
export interface LookupUse {
  /** The name of the lookup; undefined if it is not a literal. */
  readonly plugin: string | undefined;
  /** The term that is looked up, if it is a literal. */
  readonly term?: string | undefined;
  readonly span: Span;
  /** True if the expression handles the case that the lookup finds nothing. */
  readonly tolerant: boolean;
}

/** Provides the types of the variables that an expression can use. */
export interface TypeScope {
  /**
   * Returns a name's type, or undefined if nothing defines it. `isTolerant` means that the expression accepts a value
   * that refers to something undefined.
   */
  get(name: string, isTolerant?: boolean): Type | undefined;
  /** Returns the reason why a variable may be unset, if there is one. */
  unset?(name: string): MaybeUndefined | undefined;
  /** True for a variable that can be overridden from outside, such as a role default. */
  isReplaceable?(name: string): boolean;
  /** True if an undefined name closely resembles a defined one and is unlikely to be defined outside the playbook. */
  isMisspelt?(name: string): boolean;
  names(): Iterable<string>;
  /** The hint for an undefined name that resembles no defined name. */
  readonly hint?: string | undefined;
  /**
   * The severity of an undefined name. It is `warning` if the name may still be defined elsewhere, and defaults to
   * `error`.
   */
  readonly undefinedNameIs?: 'error' | 'warning' | undefined;
  /** True if the task is conditional and the playbook is not restricted to declared `params`. */
  readonly isOptional?: boolean | undefined;
  /**
   * False if the playbook is not restricted to declared `params`. A missing value in a branch of a template or
   * expression is then not fatal.
   */
  readonly isStrict?: boolean | undefined;
  /** Paths (`site.port`) that are surely defined, because a condition of the task tests them. */
  readonly testedPaths?: readonly string[] | undefined;
}

/** The scope for checking an expression out of context: every name may be defined and have any value. */
export const anyNames: TypeScope = { get: () => anything, names: () => [] };

/** The result of checking an expression. */
export interface CheckedExpression {
  readonly type: Type;
  readonly diagnostics: readonly Diagnostic[];
  readonly uses: readonly NameUse[];
  readonly lookups: readonly LookupUse[];
}

/** Merges the check results of several parts into one result with the given type. */
export function runToCheck(type: Type, parts: readonly CheckedExpression[] = []): CheckedExpression {
  const diagnostics: Diagnostic[] = [];
  const uses: NameUse[] = [];
  const lookups: LookupUse[] = [];
  // Use plain loops, because `flatMap` takes several times as long and this runs for every value.
  for (const part of parts) {
    for (const diagnostic of part.diagnostics) diagnostics.push(diagnostic);
    for (const use of part.uses) uses.push(use);
    for (const lookup of part.lookups) lookups.push(lookup);
  }
  return { type, diagnostics, uses, lookups };
}
