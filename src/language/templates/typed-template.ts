import type { Outcome } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import type { Locate, Span } from '../../core/source.ts';
import type { Scope, Template } from '../../core/template.ts';
import type { Value } from '../../core/value.ts';
import { anyNames, type CheckedExpression, runToCheck, type TypeScope } from '../analysis/expressions/checked.ts';
import { type Evaluate, requireDefined } from '../runtime/missing.ts';
import { ExpressionSyntaxError } from '../syntax/expressions/syntax-error.ts';
import { anything, type Conjunct, typeOfValue } from '../types/types.ts';

/** A template that can be checked before the run. */
export interface TypedTemplate extends Template {
  /** For a condition, the names and paths (`site.port`) that are certainly defined if it is true. */
  readonly definedWhenTrue: readonly string[];
  /** For a condition, the parts that must all be true. */
  readonly conjuncts?: readonly Conjunct[];
  /** For a condition, the results whose outcome or fields it tests. */
  readonly asks?: readonly string[] | undefined;
  /** Type-checks the template against the variables in scope. */
  check(types: TypeScope): CheckedExpression;
}

type Parts = Omit<TypedTemplate, 'uses' | 'definedWhenTrue' | 'literal'> & Partial<TypedTemplate>;

/** Creates a template, filling in defaults for omitted members. */
export function createTemplate(parts: Parts): TypedTemplate {
  // A value without expressions is the same everywhere, so all tasks and playbooks that use it share one check.
  let checked: CheckedExpression | undefined;
  const checkOnce = (): CheckedExpression => {
    checked ??= parts.check(anyNames);
    return checked;
  };
  const check = parts.literal ? checkOnce : parts.check;
  return { literal: false, definedWhenTrue: [], uses: () => checkOnce().uses, ...parts, check };
}

/** Creates a template for a constant value. */
export function literalTemplate(value: Value, span: Span): TypedTemplate {
  const check = () => runToCheck(typeOfValue(value));
  return createTemplate({ span, literal: true, render: () => value, outline: () => value, check });
}

/** A placeholder for a template whose error is already reported. It matches any type and cannot be rendered. */
export function invalidTemplate(span: Span): TypedTemplate {
  const render = (): never => {
    throw new Failure('invalid-value', 'there is an error in it, which was reported before the run', { span });
  };
  return createTemplate({ span, render, check: () => runToCheck(anything) });
}

export const syntaxErrors = (error: unknown, locate: Locate): Outcome<never> => {
  if (!(error instanceof ExpressionSyntaxError)) throw error;
  const { message, hint, doubt } = error;
  const span = locate(error.start, error.end);
  return {
    diagnostics: [{ code: 'expression-syntax', severity: 'error', message, span, doubt, hint }],
  };
};

/** Evaluates a compiled expression, turning a RangeError from an oversized value into an ordinary failure. */
export function render(evaluate: Evaluate, scope: Scope, span: Span): Value {
  try {
    return requireDefined(evaluate(scope));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new Failure('evaluation-failed', 'the value becomes too large', { span, cause: error });
  }
}
