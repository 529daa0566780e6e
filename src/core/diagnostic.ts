import type { Code } from './codes.ts';
import type { Span } from './source.ts';

/**
 * An error or warning about a user's input. `code` is described in `codes.ts`; `hint` suggests what to type instead.
 */
export interface Diagnostic {
  readonly code: Code;
  readonly severity: 'error' | 'warning';
  readonly message: string;
  readonly span?: Span;
  readonly hint?: string | undefined;
  readonly related?: readonly { readonly span: Span; readonly message: string }[] | undefined;
  /** Present if there is exactly one obvious correction. */
  readonly fix?: Fix | undefined;
  /** The filter, test or lookup that was not found. A project or a collection may still provide it. */
  readonly plugin?: MissingPlugin | undefined;
  /**
   * Set if the finding does not prove that the playbook is wrong. In that case, `severity` is the severity that applies
   * in a run.
   */
  readonly doubt?: Doubt | undefined;
  /** The thing that was not found. Lint looks for signs that it exists where the playbook runs. */
  readonly absent?: MissingReference | undefined;
  /** The module whose parameters the finding is about. */
  readonly module?: string | undefined;
  /** True for a warning about something that is usually intended in a playbook without `params`. Lint leaves it out. */
  readonly isMinor?: boolean | undefined;
  /** In a report of lint, the specific code of a finding that is reported as `unsupported` or `not-checked`. */
  readonly cause?: Code | undefined;
}

/**
 * The reason why a finding does not prove a mistake.
 *
 * - `unsupported`: Ansible accepts this, but quorate cannot run it.
 * - `not-checked`: something could not be found, read or followed.
 * - `unproven`: it is a mistake only if a branch is taken, or if a value is what lint assumes.
 */
export type Doubt = 'unsupported' | 'not-checked' | 'unproven';

export interface MissingReference {
  readonly kind: 'role' | 'file' | 'module' | 'variable' | 'setting';
  /** The name as it is written in the playbook. */
  readonly name: string;
  /** Set for a file that users often supply themselves, as opposed to tasks and templates. */
  readonly content?: 'variables' | 'data';
  /** Set for a variable if the files show why it is missing. Lint then warns, unless hosts or `-e` evidently supply it. */
  readonly isEvident?: true;
}

/**
 * Marks an error as uncertain, for the given reason. Warnings and errors that are already marked are returned
 * unchanged.
 */
export function withDoubt(finding: Diagnostic, doubt: Doubt): Diagnostic {
  return finding.severity === 'error' && finding.doubt === undefined ? { ...finding, doubt } : finding;
}

/**
 * Ranks findings with the same location and message: a proven error is highest, then a doubtful error, then a warning.
 */
export function severityRank({ severity, doubt }: Diagnostic): number {
  if (severity === 'warning') return 0;
  return doubt === undefined ? 2 : 1;
}

export interface MissingPlugin {
  readonly kind: 'filter' | 'test' | 'lookup';
  readonly name: string;
}

/** An edit to a file. */
export interface Fix {
  readonly span: Span;
  readonly replacement: string;
}

/** The result of a phase before the run: the value, if there is one, and all findings. These phases never throw. */
export interface Outcome<T> {
  /** Absent if the errors left nothing to continue with. */
  readonly value?: T;
  readonly diagnostics: readonly Diagnostic[];
}

export function hasErrors(diagnostics: readonly Diagnostic[]): boolean {
  return diagnostics.some(d => d.severity === 'error');
}
