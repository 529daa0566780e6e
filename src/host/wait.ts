// The polling loop that modules, guards and the runner share. The caller supplies a read, and a test of its result. The
// loop handles time limits, reads that time out (gaps), slow starts, progress and the search for a cause.

import type { Choice } from '../core/commands/choice.ts';
import { Failure } from '../core/failure.ts';
import type { Probe, Progress } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import { pause, retry } from './retry.ts';
import { type Limit, StartWatch } from './start-watch.ts';
import { NotMeasured } from './timeouts.ts';

/** The end of a wait that a dry run has given up, because the real run is going to wait anyway. */
export class WaitLeftToRun extends Failure {}

/** A dry run gives a state this long to come about, if the real run is going to wait for it anyway. */
const DRY_RUN_LIMIT: Limit = { ms: 10_000 };
const FIRST_EAGER_MS = 100;
const NOT_YET = new Error('the awaited state is not reached yet');

export interface Cause {
  readonly text: string;
  /** Says how to remove the cause, if one command does. */
  readonly repair?: Choice | undefined;
}

/**
 * Returns what holds a member up, if that is known. Throws Failure if the cause cannot go away by itself, unless the wait
 * has expired anyway.
 */
export type FindCause<Suspect> = (
  suspect: Suspect,
  starts: StartWatch,
  hasExpired?: boolean,
) => Promise<Cause | undefined>;

/** The reason why a wait goes on. */
export interface Pending<Suspect = never> {
  readonly progress?: Progress | undefined;
  /** The member to examine, if the wait makes no progress. */
  readonly suspect?: Suspect | undefined;
  /** The limits that apply to this reading, in the place of the wait's own. */
  readonly limits?: readonly Limit[];
  /** Set if the state is reached, but has to last for this much longer. */
  readonly holdForMs?: number | undefined;
}

export interface Poll {
  /** The first poll has the number 1. */
  readonly number: number;
  readonly waitedMs: number;
  readonly starts: StartWatch;
  /**
   * Returns for how long every poll has reported this same state, such as a process ID. A gap begins that time anew.
   * `readProvenMs` returns the time for which a new state is known to have lasted already.
   */
  heldMs(state: unknown, readProvenMs?: () => Promise<number> | number): Promise<number>;
}

interface Wait<Reading, Suspect> {
  readonly everyMs: number;
  /** True for a state that is often reached within moments. The delays then begin short, and double. */
  readonly isEager?: boolean;
  /** The wait also goes on for this long if no reading arrives in time. */
  readonly limit?: Limit;
  /** The hosts whose starts extend the limits. The default is those of all members. */
  readonly hosts?: readonly string[] | undefined;
  readonly findCause?: FindCause<Suspect>;
  read(starts: StartWatch): Promise<Reading>;
  /** Returns undefined if the reading ends the wait. */
  whyWait(reading: Reading, poll: Poll): Promise<Pending<Suspect> | undefined> | Pending<Suspect> | undefined;
}

export interface WaitResult<Reading> {
  /** The last reading. */
  readonly reading: Reading;
  /** The limit that has ended the wait. It is undefined if the reading is the awaited one. */
  readonly expired: Limit | undefined;
  readonly waitedMs: number;
  /** Completes a message with the cause of the wait, and with the starts that have not ended. */
  explain(message: string): string;
  /** The command that removes that cause. */
  readonly repair: Choice | undefined;
}

/** Repeats a reading until it is the awaited one, or a limit has passed. */
export function wait<Reading, Suspect = never>(
  probe: Probe,
  options: Wait<Reading, Suspect>,
): Promise<WaitResult<Reading>> {
  const polls = new Polls(probe, options);
  const { everyMs, isEager } = options;
  const [delayMs, factor] = isEager ? [FIRST_EAGER_MS, 2] : [everyMs, 1];
  const shouldRetry = (error: Error): boolean => error === NOT_YET;
  return retry(probe, { retries: Infinity, delayMs, factor, maxDelayMs: everyMs, shouldRetry }, async attempt => {
    for (;;) {
      const outcome = await polls.next(Math.min(delayMs * factor ** (attempt - 1), everyMs));
      if (outcome === undefined) throw NOT_YET;
      if (typeof outcome !== 'number') return outcome;
      await pause(probe, Math.max(0, Math.ceil(outcome)));
    }
  });
}

class Polls<Reading, Suspect> {
  readonly #probe: Probe;
  readonly #wait: Wait<Reading, Suspect>;
  readonly #starts: StartWatch;
  #number = 0;
  #held: { readonly state: unknown; readonly sinceMs: number; readonly number: number } | undefined;
  #gapSinceMs: number | undefined;
  /** The length of the earlier gaps, while the state is reached and only has to last. */
  #earlierGapsMs = 0;
  #cause: Cause | undefined;

  constructor(probe: Probe, options: Wait<Reading, Suspect>) {
    this.#probe = probe;
    this.#wait = options;
    this.#starts = new StartWatch(probe, options.hosts);
  }

