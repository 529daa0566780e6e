import type { Callable } from '../../runtime/signature.ts';
import { definedWhere, identityOf, type Node, partsWhere } from '../../syntax/expressions/syntax.ts';
import type { Type } from '../../types/types.ts';
import type { TypeScope } from './checked.ts';
import { testedResults } from './maybe-undefined.ts';
import type { Report } from './report.ts';

/** The context in which a subexpression is checked. */
export interface View {
  /** True if an undefined value is acceptable here, because the enclosing expression handles it. */
  readonly tolerant: boolean;
  /** True if a later filter drops or replaces undefined items. */
  readonly toleratesItems?: true;
  /** The variable paths that are known to be defined, because an enclosing condition tests them. */
  readonly defined: ReadonlySet<string>;
  /** True if the subexpression is evaluated only under a condition. */
  readonly isConditional?: true;
}

/** The context that the enclosing template gives an expression. */
export interface Enclosing {
  /** The variable paths that are known to be defined at this point in the template. */
  readonly defined: ReadonlySet<string>;
  /** Looks up a macro of the enclosing template. */
  macro(name: string): Callable | undefined;
}

export const nothingEnclosing: Enclosing = { defined: new Set(), macro: () => undefined };

/** The checker interface used by the functions that check each kind of node. */
export interface Walk {
  readonly types: TypeScope;
  readonly report: Report;
  readonly enclosing: Enclosing;
  /** Checks a subexpression and returns its type. */
  type(node: Node, view: View): Type;
}

export const strict = (view: View): View => (view.tolerant ? { ...view, tolerant: false } : view);
export const tolerant = (view: View): View => (view.tolerant ? view : { ...view, tolerant: true });

/** Returns the view for a branch in which `condition` evaluated to `outcome`. */
export function narrowView(view: View, condition: Node, outcome: boolean): View {
  return { ...view, defined: withDefined(view.defined, condition, outcome), isConditional: true };
}

/**
 * Extends `defined` with what a condition implies: the paths that it tests, and keys for its subconditions so that they
 * can be recognized elsewhere. If it tests the outcome of a result named `added`, the entry `added.*` covers all of
 * that result's fields.
 */
export function withDefined(defined: ReadonlySet<string>, condition: Node, outcome: boolean): ReadonlySet<string> {
  const known = outcome ? toldIfTrue : toldIfFalse;
  const told = known.get(condition) ?? tells(condition, outcome);
  known.set(condition, told);
  return new Set([...defined, ...told]);
}

// The implications of each condition are cached, because a variable's expression is checked again at each use.
const toldIfTrue = new WeakMap<Node, readonly string[]>();
const toldIfFalse = new WeakMap<Node, readonly string[]>();

function tells(condition: Node, outcome: boolean): readonly string[] {
  const asked = testedResults(condition).map(path => `${path}.*`);
  return [...definedWhere(condition, outcome), ...asked, ...partsWhere(condition, outcome).map(identityOf)];
}

export function literalText(node: Node | undefined): string | undefined {
  return node?.kind === 'literal' && typeof node.value === 'string' ? node.value : undefined;
}
