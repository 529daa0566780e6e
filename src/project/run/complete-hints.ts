// Adds the run's command-line options to the commands that its hints suggest.

import { type Caller, completeCommands } from '../../core/commands/next-command.ts';
import type { RunEvent } from '../../core/event.ts';
import type { Verdict } from '../../core/guard.ts';

/**
 * Completes the commands in an event's hint or guard advice. Messages and output stay unchanged, because they may
 * contain text from users and hosts.
 */
export function withCompleteHints(event: RunEvent, caller: Caller): RunEvent {
  switch (event.type) {
    case 'ended':
    case 'run-ended':
      if (event.error?.hint === undefined) return event;
      return { ...event, error: { ...event.error, hint: completeCommands(event.error.hint, caller) } };
    case 'judged':
      return { ...event, verdict: withCompleteAdvice(event.verdict, caller) };
    case 'planned-changes':
      return {
        ...event,
        steps: event.steps.map(step => ({ ...step, verdict: withCompleteAdvice(step.verdict, caller) })),
      };
    default:
      return event;
  }
}

function withCompleteAdvice(verdict: Verdict, caller: Caller): Verdict {
  if (verdict.next === undefined) return verdict;
  const completed = { ...verdict, next: completeCommands(verdict.next, caller) };
  const refusals = verdict.refusals?.map(refusal => ({ ...refusal, next: completeCommands(refusal.next, caller) }));
  return refusals ? { ...completed, refusals } : completed;
}
