// Makes the marker of a copy, and checks a copy against it.
import { Failure } from '../../core/failure.ts';
import type { ClusterAccess } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { readWal } from '../../etcd/model/wal.ts';
import { type Marker, markerPath, readMarker, whyOutdated } from '../../facts/copy-marker.ts';
import { type Listing, list, segmentOf } from '../common/directory-listing.ts';
import { digestOf } from './compare.ts';

/** Creates the marker for a copy. Throws Failure `task-failed` if the log in the copy cannot be read. */
export async function createMarker(probe: Probe, copy: string): Promise<Marker> {
  const listing = await list(probe, copy);
  const segment = segmentOf(listing.entries) ?? '';
  const bytes = await probe.readFile(`${copy}/${segment}`);
  const log = readWal(segment.slice(segment.lastIndexOf('/') + 1), bytes ?? new Uint8Array());
  if (typeof log === 'string')
    throw new Failure('task-failed', `${copy} on ${probe.name} is not a complete copy: ${log}`);
  return {
    format: 1,
    host: probe.name,
    member_id: log.memberId,
    cluster_id: log.clusterId,
    last_index: log.lastIndex,
    last_term: log.lastTerm,
    term: log.term,
    commit: log.commit,
    files_sha256: await digestOf(probe, copy, listing),
    taken_at: new Date(probe.clock.now()).toISOString(),
  };
}

/** Explains why the member must not be started from this copy; undefined if it can be. */
export async function whyStale(
  probe: Probe,
  copy: string,
  listing: Listing,
  access: ClusterAccess,
): Promise<string | undefined> {
  const marker = await readMarker(probe, copy);
  if (!marker) return `it has no valid marker ${markerPath(copy)}`;
  if (marker.host !== probe.name) return `it is a copy of ${marker.host}, not of ${probe.name}`;
  if (marker.files_sha256 !== (await digestOf(probe, copy, listing))) return 'its files do not match its marker';
  return await whyOutdated(marker, await readCluster(probe, access));
}
