import type { RunEvent, UndoableBlock } from '../../../core/event.ts';
import { Cancelled } from '../../../core/failure.ts';
import type { RunDeps } from '../../run-deps.ts';
import { faultOf, haltsRun, type TaskFault } from '../fault.ts';

/** Decides whether new tasks may start, from the faults of the run and the user's signals. */
export class HaltController {
  readonly #signals: Pick<RunDeps, 'stop' | 'abort'>;
  readonly #emit: (event: RunEvent) => void;
  readonly #unfinishedBlock: () => UndoableBlock | undefined;
  #fault: TaskFault | undefined;
  #hasAnnouncedStop = false;

  /** `unfinishedBlock` returns the block with an `undo` section that a request to stop has to wait for, if there is one. */
  constructor(
    signals: Pick<RunDeps, 'stop' | 'abort'>,
    emit: (event: RunEvent) => void,
    unfinishedBlock: () => UndoableBlock | undefined,
  ) {
    this.#signals = signals;
    this.#emit = emit;
    this.#unfinishedBlock = unfinishedBlock;
  }

  readonly halt = (fault: TaskFault): void => {
    if (haltsRun(fault)) this.#fault ??= fault;
  };

  readonly halted = (cleaning: boolean): TaskFault | undefined => {
    const { stop, abort } = this.#signals;
    if (abort.aborted) this.halt(faultOf(new Cancelled('interrupted at once by the user')));
    else if (stop.aborted) this.#stop();
    const fault = this.#fault;
    if (!fault || !cleaning) return fault;
    const isFinal = abort.aborted || fault.kind === 'defect' || fault.failure.code === 'journal-failed';
    return isFinal ? fault : undefined;
  };

  readonly waitSignal = (cleaning: boolean): AbortSignal => {
    const { stop, abort } = this.#signals;
    return cleaning || this.#unfinishedBlock() ? abort : AbortSignal.any([abort, stop]);
  };

  /** Halts the run after the first Ctrl-C, unless a block has to be finished first. */
  #stop(): void {
    const block = this.#unfinishedBlock();
    if (!block) this.halt(faultOf(new Cancelled('interrupted by the user')));
    if (!block || this.#hasAnnouncedStop) return;
    this.#hasAnnouncedStop = true;
    this.#emit({ type: 'warning', message: `the run stops after “${block.name}”; a second signal ends it at once` });
  }
}
