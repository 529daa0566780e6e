import { offer } from '../core/commands/choice.ts';
import { inputTexts, type NextRun } from '../core/commands/next-command.ts';
import { hintFields, type SiteInputs } from './commands.ts';
import type { StatusReport } from './report-schema.ts';
import type { FailedRun } from './situation.ts';

/**
 * If the suggested command has just failed without changing anything, the report says why instead of suggesting it
 * again.
 */
export function withoutRepeatedAdvice(
  report: StatusReport,
  failed: FailedRun | undefined,
  site: SiteInputs,
): StatusReport {
  const { run } = report.advice;
  const [first, ...others] = report.causes;
  if (!run || !first || !failed || !repeatsFailedRun(run, failed)) return report;
  const { command: _, ...cause } = first;
  const note = `The command that fixes this has just failed: ${failed.why}`;
  const { hint = note, ...parts } = hintFields({ note, choices: [offer('When you have fixed that, type', run)] }, site);
  return {
    ...report,
    causes: [{ ...cause, hint, ...parts }, ...others],
    advice: { command: null, reason: `${cause.text}. ${hint}`, instead: hint },
  };
}

export function repeatsFailedRun({ playbook, inputs = {}, allow = [] }: NextRun, failed: FailedRun): boolean {
  return (
    playbook === failed.playbook &&
    inputTexts(inputs).every(([name, text]) => failed.inputs.get(name) === text) &&
    allow.every(risk => failed.allow.includes(risk))
  );
}
