import type { RunEvent } from '../../../core/event.ts';
import { Semaphore } from '../../../core/limits/parallel.ts';
import type { Configuration } from '../../../core/platform/configuration.ts';

/** The configuration and the members before some tasks. */
export type Baseline = Omit<Extract<RunEvent, { type: 'configuring' }>, 'type'>;

/** Names the only task, or the first and the last of several. */
export const nameTasks = (tasks: readonly string[]): string =>
  tasks.length > 1 ? `a task from “${tasks[0]}” to “${tasks.at(-1)}”` : `“${tasks[0]}”`;

/** The state of `configuration-watch.ts`. */
export class ConfigurationState {
  readonly mutex = new Semaphore(1);
  /** Set while some tasks have not been measured yet. */
  baseline: Baseline | undefined;
  /** True if an earlier process of the run has left the baseline, which is then compared before any other change. */
  isInherited: boolean;
  /** The last reading, which can be the next baseline unless another change comes between them. */
  last: { readonly configuration: Configuration; readonly atMs: number } | undefined;
  runningTasks = 0;
  hasFailedToRead = false;

  constructor(earlier: readonly RunEvent[]) {
    const last = earlier.findLast(({ type }) => type === 'configuring' || type === 'configured');
    this.baseline = last?.type === 'configuring' ? last : undefined;
    this.isInherited = this.baseline !== undefined;
  }
}
