// Confirms that a member is still down, without waiting again for one that is known to hang or to be off.

import { valuesWithin } from '../../../core/limits/within.ts';
import { isDown } from '../../../host/down-hosts.ts';
import type { ObservedMember } from '../../model/cluster.ts';
import type { Client } from '../client.ts';
import { nodeOf } from '../find-member.ts';
import { readStatus } from '../reads.ts';

/**
 * How much longer than the healthy members a hanging member may take to answer, once it has already used up a full
 * timeout.
 */
const GRACE_MS = 200;

/**
 * True if the member's port is still closed, or the member still hangs. `othersMs` is the time that the healthy members
 * took to answer. `onOutdated` is called if the member's state has changed, however late that is found out.
 */
export async function isStillDown(
  client: Client,
  member: ObservedMember,
  othersMs: number,
  onOutdated: () => void,
): Promise<boolean> {
  const { probe } = client;
  const { unresponsive } = probe.clusterCache;
  const request = `status of ${member.id}`;
  // Only a guard waits for the port of a host that is down. On any other host, a closed port shows at once.
  const isAwaited =
    member.isClosed && ((probe.readPolicy ?? 'anew') === 'anew' || !isDown(probe, nodeOf(probe, member) ?? ''));
  // A member that had recovered would have answered the request that is still open.
  if (!isAwaited && unresponsive.has(request)) return true;

  const pending = readStatus(client, member.clientUrls, { isPatient: !member.isClosed }).then(answer => {
    const isSame = 'why' in answer && answer.isClosed === member.isClosed;
    if (!isSame) onOutdated();
    return isSame;
  });
  if (isAwaited) return await pending;
  unresponsive.add(request);
  const answered = pending.finally(() => unresponsive.delete(request));
  const answers = await valuesWithin(probe, othersMs + GRACE_MS, new Map([[member.id, answered]]));
  return answers.get(member.id) ?? true;
}
