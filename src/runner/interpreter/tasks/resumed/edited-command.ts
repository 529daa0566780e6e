// A host keeps the result of an interrupted command. A resume may use it only if it would send the same command again.

import type { InterruptedChange } from '../../../../core/recorded-run.ts';
import { plainDigest, saltedDigest } from '../../../journal/salted-digest.ts';
import type { AttemptContext } from '../attempt-context.ts';
import { isCompared, parameterDigest } from './edited-task.ts';

/** Returns a digest of a command with its values, and of the script that it sends. */
export function commandDigest(attempt: AttemptContext): string | undefined {
  const digest = parameterDigest(attempt);
  const scripts = [...attempt.probe.files.values()].map(({ bytes }) => plainDigest(bytes));
  if (digest === undefined || scripts.length === 0) return digest;
  return saltedDigest([digest, ...scripts].join(), attempt.pass.deps.run);
}

/** True if the task would now send another command than the interrupted one. Without a digest, any edit counts. */
export function hasCommandChanged({ digest, begunAtMs }: InterruptedChange, attempt: AttemptContext): boolean {
  if (!isCompared(attempt)) return false;
  const present = commandDigest(attempt);
  if (digest !== undefined && present !== undefined) return present !== digest;
  const { acceptedEdits, recordedRun } = attempt.pass.deps;
  const wasEditedEarlier = recordedRun?.history?.some(
    ({ type, atMs }) => type === 'edits-accepted' && atMs > begunAtMs,
  );
  return acceptedEdits !== undefined || wasEditedEarlier === true;
}
