import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { ClusterAccess } from '../../../core/guard.ts';
import type { Host, Out, Probe } from '../../../core/host.ts';
import { rethrowUnlessFailure } from '../../../core/limits/or-nothing.ts';
import { mapIn, parseJson } from '../../../core/value.ts';
import { escapeUnits } from '../../../core/visible.ts';
import { type Client, etcdctlHosts, lastLine, openClient, otherHost, readEtcdctl, runEtcdctl } from '../client.ts';
import { listIn, numberIn, parseEtcdJson, textIn } from '../json.ts';
import { reachableEndpoints } from '../reachable-endpoints.ts';
import { type ClusterLockHolder, lockHolder } from './holder.ts';

/** This key is outside Kubernetes' own keys, which begin with `/registry`. */
export const LOCK_KEY = 'quorate/lock';

/** How long the lock of a dead holder blocks others, in seconds. */
export const LOCK_TTL_S = 120;

/** The lock's key as it is stored in etcd. */
export interface LockEntry {
  /** The lease ID in hex. Empty if the key has no lease and would never expire. */
  readonly lease: string;
  readonly modRevision: number;
  /** Absent if the key is not a lock: its value is not valid, or it names this cluster but has no lease. */
  readonly holder?: ClusterLockHolder | undefined;
}

/**
 * Reads the lock linearizably, or returns undefined if nobody holds it. Throws Failure `unknown-state` if the read
 * fails.
 */
export async function readLock(client: Client): Promise<LockEntry | undefined> {
  const out = await readEtcdctl(client, ['get', LOCK_KEY]);
  const response = out.code === 0 ? parseEtcdJson(out.stdout) : undefined;
  if (response === undefined) throw unreadableLockFailure(out);
  const [entry] = listIn(mapIn(response).kvs);
  if (entry === undefined) return undefined;
  const { lease: id, mod_revision, value } = mapIn(entry);
  const lease = textIn(id).replace(/^0$/, '');
  const holder = lockHolder(mapIn(parseJson(Buffer.from(textIn(value), 'base64').toString())));
  // `etcdctl make-mirror` copies the lock of its source without the lease. Such a copy locks nothing here.
  const clusterId = textIn(mapIn(mapIn(response).header).cluster_id);
  const isCopy = clusterId !== '' && holder?.cluster !== clusterId;
  return { lease, modRevision: numberIn(mod_revision), holder: lease !== '' || isCopy ? holder : undefined };
}

/** Puts the hosts that answered the last read first, because etcdctl waits its full timeout for a silent member. */
function hostsByPreference(probe: Probe, access: ClusterAccess): readonly string[] {
  const { unresponsive, lastClient } = probe.clusterCache;
  const rank = (host: string): number =>
    unresponsive.has(host) ? 2 : Number(host !== lastClient.get(JSON.stringify(access)));
  return etcdctlHosts(probe, access).toSorted((a, b) => rank(a) - rank(b));
}

/** Returns the result of `read` from the first host on which it succeeds, or undefined if it fails on all. */
export async function readThroughAny<T>(
  probe: Probe,
  access: ClusterAccess,
  read: (client: Client) => Promise<T>,
): Promise<T | undefined> {
  for (const name of hostsByPreference(probe, access)) {
    try {
      const client = await openClient(otherHost(probe, name), access);
      const endpoints = await reachableEndpoints(client.probe, client.endpoints);
      if (endpoints.length > 0) return await read({ ...client, endpoints });
    } catch (error) {
      rethrowUnlessFailure(error);
    }
  }
  return undefined;
}

/** Returns the seconds until a lease expires unless it is renewed, or undefined if that is unknown. */
export async function readTtl(client: Client, lease: string): Promise<number | undefined> {
  if (lease === '') return undefined;
  const out = await readEtcdctl(client, ['lease', 'timetolive', lease]);
  const { ttl } = mapIn(parseEtcdJson(out.stdout));
  return typeof ttl === 'number' && ttl >= 0 ? ttl : undefined;
}

/**
 * Grants a lease and returns its ID in hex, or undefined if an alarm prevents it. Any other error throws Failure
 * `unknown-state`.
 */
export async function grantLease(host: Host, client: Client): Promise<string | undefined> {
  const out = await runEtcdctl(host, client, ['lease', 'grant', String(LOCK_TTL_S), '--write-out=json']);
  if (/database space exceeded|corrupt cluster/.test(out.stderr)) return undefined;
  const lease = out.code === 0 ? textIn(mapIn(parseEtcdJson(out.stdout)).ID) : '';
  if (lease === '') throw unreadableLockFailure(out);
  return lease;
}

/**
 * Writes the lock if its key is still at revision `over` (0 if the key must not exist). The response proves nothing, so
 * callers must read the lock afterwards.
 */
export async function putLock(
  host: Host,
  client: Client,
  holder: ClusterLockHolder,
  { lease, over }: { readonly lease: string; readonly over: number },
): Promise<void> {
  // etcdctl parses double-quoted words as Go strings, whose escapes include JSON's.
  const value = JSON.stringify(ascii(JSON.stringify(holder)));
  const input = `mod("${LOCK_KEY}") = "${over}"\n\nput ${LOCK_KEY} ${value} --lease=${lease}\n\n\n`;
  await runEtcdctl(host, client, ['txn', '--write-out=json'], { input });
}

const ascii = (text: string): string => text.replace(/[^\x20-\x7e]/g, escapeUnits);

/** Renews a lease through any host that can. */
export async function keepAlive(host: Host, access: ClusterAccess, lease: string): Promise<void> {
  await runThroughAny(host, access, ['lease', 'keep-alive', '--once', lease]);
}

/** Revokes a lease, which releases the lock. If that fails, the lease expires. */
export async function revokeLease(host: Host, access: ClusterAccess, lease: string): Promise<void> {
  await runThroughAny(host, access, ['lease', 'revoke', lease]);
}

async function runThroughAny(host: Host, access: ClusterAccess, words: readonly string[]): Promise<void> {
  for (const name of hostsByPreference(host, access)) {
    try {
      const client = await openClient(otherHost(host, name), access);
      // A spare host has no endpoint.
      if (client.endpoints.length === 0) continue;
      const out = await runEtcdctl(host, client, words);
      if (out.code === 0 || /lease not found/.test(out.stderr)) return;
    } catch (error) {
      rethrowUnlessFailure(error);
    }
  }
}

function unreadableLockFailure(out: Out): Failure {
  return new Failure('unknown-state', `cannot read who holds the membership lock: ${lastLine(out.stderr)}`, {
    choices: [seeStatus('To see the state of the cluster')],
  });
}
