// The loop that the waits for a member share. It follows the members' starts, and asks the diagnosis what holds it up.

import type { Code } from '../../core/codes.ts';
import type { Probe, Progress } from '../../core/host.ts';
import { type Suspect, watchProspects } from '../../diagnosis/hopeless-wait.ts';
import { AGAIN, AgainIn, poll, pollEagerly } from '../../host/retry.ts';
import { StartWatch } from '../../host/start-watch.ts';

interface WaitOptions {
  readonly everyMs: number;
  /** True for a state that is often reached within moments. */
  readonly isEager?: boolean;
  /** The code with which the wait fails if its cause cannot go away by itself. */
  readonly code: Code;
  /** The hosts whose starts extend the limits. The default is those of all members. */
  readonly hosts?: readonly string[] | undefined;
}

export interface Pending {
  readonly progress: Progress;
  /** The member to examine, if the wait makes no progress. */
  readonly suspect?: Suspect | undefined;
  /** The time until the next poll, if it is not the usual one. */
  readonly againInMs?: number | undefined;
}

/** Polls until `check` returns a result. `check` enforces the time limits, by throwing. */
export async function awaitMember<T>(
  probe: Probe,
  { everyMs, isEager, code, hosts }: WaitOptions,
  check: (starts: StartWatch) => Promise<{ readonly result: T } | Pending>,
): Promise<T> {
  const starts = new StartWatch(probe, hosts);
  const findCause = watchProspects(probe, code, starts);
  let cause: string | undefined;
  return await (isEager ? pollEagerly : poll)<T>(probe, everyMs, async () => {
    const state = await check(starts);
    if ('result' in state) return state.result;
    const { progress, suspect, againInMs } = state;
    probe.progress(suspect && cause ? { ...progress, text: cause } : progress);
    cause = suspect && (await findCause(suspect));
    return againInMs === undefined ? AGAIN : new AgainIn(againInMs);
  });
}
