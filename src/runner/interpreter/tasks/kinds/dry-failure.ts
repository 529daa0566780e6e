// Check mode: asks the dry run whether a module's failure would happen in the real run too.

import { isPartOf, isShippedStep } from '../../../../core/event.ts';
import { Failure, Unreachable } from '../../../../core/failure.ts';
import { filesOn, Mismatch } from '../../../../core/modules/mismatch.ts';
import { Unknown } from '../../../../core/value.ts';
import type { ModuleOutcome } from '../../result.ts';
import { type AttemptContext, describeResult } from '../attempt-context.ts';
import { showAsStep } from './change.ts';

/** True if the failure is sure. Otherwise the plan shows it as a doubt, unless it ends the task and is reported anyway. */
export async function isSureFailure(failure: Failure, attempt: AttemptContext, endsTask = false): Promise<boolean> {
  const { pass, play, task, where, probe, rescued } = attempt;
  const subject = failure instanceof Mismatch ? failure.subject : undefined;
  const mayBeHandled =
    rescued || task.until.length > 0 || (task.failedWhen ?? task.ignoreErrors ?? task.loop?.breakWhen) !== undefined;
  // A handler runs only if a change is really made.
  const isInHandler = play.handlers.some(({ id }) => isPartOf(task.id, id));
  // Shipped steps are tested, so their failures in check mode are no cause for doubt.
  const isQuiet = endsTask || isShippedStep(where);
  const message = task.noLog ? 'the cause is hidden by no_log' : failure.message;
  return await pass.dryRun.assessFailure(
    {
      where,
      subject: subject ?? filesOn(where.on, ...pathsIn(attempt)),
      isFinal: subject !== undefined && !mayBeHandled && !isInHandler,
      message: isQuiet ? undefined : message,
    },
    probe,
  );
}

/**
 * Returns an unknown outcome if the task has failed because its host is in its installer, which is silent or has
 * another root. The real run reaches the task only after waiting for that host.
 */
export function outcomeBeforeInstallation(error: unknown, attempt: AttemptContext): ModuleOutcome | undefined {
  const { pass, where } = attempt;
  if (!pass.kind.predicts || !(error instanceof Failure)) return undefined;
  const host = error instanceof Unreachable ? error.host : where.on;
  const isBeingInstalled = pass.dryRun.assumed.some(
    risk => risk.kind === 'service' && risk.wipesDisks && !risk.reinstalls && risk.hosts.includes(host),
  );
  if (!isBeingInstalled) return undefined;
  showAsStep(attempt);
  const text = 'not run: its host is being installed';
  return { kind: 'unknown', because: new Unknown(describeResult(where)), changes: [], text };
}

/** True if the real run may find another state. A skipped snapshot changes only the paths that it would have written. */
export function followsSkippedChange(attempt: AttemptContext): boolean {
  const { dryRun } = attempt.pass;
  return dryRun.hasSkippedChanges || dryRun.hasSkippedWrites(pathsIn(attempt));
}

/** Returns the absolute paths among a task's parameters. */
export function pathsIn({ params }: AttemptContext): readonly string[] {
  return Object.values(params).flatMap(value => (typeof value === 'string' && /^\/\S*$/.test(value) ? [value] : []));
}
