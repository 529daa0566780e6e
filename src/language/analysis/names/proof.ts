import { type Diagnostic, withDoubt } from '../../../core/diagnostic.ts';

/** The context of an expression, which decides whether a finding in it is proven. */
interface Place {
  readonly mayBeSkipped: boolean;
  /** True if the expression uses a variable that may have another value in a run, such as the default of a role. */
  readonly usesGuesses: boolean;
  readonly isStrict: boolean;
}

/** Decides whether a finding about an expression is proven at this place, and whether it stops a run. */
export function classifyExpressionFinding(
  finding: Diagnostic,
  { mayBeSkipped, usesGuesses, isStrict }: Place,
): Diagnostic {
  const { code, severity, plugin, meant } = finding;
  if (severity === 'warning') {
    if (code === 'unsure-result') return { ...finding, isMinor: true };
    const isLenient = code === 'undefined-name' || code === 'unknown-attribute';
    return isLenient && !isStrict ? { ...finding, doubt: finding.doubt ?? 'unproven' } : finding;
  }
  if (plugin) return mayBeSkipped || finding.doubt ? { ...finding, doubt: 'not-checked' } : finding;
  const isOfValues = code === 'type-mismatch' || code === 'unknown-attribute';
  const isUnproven = mayBeSkipped || (isOfValues && usesGuesses);
  const qualified = isUnproven ? withDoubt(finding, 'unproven') : finding;
  // A likely misspelling still stops a run, which is better than failing halfway.
  const mayRun = isOfValues && qualified.doubt === 'unproven' && !isStrict && meant === undefined;
  return mayRun ? { ...qualified, severity: 'warning' } : qualified;
}
