// A command that only reads has the status `changed` too. Older journals do not say that it has made no change, so a
// resume finds that out from its command line.

import type { StampedEvent } from '../../../core/event.ts';
import { isMap } from '../../../core/value.ts';
import { readCommandLine } from '../../../host/shell-analysis/read-command-line.ts';
import type { JournalContents } from '../../journal/read.ts';

const FIRST_FORMAT_WITH_MARKS = 11;

/** Returns the events of a journal, with `madeChange: false` for each command that has only read. */
export function withReadsMarked({ header, events }: JournalContents): readonly StampedEvent[] {
  return header.journal < FIRST_FORMAT_WITH_MARKS ? events.map(markIfRead) : events;
}

function markIfRead(event: StampedEvent): StampedEvent {
  if (event.type !== 'ended' || !['command', 'shell'].includes(event.where.module)) return event;
  const cmd = isMap(event.result) ? event.result.cmd : undefined;
  const argv = typeof cmd === 'string' ? ['sh', '-c', cmd] : cmd;
  return Array.isArray(argv) && readCommandLine(argv.map(String)).isReadOnly ? { madeChange: false, ...event } : event;
}
