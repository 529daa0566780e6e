// Reads the cluster that serves clients now, for a comparison with the data of a stopped member.
import type { ClusterAccess } from '../../../core/cluster.ts';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import type { Member } from '../../model/cluster.ts';
import type { ValueOrReason } from '../../model/value-or-reason.ts';
import { openClient } from '../client.ts';
import { readCluster } from '../read-cluster.ts';
import { attempt, readLinearizable, readStatus } from '../reads.ts';
import { type ClusterView, observeCluster } from './observe.ts';

/**
 * Reads the cluster as it really is, also in a dry run. The value is undefined if there is no quorum: such members
 * overwrite nothing, and the stopped member may be the one that they need.
 */
export function readServing(probe: Probe, access: ClusterAccess): Promise<ValueOrReason<ClusterView | undefined>> {
  return attempt(async () => {
    try {
      const view = await readCluster({ ...probe, assumed: [] }, access);
      return { value: view.cluster.linearizable ? view : undefined };
    } catch (error) {
      if (error instanceof Failure && error.code === 'no-quorum') return { value: undefined };
      throw error;
    }
  });
}

/** Asks these members from the probe's host, because their own hosts cannot be used. Returns undefined unless one serves. */
export function readServingRemotely(
  probe: Probe,
  access: ClusterAccess,
  members: readonly Member[],
): Promise<ClusterView | undefined> {
  return orNothing(async () => {
    for (const { clientUrls, peerUrls } of members) {
      const localClient = await openClient(probe, access);
      // Some versions do not store the client URLs in the database.
      const likely = localClient.endpoints.map(url => url.replace(hostIn(url), hostIn(peerUrls[0])));
      const client = { ...localClient, endpoints: clientUrls.length > 0 ? clientUrls : likely };
      const status = await readStatus(client, client.endpoints);
      if ('value' in status && 'value' in (await readLinearizable(client)))
        return await observeCluster(client, status.value);
    }
    return undefined;
  });
}

const hostIn = (url = ''): string => URL.parse(url)?.hostname ?? '';
