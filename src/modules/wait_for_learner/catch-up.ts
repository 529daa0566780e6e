import type { Reading } from './reading.ts';

/** Even a growing lag fluctuates, so it counts as shrinking only below this fraction of its peak. */
const SHRINK_THRESHOLD = 0.99;

/**
 * Decides whether a learner is getting nearer to being in sync. New entries alone don't show that: while clients write,
 * they also reach a learner that nobody can connect to, and one that falls further and further behind.
 */
export class CatchUp {
  /** When the learner last made progress. */
  movedMs: number;
  readonly #maxLag: number;
  #firstCommit: number | undefined;
  #match = -1;
  #peakLag = 0;
  #lagToBeat = 0;
  #maxInARow = 0;

  constructor(maxLag: number, nowMs: number) {
    this.#maxLag = maxLag;
    this.movedMs = nowMs;
  }

  note({ replication, inARow }: Pick<Reading, 'replication' | 'inARow'>, nowMs: number): void {
    if (!replication) return;
    const { match, commit } = replication;
    const lag = Math.max(0, replication.lag - this.#maxLag);
    this.#firstCommit ??= commit;
    const reducesBacklog = match > this.#match && this.#match < this.#firstCommit;
    if (reducesBacklog || lag < this.#lagToBeat || inARow > this.#maxInARow) this.movedMs = nowMs;

    this.#lagToBeat = lag > this.#peakLag ? lag * SHRINK_THRESHOLD : Math.min(this.#lagToBeat, lag);
    this.#peakLag = Math.max(this.#peakLag, lag);
    this.#match = Math.max(this.#match, match);
    this.#maxInARow = Math.max(this.#maxInARow, inARow);
  }
}
