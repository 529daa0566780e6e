// Predicts what etcd will do when it starts, from its settings and its data directory.
import { initialIds, initialMember } from '../initial-ids.ts';
import type { EtcdSettings } from '../settings.ts';
import type { DataOwner } from '../wal.ts';

/** etcd's default for `--initial-cluster-token`. */
const DEFAULT_TOKEN = 'etcd-cluster';

export type NextStart =
  /** etcd has data, and continues as the member that owns them. */
  | 'resume'
  /** etcd has no data, and requests them from its peers. This fails unless it has just been added as a member. */
  | 'join'
  /** etcd has no data, and bootstraps a new, empty cluster. It waits for a quorum of its `--initial-cluster`. */
  | 'found';

export function nextStart(initialClusterState: string | undefined, hasData: boolean): NextStart {
  if (hasData) return 'resume';
  return initialClusterState === 'existing' ? 'join' : 'found';
}

/** The entries of `--initial-cluster` as `NAME=URL`. Without that flag, the member is its only entry. */
export function initialCluster({ values, name, peerUrls }: EtcdSettings): readonly string[] {
  return values.get('initial-cluster')?.value.split(',') ?? peerUrls.map(url => `${name}=${url}`);
}

/** The names of the members with which a new cluster would begin. */
export const initialNames = (settings: EtcdSettings): ReadonlySet<string> =>
  new Set(initialCluster(settings).map(entry => initialMember(entry).name));

/**
 * Computes the member ID and cluster ID that result if this member bootstraps a cluster. They depend only on its
 * settings, so they are the same each time.
 */
export function bootstrapIds(settings: EtcdSettings): DataOwner {
  const token = settings.values.get('initial-cluster-token')?.value ?? DEFAULT_TOKEN;
  const memberEntries = settings.peerUrls.map(peerUrl => ({ name: settings.name, peerUrl }));
  return {
    memberId: initialIds(memberEntries, token).memberIds.get(settings.name) ?? '',
    clusterId: initialIds(initialCluster(settings).map(initialMember), token).clusterId,
  };
}

/** True if a start without data would make this member a cluster of one, which serves clients at once. */
export function bootstrapsClusterAlone(settings: EtcdSettings): boolean {
  const { values } = settings;
  const discoversPeers = values.keys().some(name => name.startsWith('discovery'));
  const wouldBootstrap = nextStart(values.get('initial-cluster-state')?.value, false) === 'found';
  return wouldBootstrap && initialNames(settings).size === 1 && !discoversPeers;
}
