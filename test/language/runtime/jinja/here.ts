import { Failure } from '../../../../src/core/failure.ts';
import type { Value } from '../../../../src/core/value.ts';
import { compileExpression } from '../../../../src/language/templates/template.ts';
import { compileTemplate } from '../../../../src/language/templates/template-text.ts';
import { asJson, locateIn, scopeOf } from '../../../support/expression.ts';
import type { JinjaCase, Outcome } from './python.ts';
import { variables } from './variables.ts';

const scope = scopeOf(variables satisfies Readonly<Record<string, Value>>);

/** Evaluates a case with quorate. An unknown name or filter is an error before anything is rendered. */
export function here({ kind, text, trim, lstrip }: JinjaCase): Outcome {
  const { value, diagnostics } =
    kind === 'expression'
      ? compileExpression(text, locateIn(text))
      : compileTemplate({ name: 'test', text }, { whiteSpace: { trimBlocks: trim, lstripBlocks: lstrip } });
  const [wrong] = diagnostics;
  if (!value || wrong) return { error: wrong?.message ?? 'it cannot be compiled' };
  try {
    return { value: JSON.parse(asJson(value.render(scope))) };
  } catch (error) {
    if (error instanceof Failure) return { error: error.message };
    throw error;
  }
}
