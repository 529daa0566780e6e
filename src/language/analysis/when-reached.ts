import { Unloadable } from '../../core/failure.ts';
import { hidesNames } from '../syntax/vault.ts';
import type { Analysis } from './analysis.ts';

/**
 * Reads and analyzes a file whose name is only known when its task is reached. Throws Failure with the first error in
 * it, or if it cannot be decrypted.
 */
export function analyzeAtRunTime<T>(analysis: Analysis, read: (analysis: Analysis) => T): T {
  const own = analysis.withoutFindings();
  const value = read(own);
  const error = own.diagnostics.find(finding => finding.severity === 'error' || hidesNames(finding));
  if (!error) return value;
  const { code, message, hint, span } = error;
  throw new Unloadable(code, message, { note: hint, span });
}
