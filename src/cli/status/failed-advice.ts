import { inputTexts, type NextRun } from '../../core/commands/next-command.ts';
import type { StatusReport } from '../../diagnosis/report.ts';
import type { EarlierRun } from '../../runner/history/earlier-run.ts';
import { changedMembers } from '../../runner/history/unfinished-run.ts';
import type { JournalContents } from '../../runner/journal/read.ts';

/** For this long after a command has failed, quorate assumes that it would fail again. */
const RECENT_MS = 10 * 60_000;

/**
 * If the suggested command has just failed without changing anything, the report says why instead of suggesting it
 * again.
 */
export function withoutRepeatedAdvice(report: StatusReport, last: EarlierRun | undefined, nowMs: number): StatusReport {
  const { command, run } = report.advice;
  const [first, ...others] = report.causes;
  if (!run || !first || !last || nowMs - (last.events.at(-1)?.atMs ?? 0) > RECENT_MS) return report;
  const why = whyAdviceFailed(run, last);
  if (why === undefined) return report;
  const { command: _, ...cause } = first;
  const hint = `The command that fixes this has just failed: ${why}. When you have fixed that, type: ${command}`;
  return {
    ...report,
    causes: [{ ...cause, hint }, ...others],
    advice: { command: null, reason: `${cause.text}. ${hint}`, instead: hint },
  };
}

/** Returns why a run of this command failed; undefined for other commands, and if the run changed something. */
export function whyAdviceFailed(run: NextRun, { header, events }: JournalContents): string | undefined {
  const { playbook, inputs, options } = header.about;
  const isSame =
    run.playbook === playbook &&
    inputTexts(run.inputs ?? {}).every(([name, text]) => [inputs[name]].flat().join(',') === text) &&
    (run.allow ?? []).every(risk => options.allow?.includes(risk));
  const end = events.at(-1);
  if (!isSame || changedMembers(events) || end?.type !== 'run-ended' || end.outcome !== 'failed') return undefined;
  return end.error?.message.split('\n')[0];
}
