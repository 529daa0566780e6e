import type { View } from '../../../core/event.ts';
import type { Clock } from '../../../core/host.ts';
import { oneLine, titleWithItem } from '../text/format.ts';
import { painter } from '../text/paint.ts';
import { type Output, Screen } from './screen.ts';
import { asciiMarks, unicodeMarks } from './task-lines.ts';

const FOOTER = 'Ctrl-C stops; nothing is changed';

/** Shows which task the dry run has reached. */
export function showDryRun(screen: Screen, at?: string, footer = FOOTER): void {
  screen.busy(`dry run${at === undefined ? '' : `: ${oneLine(at)}`}`, footer);
}

/** Shows the progress of a plan, and clears it at the end: the plan is then printed as a whole. */
export function dryRunView(
  out: Output,
  { colour, clock, unicode }: { readonly colour: boolean; readonly clock: Clock; readonly unicode: boolean },
): View {
  const screen = new Screen(out, clock, { paint: painter(colour), marks: unicode ? unicodeMarks : asciiMarks }, FOOTER);
  return {
    event(event) {
      if (event.type === 'run-started') showDryRun(screen);
      if (event.type === 'task-started') showDryRun(screen, titleWithItem(event.name, event.within));
      if (event.type === 'run-ended') screen.busy('');
    },
    close: async () => screen.close(),
  };
}
