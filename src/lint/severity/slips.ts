import leven from 'leven';
import type { Diagnostic } from '../../core/diagnostic.ts';

/** True if the finding is about a word that closely resembles a known one. */
export const isNearMiss = ({ meant }: Diagnostic): boolean => meant !== undefined;

/**
 * True if an undefined variable is a defined one with a typing mistake. Names that differ in case, in a number, in a
 * leading or trailing underscore, or in a whole word are usually different on purpose.
 */
export function isMistypedVariable({ absent, meant }: Diagnostic): boolean {
  if (absent === undefined || meant === undefined) return false;
  const [written, defined] = [stemOf(absent.name), stemOf(meant)];
  const edits = leven(written, defined);
  return edits === 1 || (edits === 2 && lettersOf(written) === lettersOf(defined));
}

const stemOf = (name: string): string => name.toLowerCase().replaceAll(/^_{1,2}|_$|\d/g, '');

const lettersOf = (name: string): string => [...name].toSorted().join('');
