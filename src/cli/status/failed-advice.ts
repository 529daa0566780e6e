import { adviceFor } from '../../diagnosis/advice.ts';
import { changedMembers } from '../../runner/history/unfinished-run.ts';
import type { JournalContents } from '../../runner/journal/read.ts';
import { listRecordedRuns, readableJournal } from '../history/recorded-runs.ts';
import type { StatusReport } from './status-report.ts';

/** For this time, a failure predicts the result of the same command. */
const RECENT_MS = 10 * 60_000;

/**
 * If the suggested command has just failed without changing anything, the report says why instead of suggesting it
 * again.
 */
export async function withoutRepeatedAdvice(state: string, report: StatusReport, nowMs: number): Promise<StatusReport> {
  const [first, ...others] = report.causes;
  if (first?.command === undefined) return report;
  const { command, ...cause } = first;
  const [last] = await listRecordedRuns(state);
  if (last?.outcome !== 'failed' || nowMs - last.lastAtMs > RECENT_MS) return report;
  const journal = await readableJournal(state, last.run);
  const why = journal && whyAdviceFailed(command, journal);
  if (why === undefined) return report;
  const hint = `The command that fixes this has just failed: ${why}. When you have fixed that, type: ${command}`;
  const causes = [{ ...cause, hint }, ...others];
  return { ...report, causes, advice: adviceFor(causes, '') };
}

/** Returns why a run of this command failed; undefined for other commands, and if the run changed something. */
export function whyAdviceFailed(command: string, { header, events }: JournalContents): string | undefined {
  const { playbook, inputs, options } = header.about;
  const given = [...command.matchAll(/ -e '?([a-z_]+)=([^' ]*)/g)];
  const risks = [...command.matchAll(/ --allow (\S+)/g)];
  const isSame =
    command.split(' ')[2] === playbook &&
    given.every(([, name = '', value]) => [inputs[name]].flat().join(',') === value) &&
    risks.every(([, risk = '']) => options.allow?.includes(risk));
  const end = events.at(-1);
  if (!isSame || changedMembers(events) || end?.type !== 'run-ended' || end.outcome !== 'failed') return undefined;
  return end.error?.message.split('\n')[0];
}
