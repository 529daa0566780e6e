import { executionKey, type LeftFile, type Where } from '../../../core/event.ts';
import { Executions, MAX_KEPT_EXECUTIONS } from '../../../core/events/executions.ts';
import { Totals } from './totals.ts';

/** Records the work of a pass, for its summary. */
export class Progress {
  readonly totals: Totals;
  /** The completed changes. */
  readonly changed = new Executions(MAX_KEPT_EXECUTIONS);
  /** The tasks that failed after they had started to change something. */
  readonly partialChanges: Where[] = [];
  /** The files that the run has left on disks, including those of earlier processes. */
  readonly leftFiles = new Map<string, LeftFile>();
  readonly #underWay = new Map<string, Where>();

  constructor(hosts: Iterable<string>) {
    this.totals = new Totals(hosts);
  }

  /** Marks a change as in progress until its outcome is known. */
  beginChange(where: Where): void {
    this.#underWay.set(executionKey(where), where);
  }

  endChange(where: Where): void {
    this.#underWay.delete(executionKey(where));
  }

  isChanging(where: Where): boolean {
    return this.#underWay.has(executionKey(where));
  }

  get unfinishedChanges(): readonly Where[] {
    return [...this.#underWay.values()];
  }
}
