// Decides which keys of a snapshot `restore-keys` puts back.

import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { Type } from '../../../core/schema.ts';
import { formatBytes } from '../../../core/units/bytes.ts';
import { type GuardedPut, largestRequestBytes, requestBytes } from '../../../etcd/client/keys/put.ts';
import { readRange } from '../../../etcd/client/keys/range.ts';
import type { ClusterView } from '../../../etcd/client/read-cluster.ts';
import { snapshotHosts } from '../../../etcd/client/snapshot/copy.ts';
import { fileOn, unlessDamaged } from '../../../etcd/client/snapshot/pages.ts';
import { readSpace } from '../../../etcd/client/space.ts';
import {
  KUBERNETES_PREFIX,
  keyOfText,
  keyText,
  OWN_PREFIX,
  objectPlaceOf,
} from '../../../etcd/model/contents/key-names.ts';
import { readValues, type Values } from '../../../etcd/model/contents/values.ts';
import { longCachedRead } from '../../../host/read-cache.ts';
import { type OpenSnapshot, type Source, sourceParams, withSnapshot } from '../snapshots/snapshot-source.ts';

/** The most keys that a result names. */
export const MAX_LISTED = 100;

export const keyParams = {
  ...sourceParams.properties,
  prefix: Type.String({ minLength: 1, description: 'The beginning of the keys.' }),
  overwrite: Type.Boolean({ default: false, description: 'Also replace values that differ from the snapshot.' }),
};

interface Wanted extends Source {
  readonly prefix: string;
  readonly overwrite: boolean;
}

export interface StoredKeys extends Values, Pick<OpenSnapshot, 'name' | 'sha256' | 'time' | 'passedOver'> {}

/** Reads the keys below the prefix. Throws Failure `task-failed` if there are none, or if they are those of Kubernetes. */
export async function readStoredKeys(from: Host, wanted: Wanted): Promise<StoredKeys> {
  const prefix = keyOfText(wanted.prefix);
  if (prefix.startsWith(KUBERNETES_PREFIX)) throw ofKubernetes(wanted);
  const stored = await withSnapshot(from, wanted, snapshotHosts(from), async snapshot => {
    const { host, name, path, size, sha256, time, passedOver } = snapshot;
    const read = () => unlessDamaged(name, () => readValues(fileOn(host, path, size), prefix));
    return {
      name,
      sha256,
      time,
      passedOver,
      ...(await longCachedRead(host, 'constant', `values ${sha256} ${prefix}`, read)),
    };
  });
  if (stored.values.size === 0)
    throw new Failure('task-failed', `${stored.name} has no keys that begin with ${wanted.prefix}`, {
      note: 'if it was taken after the deletion, name an earlier one with -e snapshot=NAME',
      choices: [{ purpose: 'To list them', command: { report: 'snapshots' }, replacesRun: true }],
    });
  for (const [key, { value }] of stored.values)
    if (objectPlaceOf(key, stored.kubernetesPrefixes) || /^k8s(\0|:enc:)/.test(value.toString('latin1', 0, 8)))
      throw ofKubernetes(wanted);
  return stored;
}

function ofKubernetes({ prefix, snapshot, offsite_key }: Wanted): Failure {
  const next = { playbook: 'export-objects', inputs: { namespace: 'NAMESPACE', snapshot, offsite_key } };
  return new Failure(
    'task-failed',
    `${prefix} covers objects of Kubernetes, which must be created through its API: raw keys would bypass its checks and bring back old UIDs`,
    { choices: [{ purpose: 'Export them instead', command: next, replacesRun: true }] },
  );
}

export interface KeyPlan {
  /** The revision of the cluster at which the keys were compared. */
  readonly revision: number;
  readonly puts: readonly GuardedPut[];
  /** The keys that should be put too, but that etcdctl or etcd would not accept. */
  readonly tooLarge: readonly GuardedPut[];
  readonly leftOut: { readonly present: number; readonly leased: number; readonly own: number };
}

/** Compares the stored keys with the cluster as it was at `revision`, by default as it is now. */
export async function planKeys(
  { client }: ClusterView,
  { values }: StoredKeys,
  { prefix, overwrite, revision }: Pick<Wanted, 'prefix' | 'overwrite'> & { readonly revision?: number },
): Promise<KeyPlan> {
  const live = await readRange(client, keyOfText(prefix), { revision, withValues: overwrite });
  const puts: GuardedPut[] = [];
  const leftOut = { present: 0, leased: 0, own: 0 };
  for (const [key, { value, hasLease }] of values) {
    const now = live.keys.get(key);
    if (key.startsWith(OWN_PREFIX)) leftOut.own += 1;
    else if (hasLease) leftOut.leased += 1;
    else if (now && (!overwrite || now.value.equals(value))) leftOut.present += 1;
    else puts.push({ key, value, revision: now?.revision ?? 0 });
  }
  const limit = await largestRequestBytes(client);
  const fits = (put: GuardedPut): boolean => requestBytes(put) <= limit;
  return { revision: live.revision, puts: puts.filter(fits), tooLarge: puts.filter(put => !fits(put)), leftOut };
}

export const withSize = ({ key, value }: GuardedPut): string => `${keyText(key)} (${formatBytes(value.length, ' ')})`;

/** A key can take twice its size, because pages are only partly filled. */
const bytesNeeded = (puts: readonly GuardedPut[]): number =>
  puts.reduce((sum, { key, value }) => sum + 2 * (key.length + value.length + 64), 0);

/** Throws Failure `task-failed` unless the puts are known to fit below the quota of every member that answers. */
export async function checkQuota({ client, cluster }: ClusterView, puts: readonly GuardedPut[]): Promise<void> {
  if (puts.length === 0) return;
  const advice = {
    note: 'make room, or restore a longer prefix',
    choices: [
      { purpose: 'To free unused space', command: { playbook: 'defragment' } },
      { purpose: 'To raise the quota', command: { playbook: 'raise-quota' } },
    ],
  };
  if (cluster.alarms.length > 0)
    throw new Failure('task-failed', `etcd accepts no writes (alarm ${cluster.alarms[0]?.kind})`, {
      choices: [seeStatus()],
    });
  const needed = bytesNeeded(puts);
  for (const member of cluster.members.filter(({ health }) => health === 'healthy')) {
    const space = await readSpace(client, member);
    if ('why' in space)
      throw new Failure('task-failed', `the quota of ${member.name} cannot be checked: ${space.why}`, {
        choices: [seeStatus()],
      });
    const { size, inUse, quota } = space.value;
    if (quota < 0 || Math.max(size, inUse + needed) < quota) continue;
    const [wanted, used, limit] = [needed, inUse, quota].map(bytes => formatBytes(bytes, ' '));
    throw new Failure(
      'task-failed',
      `the keys need up to ${wanted}, and ${member.name} uses ${used} of its quota of ${limit}; at the quota, etcd accepts no more writes`,
      advice,
    );
  }
}
