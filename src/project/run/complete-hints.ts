// Adds the run's command-line options to the commands that its hints suggest.

import { type Caller, completeCommands } from '../../core/commands/next-command.ts';
import type { ErrorReport, RunEvent } from '../../core/event.ts';
import type { Verdict } from '../../core/guard.ts';

/**
 * Completes the commands in an event's hint or guard advice. Messages and output stay unchanged, because they may
 * contain text from users and hosts.
 */
export function withCompleteHints(event: RunEvent, caller: Caller): RunEvent {
  switch (event.type) {
    case 'ended':
      return withCompleteError(event, caller);
    case 'run-ended': {
      const { advice } = event;
      const completed = withCompleteError(event, caller);
      return advice?.note
        ? { ...completed, advice: { ...advice, note: completeCommands(advice.note, caller) } }
        : completed;
    }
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

function withCompleteError<Event extends { readonly error?: ErrorReport }>(event: Event, caller: Caller): Event {
  if (event.error?.hint === undefined) return event;
  return { ...event, error: { ...event.error, hint: completeCommands(event.error.hint, caller) } };
}

function withCompleteAdvice(verdict: Verdict, caller: Caller): Verdict {
  if (verdict.next === undefined) return verdict;
  const completed = { ...verdict, next: completeCommands(verdict.next, caller) };
  const refusals = verdict.refusals?.map(refusal => ({ ...refusal, next: completeCommands(refusal.next, caller) }));
  return refusals ? { ...completed, refusals } : completed;
}
