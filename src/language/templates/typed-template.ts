import type { Outcome } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import type { Locate, Span } from '../../core/source.ts';
import type { Scope, Template } from '../../core/template.ts';
import type { Value } from '../../core/value.ts';
import { anyNames, type Checked, checkedAs, type TypeScope } from '../analysis/expressions/checked.ts';
import { type Evaluate, need } from '../runtime/missing.ts';
import { ExpressionSyntaxError } from '../syntax/expressions/syntax-error.ts';
import { anything, type Conjunct, typeOfValue } from '../types/types.ts';

/** A template that can be checked before the run. */
export interface TypedTemplate extends Template {
  /** Of a condition: the names and paths (`site.port`) that are surely defined where it is true, because it tests them. */
  readonly definedWhenTrue: readonly string[];
  /** Of a condition: what must all be true for it to be true. */
  readonly conjuncts?: readonly Conjunct[];
  /** Of a condition: the results of which it asks how their tasks ended, or whether they hold something. */
  readonly asks?: readonly string[];
  /** Goes through it once, with the names at its place. */
  check(types: TypeScope): Checked;
}

type Parts = Omit<TypedTemplate, 'uses' | 'definedWhenTrue' | 'literal'> & Partial<TypedTemplate>;

/** Makes a template from what is particular to it. */
export function createTemplate(parts: Parts): TypedTemplate {
  // A value without expressions is the same everywhere, so all tasks and playbooks that use it share one check.
  let checked: Checked | undefined;
  const checkOnce = (): Checked => {
    checked ??= parts.check(anyNames);
    return checked;
  };
  const check = parts.literal ? checkOnce : parts.check;
  return { literal: false, definedWhenTrue: [], uses: () => checkOnce().uses, ...parts, check };
}

/** A value without expressions. */
export function literalTemplate(value: Value, span: Span): TypedTemplate {
  const check = () => checkedAs(typeOfValue(value));
  return createTemplate({ span, literal: true, render: () => value, outline: () => value, check });
}

/** Stands for a template with an error that is reported already: it fits everywhere, and cannot be rendered. */
export function invalidTemplate(span: Span): TypedTemplate {
  const render = (): never => {
    throw new Failure('invalid-value', 'there is an error in it, which was reported before the run', { span });
  };
  return createTemplate({ span, render, check: () => checkedAs(anything) });
}

export const syntaxErrors = (error: unknown, locate: Locate): Outcome<never> => {
  if (!(error instanceof ExpressionSyntaxError)) throw error;
  const { message, hint, doubt } = error;
  const span = locate(error.start, error.end);
  return {
    diagnostics: [{ code: 'expression-syntax', severity: 'error', message, span, doubt, ...(hint ? { hint } : {}) }],
  };
};

/** Runs a compiled expression; what is too large for the machine is a failure like any other. */
export function render(evaluate: Evaluate, scope: Scope, span: Span): Value {
  try {
    return need(evaluate(scope));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new Failure('evaluation-failed', 'the value becomes too large', { span, cause: error });
  }
}
