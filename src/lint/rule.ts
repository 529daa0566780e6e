import type { Code } from '../core/codes.ts';
import type { Diagnostic } from '../core/diagnostic.ts';
import type { Inventory } from '../core/inventory.ts';
import type { Span } from '../core/source.ts';
import type { TaskOccurrence } from '../language/analysis/occurrences/task-occurrence.ts';
import type { TaskSequences } from '../language/analysis/occurrences/task-order.ts';

/** The tasks of a playbook, or of a tasks file by itself, as the analysis came across them. */
export interface LintedTasks {
  readonly sequences: TaskSequences;
  readonly inventory: Inventory | undefined;
}

/**
 * A lint rule that detects a known mistake in changing etcd under BCM. `core/codes.ts` defines its code, and
 * `docs/reference/lint.md` explains why it matters and what to do instead.
 */
export interface Rule {
  readonly code: Code;
  /** The rule's severity. It is `error` if the playbook would be wrong on every cluster. */
  readonly severity: Diagnostic['severity'];
  /** If true, the rule skips tasks that other rules have already reported. */
  readonly afterOthers?: true;
  check(tasks: LintedTasks): Iterable<RuleFinding>;
}

export interface RuleFinding {
  readonly occurrence: TaskOccurrence;
  readonly message: string;
  readonly hint: string;
  /** The hint in a project for Ansible, if `hint` names a module that only quorate has. */
  readonly hintForAnsible?: string;
  /** The finding's severity, which defaults to the rule's. */
  readonly severity?: Diagnostic['severity'];
  /** The location to report, which defaults to the first line of the task. */
  readonly span?: Span;
  /** Another task that explains the finding. */
  readonly related?: { readonly occurrence: TaskOccurrence; readonly message: string } | undefined;
}

/** The occurrences of all tasks, from every sequence. */
export function* occurrencesOf({ sequences }: LintedTasks): Generator<TaskOccurrence> {
  for (const { occurrences } of sequences) yield* occurrences;
}

/** Converts a finding to a diagnostic at the task's line, with the chain of includes that leads there. */
export function diagnosticOf(
  rule: Pick<Rule, 'code' | 'severity'>,
  { occurrence, message, hint, span, related, severity = rule.severity }: RuleFinding,
): Diagnostic {
  const { code } = rule;
  const at = span ?? firstLine(occurrence.task.span);
  const way = occurrence.entered;
  const more = [
    ...(related ? [{ span: firstLine(related.occurrence.task.span), message: related.message }] : []),
    ...way.map(include => ({ span: firstLine(include), message: `it is entered here` })),
  ];
  return { code, severity, message, span: at, hint, related: more.length > 0 ? more : undefined };
}

function firstLine({ source, start, end }: Span): Span {
  const newline = source.text.indexOf('\n', start);
  return { source, start, end: newline < 0 ? end : Math.min(end, newline) };
}
