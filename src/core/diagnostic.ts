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
  /** Set if the finding is about a near miss: the known word that was probably meant. */
  readonly meant?: string | undefined;
  readonly variant?: Variant | undefined;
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
 * Tells apart the findings of one code that lint treats differently. Nothing is decided by the words of a message or a
 * hint, so those can change without changing an exit code.
 */
export type Variant =
  /** A playbook, a play, a list of tasks or a task has the wrong shape. */
  | 'structure'
  /** A parameter of a module has a value or a type that its schema does not allow. */
  | 'parameter'
  /** The parameter `state` is none of its choices. */
  | 'unknown-state'
  | 'unknown-meta'
  /** The documentation of one of Ansible's modules lacks a parameter. */
  | 'undocumented-parameter'
  | 'decimal-mode'
  | 'invalid-name'
  | 'braces-in-condition'
  | 'duplicate-key'
  /** A keyword has no effect, because it needs `become`, another method than sudo, or another `strategy`. */
  | 'idle-become-user'
  | 'idle-become-method'
  | 'idle-run-once'
  /** A missing file that a task would send to its host. */
  | 'sent-file'
  /** A missing file that is probably not a mistake. */
  | 'expected-file'
  /** A missing role that a requirements file lists. */
  | 'required-role'
  /** A whole file is encrypted, so it may define any variable. */
  | 'encrypted-file';

/** A hint which says that a word is probably a slip for a known one. */
export interface NearMiss {
  readonly meant: string;
  readonly text: string;
}

export type Hint = string | NearMiss;

export const textOfHint = (hint: Hint | undefined): string | undefined => (typeof hint === 'object' ? hint.text : hint);

/** Returns the fields of a diagnostic with this hint. */
export function withHint(hint: Hint | undefined): Pick<Diagnostic, 'hint' | 'meant'> {
  return typeof hint === 'object' ? { hint: hint.text, meant: hint.meant } : { hint };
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
