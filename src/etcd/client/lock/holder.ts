import { type LockHolder, storedHolder } from '../../../core/lock.ts';

/** Who holds the lock of which cluster. */
export interface ClusterLockHolder extends LockHolder {
  readonly cluster: string;
}

/** The lock as stored in etcd, validated, because every client of etcd can write there. Undefined if quorate did not write it. */
export function lockHolder(stored: { readonly [field: string]: unknown }): ClusterLockHolder | undefined {
  const { cluster } = stored;
  const holder = storedHolder(stored);
  return holder && typeof cluster === 'string' && /^[0-9a-f]{1,16}$/.test(cluster) ? { ...holder, cluster } : undefined;
}
