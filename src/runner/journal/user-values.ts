// The runner's events have a user's values beside the text that stands for them. Only `-v` shows those values, and no
// journal has them.

import { isShippedStep, type StampedEvent } from '../../core/event.ts';
import type { Change } from '../../core/events/change.ts';
import { mapIn } from '../../core/value.ts';

/** Returns an event as the journal has it. */
export function recordedEvent(event: StampedEvent): StampedEvent {
  // A file that `--diff` shows may contain undeclared secrets.
  return withoutValues(mapChanges(event, ({ texts: _texts, withValues: _values, ...change }) => change));
}

/** Returns an event as the output has it. As in Ansible, a failure comes with its whole result, and the command that ran. */
export function shownEvent(event: StampedEvent, isVerbose: boolean): StampedEvent {
  const shown = mapChanges(event, ({ withValues, ...change }) => ({ ...change, what: withValues ?? change.what }));
  const isOfWholeLoop = event.type === 'ended' && 'results' in mapIn(event.result);
  const isFailure = event.type === 'ended' && event.error !== undefined && !isOfWholeLoop;
  if (!isVerbose && !isFailure) return withoutValues(shown);
  if (shown.type !== 'ended') return shown;
  const { kept: _kept, ...whole } = shown;
  return whole;
}

function mapChanges(event: StampedEvent, replace: (change: Change) => Change): StampedEvent {
  return 'changes' in event ? { ...event, changes: event.changes.map(replace) } : event;
}

function withoutValues(event: StampedEvent): StampedEvent {
  if (!('where' in event) || isShippedStep(event.where)) return event;
  if (event.type === 'progress' && event.progress.isOutput) return { ...event, progress: { text: 'running' } };
  if (event.type !== 'ended') return event;
  const { kept = event.result, command: _command, ...ended } = event;
  if (!event.condition) return { ...ended, result: kept };
  const flags = Object.entries(event.condition.values).filter(([, value]) => typeof value === 'boolean');
  return { ...ended, result: kept, condition: { ...event.condition, values: Object.fromEntries(flags) } };
}