  /** Polls once. Returns the end of the wait, or else the time until the next poll if that is not the usual one. */
  async next(usualMs: number): Promise<WaitResult<Reading> | number | undefined> {
    const { limit, everyMs } = this.#wait;
    const polledMs = this.#starts.waitedMs;
    const polled = await this.#pollDespiteGaps(polledMs);
    if (!polled) return undefined;
    const { reading, pending } = polled;
    if (!pending) return this.#end(reading);
    const { limits = limit ? [limit] : [], holdForMs } = pending;
    for (const one of limits) if (await this.#starts.hasPassed(one)) return await this.#expire(reading, one, pending);

    const limitMs = Math.min(...limits.map(one => this.#starts.dueAfterMs(one)));
    await this.#report(pending, holdForMs === undefined ? limitMs : Infinity);
    if (holdForMs !== undefined) return Math.min(holdForMs, polledMs + everyMs - this.#starts.waitedMs);
    const leftMs = limitMs - this.#starts.waitedMs;
    return leftMs > 0 && leftMs < usualMs ? leftMs : undefined;
  }

  async #pollDespiteGaps(
    polledMs: number,
  ): Promise<{ reading: Reading; pending: Pending<Suspect> | undefined } | undefined> {
    const { limit, read, whyWait } = this.#wait;
    const starts = this.#starts;
    this.#number += 1;
    try {
      const reading = await read(starts);
      const poll = { number: this.#number, waitedMs: starts.waitedMs, starts, heldMs: this.#heldMs };
      const pending = await whyWait(reading, poll);
      // Each gap begins the time for which a state must last anew. Without a limit, that could go on for ever.
      const gapMs = polledMs - (this.#gapSinceMs ?? polledMs);
      this.#earlierGapsMs = pending?.limits?.length === 0 ? this.#earlierGapsMs + gapMs : 0;
      this.#gapSinceMs = undefined;
      return { reading, pending };
    } catch (error) {
      this.#gapSinceMs ??= polledMs;
      const limitMs = limit ? starts.dueAfterMs(limit) : 0;
      const gapsMs = this.#earlierGapsMs + starts.waitedMs - this.#gapSinceMs;
      if (!(error instanceof NotMeasured) || gapsMs >= limitMs) throw error;
      await this.#report({ progress: { text: error.message } }, limitMs);
      return undefined;
    }
  }

  readonly #heldMs: Poll['heldMs'] = async (state, readProvenMs) => {
    const [last, number, nowMs] = [this.#held, this.#number, this.#probe.clock.now()];
    const lasts = last?.number === number - 1 && last.state === state;
    const sinceMs = lasts ? last.sinceMs : nowMs - ((await readProvenMs?.()) ?? 0);
    this.#held = { state, sinceMs, number };
    return nowMs - sinceMs;
  };

  /** Shows why the wait goes on, and looks for the cause. */
  async #report({ progress, suspect }: Pending<Suspect>, limitMs: number): Promise<void> {
    const { limit, findCause } = this.#wait;
    const shown = suspect && this.#cause ? { ...progress, text: this.#cause.text } : progress;
    if (shown) this.#probe.progress(Number.isFinite(limitMs) ? { limitMs, ...shown } : shown);
    if (limit && this.#probe.leavesWaitsToRun && (await this.#starts.hasPassed(DRY_RUN_LIMIT)))
      throw new WaitLeftToRun('timed-out', `the dry run leaves this wait to the run: ${shown?.text}`);
    this.#cause = suspect ? await findCause?.(suspect, this.#starts) : undefined;
  }

  async #expire(reading: Reading, expired: Limit, { suspect }: Pending<Suspect>): Promise<WaitResult<Reading>> {
    const { limit, findCause } = this.#wait;
    // A limit of 0 asks for one quick check.
    if (suspect && limit?.ms !== 0)
      this.#cause ??= await orNothing(async () => await findCause?.(suspect, this.#starts, true));
    return this.#end(reading, expired);
  }

  #end(reading: Reading, expired?: Limit): WaitResult<Reading> {
    const cause = this.#cause;
    const explain = (message: string) => this.#starts.explain(cause ? `${message}; ${cause.text}` : message);
    return { reading, expired, waitedMs: this.#starts.waitedMs, explain, repair: cause?.repair };
  }
}

interface Deadline extends Pick<Wait<unknown, never>, 'everyMs' | 'isEager'> {
  readonly timeoutS: number;
  /** Completes "waiting until", which is shown before the obstacle. */
  readonly goal?: string;
  failure(obstacle: string): Failure;
}

/** The short form of `wait`, for a reading that is only an obstacle in words, and a time limit that nothing extends. */
export async function waitUntil(
  probe: Probe,
  { timeoutS, goal, failure, ...pace }: Deadline,
  findObstacle: () => Promise<string | undefined>,
): Promise<void> {
  const prefix = goal === undefined ? '' : `waiting until ${goal}: `;
  const { reading } = await wait(probe, {
    ...pace,
    limit: { ms: timeoutS * 1000, isFixed: true },
    read: findObstacle,
    whyWait: obstacle => (obstacle === undefined ? undefined : { progress: { text: prefix + obstacle } }),
  });
  if (reading !== undefined) throw failure(reading);
}
