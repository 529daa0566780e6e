// Decides how the data in a later copy of a cluster relate to those in an earlier one. The script of the schedule has the
// same test for `continues`, and deletes no other copy. One table of cases checks both.

/** Describes a snapshot or an off-site copy that has not been read in full. An empty string means unknown. */
export interface Copy {
  readonly path: string;
  readonly takenMs: number;
  readonly revision: number;
  /** The identity key. A cluster gets it with quorate's first change, keeps it in a restore, and loses it with its data. */
  readonly identity: string;
  /** The ID changes in a restore by quorate, but a cluster that starts empty usually keeps it. */
  readonly clusterId: string;
  /** The host that took the copy. */
  readonly host: string;
}

export type Relation =
  /** The cluster has gone on, so the later copy replaces the earlier one. */
  | 'continues'
  /** The later copy is from a member that was a little behind. */
  | 'lags'
  | 'restored'
  | 'emptied'
  /** Nothing shows that the two copies are of the same data. */
  | 'unknown';

/** A restore by quorate raises the revision by this much, if the installed etcd can. */
export const REVISION_BUMP = 1_000_000_000;

export function relationOf(earlier: Copy, later: Copy): Relation {
  const gain = later.revision - earlier.revision;
  const keepsId = earlier.clusterId === '' || earlier.clusterId === later.clusterId;
  const keepsIdentity = earlier.identity === '' || earlier.identity === later.identity;
  if (keepsId && keepsIdentity && gain >= 0 && gain < REVISION_BUMP) return 'continues';
  if (!keepsIdentity && later.identity !== '') return 'unknown';

  const isSameData = keepsIdentity && earlier.identity !== '';
  if (!keepsId || gain >= 0) {
    const isBumped = later.revision - REVISION_BUMP >= earlier.revision / 2;
    return isSameData || isBumped ? 'restored' : 'unknown';
  }
  // A host's own revision never falls, and no member lags by half of all writes.
  const isSameHost = earlier.host !== '' && earlier.host === later.host;
  if (keepsIdentity && !isSameHost && later.revision >= earlier.revision / 2) return 'lags';
  return isSameData ? 'restored' : 'emptied';
}
