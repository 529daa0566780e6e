import { withBothNames } from './both-names.ts';
import { jsonFields } from './former-names.ts';

/** The parts of the `quorate status` report from which its former fields are derived. */
interface StatusReport {
  readonly advice: { readonly command: string | null; readonly reason: string };
  readonly causes: readonly { readonly severity: string; readonly text: string; readonly command?: string }[];
  readonly notes: readonly string[];
}

/** Adds the former fields `standing`, `findings` and `remedy` to the report for `--json`. */
export function withFormerStatusFields(report: StatusReport): object {
  const { advice, causes, notes } = report;
  const findings = [
    ...causes.map(({ severity, text, command }) => ({ severity, text, next: command === undefined ? [] : [command] })),
    ...notes.map(text => ({ severity: 'note', text, next: [] })),
  ];
  const remedy = { steps: causes.length === 0 ? [] : [advice.reason], command: advice.command ?? undefined };
  return { ...withBothNames(report, jsonFields.status), findings, remedy };
}
