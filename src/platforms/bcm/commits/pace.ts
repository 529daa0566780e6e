import type { Probe } from '../../../core/host.ts';
import { filesOn, Mismatch } from '../../../core/modules/mismatch.ts';
import { longCachedRead } from '../../../host/read-cache.ts';

/** BCM's manual gives CMDaemon about 30 s to configure a service, and in the vendor's article a restart takes 10 more. */
const REACTION_MS = 40_000;

/** A head node whose CMDaemon is slower than that, or faster as on the practice cluster, has the factor in this file. */
export const PACE_FILE = '/etc/quorate/bcm-pace';
const SLOWEST_PACE = 100;

/** Reads how long after a commit BCM may still restart a service. */
export async function readReactionMs(head: Probe): Promise<number> {
  const bytes = await longCachedRead(head, 'layout', PACE_FILE, () => head.readFile(PACE_FILE));
  const pace = bytes === undefined ? 1 : Number(new TextDecoder().decode(bytes));
  if (pace > 0 && pace <= SLOWEST_PACE) return Math.round(pace * REACTION_MS);
  throw new Mismatch(
    filesOn(head.name, PACE_FILE),
    'invalid-value',
    `${PACE_FILE} on ${head.name} must hold a number above 0 and up to ${SLOWEST_PACE}`,
    {
      note: `write 2 into it if BCM needs twice the usual ${REACTION_MS / 1000} s to act on a commit, or remove the file`,
    },
  );
}
