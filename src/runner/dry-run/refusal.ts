import { Refused } from '../../core/failure.ts';
import { type QuorumStatus, type Refusal, refusalsOf, type Verdict } from '../../core/guard.ts';

/**
 * The risk of running a command of unknown effect when no voter can be spared. Any command can hit it, so tasks need
 * not list it in `allow`.
 */
export const UNKNOWN_EFFECT = 'unknown-effect';

/**
 * Builds the failure for the refused risks that are not in `allowed`. If the task lists them all in its `allow` keyword
 * (`listed`), the hint explains how to accept them.
 */
export function refusalFailure(verdict: Verdict, listed: readonly string[], allowed: readonly string[] = []): Refused {
  const unaccepted = refusalsOf(verdict).filter(({ name }) => !allowed.includes(name));
  const names = unaccepted.map(({ name }) => name);
  const acceptedBy = names.every(name => name === UNKNOWN_EFFECT || listed.includes(name)) ? names : [];
  const hints = new Set(unaccepted.map(({ next }) => next));
  if (acceptedBy.length > 0) hints.add(`--allow ${acceptedBy.join(',')} accepts it`);
  const reasons = unaccepted.map(({ reason }) => reason).join('; ');
  return new Refused(`${reasons} (${describeRisks(unaccepted, verdict)})`, [...hints].join('; '), acceptedBy);
}

/** Describes the risks, as in "quorum-lost: 2 of 3 voters are healthy, quorum 2; after it 1 of 3, quorum 2". */
function describeRisks(refusals: readonly Refusal[], { before, after }: Verdict): string {
  const names = refusals.map(({ name }) => name).join(', ');
  if (!before || !after) return names;
  const healthy = (status: QuorumStatus) => `${status.healthy} of ${status.voters}`;
  const current = `${healthy(before)} voters are healthy, quorum ${before.quorum}`;
  return `${names}: ${current}; after it ${healthy(after)}, quorum ${after.quorum}`;
}
