// Confirms that a member is still down, without waiting again for one that is known to hang.

import { valuesWithin } from '../../../core/limits/within.ts';
import { type Store, storeIn } from '../../../core/survey/cluster-cache.ts';
import type { ObservedMember } from '../../model/cluster.ts';
import type { Client } from '../client.ts';
import { readStatus } from '../reads.ts';

/**
 * How much longer than the healthy members a hanging member may take to answer, once it has already used up a full
 * timeout.
 */
const GRACE_MS = 200;

/** The IDs of the members that have not yet answered a pending status request. */
const unanswered: Store<Set<string>> = () => new Set();

/**
 * True if the member's port is still closed, or the member still hangs. `othersMs` is the time that the healthy members
 * took to answer. `outdated` is called if the member's state has changed, however late that is found out.
 */
export async function isStillDown(
  client: Client,
  member: ObservedMember,
  othersMs: number,
  outdated: () => void,
): Promise<boolean> {
  const { probe } = client;
  const asked = storeIn(probe.clusterCache, unanswered);
  // A member that had recovered would have answered the request that is still open.
  if (!member.isClosed && asked.has(member.id)) return true;

  const asking = readStatus(client, member.clientUrls, { isPatient: !member.isClosed }).then(answer => {
    const isSame = 'why' in answer && answer.isClosed === member.isClosed;
    if (!isSame) outdated();
    return isSame;
  });
  if (member.isClosed) return await asking;
  asked.add(member.id);
  const answered = asking.finally(() => asked.delete(member.id));
  const answers = await valuesWithin(probe, othersMs + GRACE_MS, new Map([[member.id, answered]]));
  return answers.get(member.id) ?? true;
}
