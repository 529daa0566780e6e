import type { Code } from '../../core/codes.ts';
import type { Diagnostic } from '../../core/diagnostic.ts';
import { isLiteralFalse, type Template } from '../../core/template.ts';
import type { StepSyntax, TaskSyntax } from '../syntax/tree.ts';

/** Expression errors, which Ansible only raises when it needs the value. */
export const EXPRESSION_ERROR_CODES = [
  'undefined-name',
  'unknown-attribute',
  'type-mismatch',
  'unset-register',
  'unknown-filter',
  'unknown-test',
  'expression-syntax',
] as const satisfies readonly Code[];
/** Errors that a module of Ansible reports when it starts. */
const BY_MODULE = ['unknown-parameter', 'missing-parameter', 'invalid-value'] as const satisfies readonly Code[];

/** The errors that become warnings in a task whose failure does not end the run. */
export const handledFailure: HandledErrors = {
  codes: new Set([...EXPRESSION_ERROR_CODES, ...BY_MODULE]),
  hint: 'the task will fail, and the playbook goes on after this failure',
};

/** Returns the errors that do not end the run in this task, because the playbook handles its failure. */
export function handledErrors(
  { values }: TaskSyntax,
  ignoreErrors: Template | undefined,
  isRescued: boolean,
): HandledErrors {
  if (isRescued || handledBy(ignoreErrors) !== notHandled) return handledFailure;
  // `failed_when` overrides only the module's result, so it does not cover expression errors.
  return values.failed_when ? { ...handledFailure, codes: new Set(BY_MODULE) } : notHandled;
}

/** Returns the errors that a step's `ignore_errors` value keeps from ending the run. */
export function handledBy(ignoreErrors: Template | undefined): HandledErrors {
  return ignoreErrors && !isLiteralFalse(ignoreErrors) ? handledFailure : notHandled;
}

/** True if a `rescue` section lets the run continue: it has steps, and does not end with an unconditional `fail`. */
export function isRescue(steps: readonly StepSyntax[]): boolean {
  const last = steps.at(-1);
  const fails =
    last?.kind === 'task' && !last.values.when && last.map.entries.some(({ key }) => /(^|\.)fail$/.test(key));
  return steps.length > 0 && !fails;
}

/** The error codes to downgrade to warnings, and the hint for those that have none. */
export interface HandledErrors {
  readonly codes: ReadonlySet<Code>;
  readonly hint: string;
}

/** Downgrades expression errors, for a value that the run does not need. */
export const handledExpressions = (hint: string): HandledErrors => ({ codes: new Set(EXPRESSION_ERROR_CODES), hint });

export const notHandled: HandledErrors = { codes: new Set(), hint: '' };

/** Downgrades the diagnostic to a warning if its error is handled. */
export function asHandled(found: Diagnostic, { codes, hint }: HandledErrors): Diagnostic {
  return found.severity === 'error' && codes.has(found.code)
    ? { ...found, hint: found.hint ?? hint, severity: 'warning', doubt: undefined }
    : found;
}
