// Shows the plan, the answer to Ctrl-C and the summary, even if the output of a run is redirected or lost.
import { IDENTITY_ANNOUNCEMENT, type View } from '../core/event.ts';
import type { PlanNote, PlannedChange } from '../core/guard.ts';
import type { Interrupts, Io, Terminal } from '../io/io.ts';
import type { Detail } from './output/detail.ts';
import { renderPlannedChanges } from './output/planned-changes.ts';
import { type RunEnded, RunProgress } from './output/run-progress.ts';
import { stoppingLines } from './output/stopping.ts';
import { renderSummary } from './output/summary.ts';
import { visible, warningText } from './output/text/format.ts';
import { withVisibleText } from './output/text/visible-events.ts';

interface BesideOutput extends View {
  changesToConfirm(steps: readonly PlannedChange[], terminal: Terminal): string;
}

/** `isLive` is true if the output is the live view, which shows the plan and answers Ctrl-C itself. */
export function besideOutput(
  io: Io,
  { stop, isOutputLost }: Interrupts,
  { isLive, ...detail }: Detail & { readonly isLive: boolean },
): BesideOutput {
  const isBrief = detail.brief !== undefined;
  const story = new RunProgress();
  let notes: readonly PlanNote[] | undefined;
  let hasBegun = false;
  let unseenWarnings: string[] = [];
  let end: RunEnded | undefined;
  stop.addEventListener('abort', () => {
    if (!isLive && !end) io.err.write(visible(`\n${stoppingLines(story).join('\n')}\n`));
  });
  return {
    event(event) {
      story.update(event);
      if (event.type === 'planned-changes') notes = event.notes;
      if (event.type === 'warning' && !isLive && event.message !== IDENTITY_ANNOUNCEMENT)
        unseenWarnings.push(`${warningText(event.message)}\n`);
      if (event.type === 'confirmed') unseenWarnings = [];
      if (event.type === 'play-started' || event.type === 'judged') hasBegun = true;
      if (event.type === 'run-ended') end = event;
    },
    changesToConfirm(steps, { columns }) {
      // A later question is about changes that the plan lacked, or whose verdict differs from it.
      if (isLive && !hasBegun) return '';
      const table = renderPlannedChanges(withVisibleText(steps), {
        ...detail,
        isBrief,
        allowed: story.allowed ?? detail.allowed ?? [],
        notes: hasBegun ? [] : notes,
        now: hasBegun ? undefined : story.before?.quorumStatus,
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
