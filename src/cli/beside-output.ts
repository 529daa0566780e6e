// Shows the plan, the answer to Ctrl-C and the summary, even if the output of a run is redirected or lost.
import { IDENTITY_ANNOUNCEMENT, type View } from '../core/event.ts';
import type { PlannedChange } from '../core/guard.ts';
import type { Interrupts, Io, Terminal } from '../io/io.ts';
import { plannedChange } from '../runner/dry-run/planned-changes.ts';
import type { Detail } from './output/detail.ts';
import { renderPlannedChanges } from './output/planned-changes.ts';
import { type RunEnded, RunProgress } from './output/run-progress.ts';
import { stoppingLines } from './output/stopping.ts';
import { renderSummary } from './output/summary.ts';
import { oneLine, visible } from './output/text/format.ts';
import { withVisibleText } from './output/text/visible-events.ts';

interface BesideOutput extends View {
  changesToConfirm(terminal: Terminal): string;
}

/** `isLive` is true if the output is the live view, which shows the plan and answers Ctrl-C itself. */
export function besideOutput(
  io: Io,
  { stop, isOutputLost }: Interrupts,
  { isLive, ...detail }: Detail & { readonly isLive: boolean },
): BesideOutput {
  const isBrief = detail.brief !== undefined;
  const story = new RunProgress();
  let unseenChanges: readonly PlannedChange[] = [];
  let unseenWarnings: string[] = [];
  let end: RunEnded | undefined;
  stop.addEventListener('abort', () => {
    if (!isLive && !end) io.err.write(visible(`\n${stoppingLines(story).join('\n')}\n`));
  });
  return {
    event(event) {
      story.update(event);
      if (event.type === 'planned-changes' && !isLive) unseenChanges = event.steps;
      if (event.type === 'warning' && !isLive && event.message !== IDENTITY_ANNOUNCEMENT)
        unseenWarnings.push(`warning: ${oneLine(event.message)}\n`);
      if (event.type === 'confirmed') unseenWarnings = [];
      // A later question is about one change, whose verdict differs from the plan.
      if (event.type === 'judged') unseenChanges = [plannedChange(event.where, event.verdict)];
      if (event.type === 'run-ended') end = event;
    },
    changesToConfirm({ columns }) {
      if (unseenChanges.length === 0) return unseenWarnings.join('');
      const table = renderPlannedChanges(withVisibleText(unseenChanges), {
        ...detail,
        isBrief,
        writesIdentity: story.writesIdentity,
        columns: columns || 80,
      });
      return `\n${unseenWarnings.join('')}${table}`;
    },
    async close() {
      if (end && (await isOutputLost?.())) io.err.write(visible(`\n${renderSummary(story, end, { isBrief })}`));
    },
  };
}
