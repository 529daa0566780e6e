import type { Host } from '../../../core/host.ts';
import { mapIn } from '../../../core/value.ts';
import { LOCK_ROLE_PREFIX } from '../../model/database/accounts.ts';
import { type Client, readEtcdctl, runEtcdctl } from '../client.ts';
import { listIn, parseEtcdJson, textIn } from '../json.ts';
import { type ClusterLockHolder, lockHolder } from './holder.ts';

/**
 * The name prefix of an auth role that serves as the lock. During a NOSPACE or CORRUPT alarm, etcd refuses new keys and
 * leases, but still adds roles, whose names are unique (measured on 3.4.23 and 3.5.16). The lock is then a role without
 * permissions whose name encodes the holder. It does not expire by itself.
 */
const PREFIX = LOCK_ROLE_PREFIX;

/** An etcd auth role that serves as the lock while an alarm blocks writes. */
export interface LockRole {
  readonly role: string;
  readonly holder: ClusterLockHolder;
}

/**
 * Returns the locks that are stored as roles, ignoring other roles. Returns none if roles cannot be listed, such as for
 * lack of permission.
 */
export async function readLockRoles(client: Client): Promise<readonly LockRole[]> {
  const out = await readEtcdctl(client, ['role', 'list']);
  const names = out.code === 0 ? listIn(mapIn(parseEtcdJson(out.stdout)).roles).map(textIn) : [];
  return names.flatMap(role => {
    const holder = holderIn(role);
    return holder ? { role, holder } : [];
  });
}

/** Adds the lock role. The response proves nothing, so callers must list the roles afterwards. */
export async function addLockRole(host: Host, client: Client, holder: ClusterLockHolder): Promise<string> {
  const role = roleNameOf(holder);
  await runEtcdctl(host, client, ['role', 'add', role]);
  return role;
}

export async function deleteLockRole(host: Host, client: Client, role: string): Promise<void> {
  await runEtcdctl(host, client, ['role', 'delete', role]);
}

/**
 * Encodes the lock holder as a role name, such as `quorate-lock,run=…,who=root%20on%20headnode,…`. It needs no shell
 * quoting, because users may have to type it.
 */
export function roleNameOf({ run, who, sinceMs, process, cluster }: ClusterLockHolder): string {
  const encoded = (text: string) =>
    encodeURIComponent(text).replace(/[!~*'()]/g, c => `%${c.charCodeAt(0).toString(16).toUpperCase()}`);
  const fields = Object.entries({ run, who, sinceMs: String(sinceMs), process, cluster });
  return PREFIX + fields.map(([name, value]) => `${name}=${encoded(value)}`).join(',');
}

function holderIn(role: string): ClusterLockHolder | undefined {
  // Accept only names that can be typed in a shell without quotes.
  if (!role.startsWith(PREFIX) || !/^[\w%=,.-]+$/.test(role)) return undefined;
  try {
    const pairs = role
      .slice(PREFIX.length)
      .split(',')
      .map(pair => pair.split('='));
    const fields = Object.fromEntries(pairs.map(([name = '', value = '']) => [name, decodeURIComponent(value)]));
    return lockHolder({ ...fields, sinceMs: Number(fields.sinceMs) });
  } catch {
    // The name contains invalid percent-encoding.
    return undefined;
  }
}
