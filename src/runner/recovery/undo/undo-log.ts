import { blockKey, type RunEvent, type UndoableBlock } from '../../../core/event.ts';
import type { TaskFault } from '../../interpreter/fault.ts';
import type { UndoSection } from '../../interpreter/parts.ts';
import type { RunContext } from '../../interpreter/run-context.ts';

/** An `undo` section, and how far its block has come. */
export interface Undoable extends UndoSection {
  progress: 'running' | 'completed' | 'failed';
  /** True once this process has started the `undo` section, which it tries only once. */
  wasTried: boolean;
}

type Stage = Extract<RunEvent, { type: 'undo' }>['stage'];

/**
 * Tracks the blocks whose changes can be taken back. A block is armed just before its first change, and stays armed
 * until it is taken back or its changes are final.
 */
export class UndoLog {
  /** The blocks that this process has entered, in order. */
  readonly entered: Undoable[] = [];
  readonly takenBack: UndoableBlock[] = [];
  /** The first fault of an `undo` section. */
  fault: TaskFault | undefined;
  readonly #armed: Map<string, UndoableBlock>;
  readonly #run: RunContext;

  constructor(run: RunContext) {
    const earlier = run.kind.predicts ? undefined : run.deps.recordedRun;
    this.#armed = new Map(earlier?.undoable?.map(block => [blockKey(block), block]));
    this.#run = run;
  }

  /** The blocks whose changes are in effect, including those of earlier processes. */
  get armed(): readonly UndoableBlock[] {
    return [...this.#armed.values()];
  }

  /** The block that has begun its changes and is still running. A request to stop waits for its end. */
  get inProgress(): UndoableBlock | undefined {
    return this.entered.find(({ progress, block }) => progress === 'running' && this.isArmed(block))?.block;
  }

  isArmed(block: UndoableBlock): boolean {
    return this.#armed.has(this.#keyOf(block));
  }

  /** Arms the blocks that a host is in. Call this before each change. */
  arm(host: string): void {
    for (const { block, progress } of this.entered)
      if (progress === 'running' && block.host === host && !this.isArmed(block)) this.record(block, 'armed');
  }

  /** Makes the changes of these blocks final. */
  clear(undoables: readonly Undoable[]): void {
    for (const { block } of undoables) if (this.isArmed(block)) this.record(block, 'cleared');
  }

  record(block: UndoableBlock, stage: Stage): void {
    if (stage === 'armed') this.#armed.set(this.#keyOf(block), block);
    if (stage === 'done' || stage === 'cleared') this.#armed.delete(this.#keyOf(block));
    if (stage === 'done') this.takenBack.push(block);
    this.#run.emit({ type: 'undo', block, stage });
  }

  /** The secrets in a block are masked, as they are in the journal. */
  #keyOf(block: UndoableBlock): string {
    return blockKey({ ...block, within: this.#run.deps.mask(block.within) });
  }
}
