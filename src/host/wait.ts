// The one loop in which modules, guards and the runner wait for a member or a node.

import { Failure } from '../core/failure.ts';
import type { Probe, Progress } from '../core/host.ts';
import { AGAIN, AgainIn, poll, pollEagerly } from './retry.ts';
import { StartWatch } from './start-watch.ts';
import { NotMeasured } from './timeouts.ts';

/** A dry run gives a state this long to come about, if the real run is going to wait for it anyway. */
const FORECAST_MS = 10_000;

/** Returns what holds a member up, if that is known. Throws Failure if the cause cannot go away by itself. */
export type FindCause<Suspect> = (suspect: Suspect, starts: StartWatch) => Promise<string | undefined>;

export interface WaitOptions {
  readonly everyMs: number;
  /** The time limit. The wait also goes on for this long if no reading arrives in time. */
  readonly limitMs: number;
  /** True for a state that is often reached within moments. */
  readonly isEager?: boolean;
  /** The hosts whose starts extend the limits. The default is those of all members. */
  readonly hosts?: readonly string[] | undefined;
}

interface Pending<Suspect> {
  readonly progress?: Progress | undefined;
  /** The member to examine, if the wait makes no progress. */
  readonly suspect?: Suspect | undefined;
  /** The time until the next poll, if it is not the usual one. */
  readonly againInMs?: number | undefined;
}

/** One poll. `followsGap` is true if the one before it has measured nothing, which interrupts a period of observation. */
export type WaitCheck<T, Suspect> = (
  starts: StartWatch,
  followsGap: boolean,
) => Promise<{ readonly result: T } | Pending<Suspect>>;

/** Polls until `check` returns a result. `check` enforces the time limit, and decides what happens then. */
export async function wait<T, Suspect = never>(
  probe: Probe,
  { everyMs, limitMs, isEager, hosts, findCause }: WaitOptions & { readonly findCause?: FindCause<Suspect> },
  check: WaitCheck<T, Suspect>,
): Promise<T> {
  const starts = new StartWatch(probe, hosts);
  let gapSinceMs: number | undefined;
  let cause: string | undefined;
  const checkDespiteGaps = async (): ReturnType<typeof check> => {
    const polledMs = probe.clock.now();
    try {
      const state = await check(starts, gapSinceMs !== undefined);
      gapSinceMs = undefined;
      return state;
    } catch (error) {
      gapSinceMs ??= polledMs;
      if (!(error instanceof NotMeasured) || probe.clock.now() - gapSinceMs >= limitMs) throw error;
      return { progress: { text: error.message, limitMs } };
    }
  };
  return await (isEager ? pollEagerly : poll)<T>(probe, everyMs, async () => {
    const state = await checkDespiteGaps();
    if ('result' in state) return state.result;
    const { progress, suspect, againInMs } = state;
    const shown = suspect && cause ? { ...progress, text: cause } : progress;
    if (shown) probe.progress(shown);
    if (probe.isForecast && (await starts.hasPassed(FORECAST_MS)))
      throw new Failure('timed-out', `the dry run leaves this wait to the run: ${shown?.text}`);
    cause = suspect ? await findCause?.(suspect, starts) : undefined;
    return againInMs === undefined ? AGAIN : new AgainIn(againInMs);
  });
}

interface Deadline extends Pick<WaitOptions, 'everyMs' | 'isEager'> {
  readonly timeoutS: number;
  /** Completes "waiting until", which is shown before the obstacle. */
  readonly goal?: string;
  failure(obstacle: string): Failure;
}

/** Waits until `findObstacle` finds none, within a time limit that no member's start extends. */
export async function waitUntil(
  probe: Probe,
  { timeoutS, goal, failure, ...pace }: Deadline,
  findObstacle: () => Promise<string | undefined>,
): Promise<void> {
  const limitMs = timeoutS * 1000;
  await wait(probe, { ...pace, limitMs, hosts: [] }, async starts => {
    const obstacle = await findObstacle();
    if (obstacle === undefined) return { result: undefined };
    if (await starts.hasPassed(limitMs)) throw failure(obstacle);
    return { progress: { text: goal === undefined ? obstacle : `waiting until ${goal}: ${obstacle}`, limitMs } };
  });
}
