import { joinAdvice } from '../../core/commands/advice.ts';
import { Refused } from '../../core/failure.ts';
import { refusalsOf, type Verdict } from '../../core/guard.ts';

/** The risk of running a command of unknown effect when no voter can be spared. */
export const UNKNOWN_EFFECT = 'unknown-effect';
/** The risk of work that follows a stop which the platform reverts. */
export const REVERTED_STOP = 'reverted-stop';

/** Any task can meet these risks, so it need not list them in `allow`. */
const OF_ANY_TASK: readonly string[] = [UNKNOWN_EFFECT, REVERTED_STOP];

/**
 * Builds the failure for the refused risks that are not in `allowed`. If the task lists them all in its `allow` keyword
 * (`listed`), the end of the run offers to accept them.
 */
export function refusalFailure(verdict: Verdict, listed: readonly string[], allowed: readonly string[] = []): Refused {
  const unaccepted = refusalsOf(verdict).filter(({ name }) => !allowed.includes(name));
  const names = unaccepted.map(({ name }) => name);
  const acceptedBy = names.every(name => OF_ANY_TASK.includes(name) || listed.includes(name)) ? names : [];
  const reasons = [...new Set(unaccepted.map(({ reason }) => reason))].join('; ');
  return new Refused(`${reasons} (${names.join(', ')})`, joinAdvice(...unaccepted), acceptedBy);
}
