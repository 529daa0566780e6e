// A command that must run only once is a single job. The journal names that job before it is sent, so that a resume can
// read its outcome from the host instead of asking the user: on hundreds of hosts, no single answer would be right for
// all.
import type { Out } from '../../../core/host.ts';
import type { InterruptedChange } from '../../../core/recorded-run.ts';
import { connectionTo } from '../../interpreter/hosts/host.ts';
import type { Attempt } from '../../interpreter/parts.ts';

/** Exit statuses from this one up may mean that a timeout or signal aborted the command (timeout(1), sh(1)). */
const ABORTED_STATUS = 124;

/** The result of an interrupted command, or `never` if it was not started. Undefined if its outcome remains unknown. */
export async function recoverJob(
  { job, where: earlier }: InterruptedChange,
  { where, connectionOptions }: Attempt,
): Promise<Out | 'never' | undefined> {
  if (!job || earlier.on !== where.on) return undefined;
  const outcome = await (await connectionTo(where.on, connectionOptions)).recover?.(job);
  if (outcome === undefined || (outcome !== 'never' && outcome.code >= ABORTED_STATUS)) return undefined;
  return outcome;
}
