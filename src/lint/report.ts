import type { Diagnostic } from '../core/diagnostic.ts';
import { isAdjustable } from './adjustable.ts';

/** Why a finding does not count. */
export type Suppression = { readonly kind: 'ignored'; readonly reason: string } | { readonly kind: 'baseline' };

/** A finding, and whether it is suppressed. */
export interface JudgedFinding {
  readonly finding: Diagnostic;
  readonly suppressed?: Suppression;
}

/** Everything that the output formats show. */
export interface LintReport {
  /** The version of quorate. */
  readonly version: string;
  /** The checked files, without those that they include. */
  readonly files: readonly string[];
  /** YAML files in linted folders that are not for quorate. */
  readonly passedOver: readonly string[];
  readonly judged: readonly JudgedFinding[];
  /** Says so if there are more warnings than allowed. */
  readonly excess?: string | undefined;
  /** Converts the name of a file to its path from the top of the repository. */
  readonly repositoryPath: (name: string) => string;
}

export interface Counts {
  readonly errors: number;
  readonly warnings: number;
  readonly ignored: number;
  readonly baselined: number;
}

export function countsOf(judged: readonly JudgedFinding[]): Counts {
  const open = judged.filter(({ suppressed }) => !suppressed);
  const of = (kind: Suppression['kind']) => judged.filter(({ suppressed }) => suppressed?.kind === kind).length;
  return {
    errors: open.filter(({ finding }) => finding.severity === 'error').length,
    warnings: open.filter(({ finding }) => finding.severity === 'warning').length,
    ignored: of('ignored'),
    baselined: of('baseline'),
  };
}

/** True for errors with which `run` refuses a playbook; neither a comment nor a baseline can suppress them. */
export function isRefused({ severity, code }: Diagnostic): boolean {
  return severity === 'error' && !isAdjustable(code);
}

/** Sorts by file, in order of first appearance, then by position. Findings without a position come first. */
export function sortFindings(judged: readonly JudgedFinding[]): readonly JudgedFinding[] {
  const files = new Map<string | undefined, number>([[undefined, -1]]);
  const nameOf = ({ finding }: JudgedFinding): string | undefined => finding.span?.source.name;
  for (const one of judged) if (!files.has(nameOf(one))) files.set(nameOf(one), files.size);
  const file = (one: JudgedFinding): number => files.get(nameOf(one)) ?? 0;
  const start = ({ finding }: JudgedFinding): number => finding.span?.start ?? 0;
  return judged.toSorted((a, b) => file(a) - file(b) || start(a) - start(b));
}
