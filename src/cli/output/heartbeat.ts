import type { StampedEvent } from '../../core/event.ts';
import { afterInBackground } from '../../core/timer.ts';
import { oneLine, titleWithItem } from './text/format.ts';

const LONGEST_SILENCE_MS = 10_000;

/** Reports what a run is busy with whenever its log has been silent for ten seconds. */
export class Heartbeat {
  readonly #report: (atMs: number, activity: string) => void;
  #activity = 'the run is being prepared';
  #atMs = 0;
  #cancel: (() => void) | undefined;

  /** `report` has to call `noteOutput`, like everything else that writes. */
  constructor(report: (atMs: number, activity: string) => void) {
    this.#report = report;
  }

  /** Tracks the run's current activity. Call it after the event has been shown. */
  event(event: StampedEvent): void {
    if (event.type === 'task-started') this.#activity = titleWithItem(event.name, event.within);
    if (event.type === 'dry-run') this.#activity = `dry run: ${oneLine(event.at ?? 'reading the cluster')}`;
    if (event.type === 'waiting') this.#activity = 'waiting before the last check';
    if (event.type === 'run-ended') this.stop();
    else if (!this.#cancel) this.noteOutput(event.atMs);
  }

  noteOutput(atMs: number): void {
    this.stop();
    this.#atMs = Math.max(this.#atMs, atMs);
    this.#cancel = afterInBackground(LONGEST_SILENCE_MS, () =>
      this.#report(this.#atMs + LONGEST_SILENCE_MS, this.#activity),
    );
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}
