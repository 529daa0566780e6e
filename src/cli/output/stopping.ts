import type { RunProgress } from './run-progress.ts';
import { titleOf } from './text/format.ts';

/** The answer to the first Ctrl-C: what the run still waits for, and what a second one would do. */
export function stoppingLines({ interrupted }: RunProgress): readonly string[] {
  const [change] = interrupted.all;
  if (!change) return ['Stopping, after the last checks and the clean-up.', 'A second Ctrl-C skips them.'];
  const others = interrupted.size > 1 ? `, and ${interrupted.size - 1} more` : '';
  return [`Stopping once this is done: ${titleOf(change)}${others}`, 'A second Ctrl-C would break it off halfway.'];
}
