// Plays the events of a run through the real view, on a terminal of 80 by 24.
import { terminalView } from '../../../src/cli/output/terminal/terminal.ts';
import { withVisibleEvents } from '../../../src/cli/output/text/visible-events.ts';
import type { StampedEvent } from '../../../src/core/event.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeTerminal } from '../../support/screen.ts';

const COLUMNS = 80;
/** The last of the 24 rows has the shell's prompt. */
const ROWS = 23;

export interface Shown {
  /** The lines that are wholly on the last screen. */
  readonly screen: readonly string[];
  /** All lines, also those that have scrolled away. */
  readonly all: readonly string[];
}

/** `playbook` is the name of a shipped playbook, or the text of another. */
export async function shownAfter(events: readonly StampedEvent[], playbook: string): Promise<Shown> {
  const terminal = new FakeTerminal(COLUMNS);
  const brief = playbook.includes('\n') ? {} : { brief: { playbook, givenInputs: [] } };
  const view = withVisibleEvents(terminalView(terminal, { colour: false, clock: new ManualClock(0), ...brief }));
  for (const event of events) {
    view.event(event);
    // A real run waits for its hosts between two tasks, and the view draws meanwhile.
    if (event.type === 'ended') await new Promise(setImmediate);
  }
  await view.close();
  const all = terminal.text.trimEnd().split('\n');
  const rowsOf = (lines: readonly string[]): number =>
    lines.reduce((sum, line) => sum + Math.max(1, Math.ceil([...line].length / COLUMNS)), 0);
  const first = all.findIndex((_, at) => at >= all.length - ROWS && rowsOf(all.slice(at)) <= ROWS);
  return { screen: all.slice(first), all };
}
