import type { Reading } from './reading.ts';
import type { Params } from './schema.ts';

/** Even a growing lag fluctuates, so it counts as shrinking only below this fraction of its peak. */
const SHRINK_THRESHOLD = 0.99;
/** Without a limit, a lag that only rises and falls would keep the wait going for ever. */
const MAX_SETBACKS = 3;

/**
 * Decides whether a learner is getting nearer to being in sync. New entries alone don't show that: while clients write,
 * they also reach a learner that nobody can connect to, and one that falls further and further behind.
 */
export class CatchUp {
  /** When the learner last made progress. */
  movedMs: number;
  readonly #maxLag: number;
  readonly #stallMs: number;
  /** For each setback, the time of the last progress before it. */
  readonly #setbacks = new Set<number>();
  #firstCommit: number | undefined;
  #match = -1;
  #peakLag = 0;
  #lagToBeat = 0;
  #maxInARow = 0;

  constructor(given: Pick<Params, 'max_lag' | 'stall'>, nowMs: number) {
    this.#maxLag = given.max_lag;
    this.#stallMs = given.stall * 1000;
    this.movedMs = nowMs;
  }

  note({ replication, inARow }: Pick<Reading, 'replication' | 'inARow'>, nowMs: number): void {
    if (!replication) return;
    const { match, commit } = replication;
    const lag = Math.max(0, replication.lag - this.#maxLag);
    this.#firstCommit ??= commit;
    const reducesBacklog = match > this.#match && this.#match < this.#firstCommit;
    if (reducesBacklog || lag < this.#lagToBeat || inARow > this.#maxInARow) this.movedMs = nowMs;
    else if (nowMs - this.movedMs >= this.#stallMs / 2) this.#allowForSetback(lag);

    this.#lagToBeat = lag > this.#peakLag ? lag * SHRINK_THRESHOLD : Math.min(this.#lagToBeat, lag);
    this.#peakLag = Math.max(this.#peakLag, lag);
    this.#match = Math.max(this.#match, match);
    this.#maxInARow = Math.max(this.#maxInARow, inARow);
  }

  /** After a burst of writes, the lag may shrink for a long time before it is as low as before. So it is measured anew. */
  #allowForSetback(lag: number): void {
    if (this.#setbacks.has(this.movedMs) || this.#setbacks.size === MAX_SETBACKS) return;
    this.#setbacks.add(this.movedMs);
    this.#peakLag = lag;
    this.#lagToBeat = Math.max(this.#lagToBeat, lag * SHRINK_THRESHOLD);
  }
}
