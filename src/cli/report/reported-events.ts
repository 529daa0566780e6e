// A report is made to be passed on. So it has only what outlasts a run, even if an earlier release has stored more.

import { isShippedName } from '../../core/commands/next-command.ts';
import { isCommand, isShippedStep, type StampedEvent } from '../../core/event.ts';
import { isPlaybookText } from '../../project/run/run-variables.ts';
import { lastingEvent, NOT_LASTING } from '../../runner/journal/lasting/lasting-event.ts';
import { LastingItems } from '../../runner/journal/lasting/lasting-items.ts';
import type { JournalContents } from '../../runner/journal/read.ts';

/** The first format whose lines have only what is meant to last. */
const ONLY_LASTING_FIELDS = 16;
/** The first format with the commands of a user's tasks as written, and without the files of variables. */
const WITHOUT_VALUES = 14;

/** The journal must have been read without its values. */
export function reportedEvents({ header: { journal, about }, events }: JournalContents): readonly StampedEvent[] {
  if (journal >= ONLY_LASTING_FIELDS || isShippedName(about.playbook)) return events;
  const files = Object.entries(about.files).filter(([path, text]) => isPlaybookText(path, text));
  const items = new LastingItems({ ...about, files: Object.fromEntries(files) }, events);
  const isWritten = (command: string): boolean => files.some(([, text]) => text.includes(command));
  return events
    .map(event => (journal < WITHOUT_VALUES ? withoutFilledCommands(event, isWritten) : event))
    .map(event => lastingEvent(event, items));
}

function withoutFilledCommands(event: StampedEvent, isWritten: (command: string) => boolean): StampedEvent {
  if ((event.type !== 'changing' && event.type !== 'ended') || isShippedStep(event.where)) return event;
  const asWritten = (command: string): string => (isWritten(command) ? command : NOT_LASTING);
  const changes = isCommand(event.where) ? event.changes.map(({ what }) => ({ what: asWritten(what) })) : event.changes;
  return event.type === 'changing' ? { ...event, changes, commands: [] } : { ...event, changes };
}
