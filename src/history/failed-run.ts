import type { FailedRun } from '../diagnosis/situation.ts';
import type { JournalContents } from '../runner/journal/read.ts';
import { advisedInputs } from '../runner/recovery/earlier-runs/earlier-run.ts';
import { changedMembers } from '../runner/recovery/earlier-runs/run-state.ts';

/** For this long after a command has failed, quorate assumes that it would fail again. */
const RECENT_MS = 10 * 60_000;

/** Describes a run if it has just failed without changing a member. */
export function failedRunIn({ header, events }: JournalContents, nowMs: number): FailedRun | undefined {
  const { playbook, inputs, options } = header.about;
  const end = events.at(-1);
  if (end?.type !== 'run-ended' || end.outcome !== 'failed' || !end.error) return undefined;
  if (nowMs - end.atMs > RECENT_MS || changedMembers(events)) return undefined;
  return {
    playbook,
    inputs: advisedInputs(inputs),
    allow: options.allow ?? [],
    why: end.error.message.replace(/\n.*/s, ''),
  };
}
