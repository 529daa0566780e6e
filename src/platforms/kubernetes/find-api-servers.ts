import type { Probe } from '../../core/host.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { type ApiServer, etcdServersOf, readApiServer } from './api-server.ts';

export interface ApiServers {
  /** The API servers that use this etcd cluster, by host. */
  readonly found: ReadonlyMap<string, ApiServer>;
  /** Hosts whose API server uses another etcd cluster. */
  readonly others: readonly string[];
  readonly unreachable: readonly string[];
}

/**
 * Searches all `hosts` concurrently. An API server uses another etcd cluster if one of its etcd URLs begins with one of
 * `otherUrls`.
 */
export async function findApiServers(
  probe: Probe,
  hosts: readonly string[],
  otherUrls: readonly string[] = [],
): Promise<ApiServers> {
  const found = new Map<string, ApiServer>();
  const others: string[] = [];
  const unreachable: string[] = [];
  const isForeign = (server: ApiServer): boolean =>
    etcdServersOf(server).some(url => otherUrls.some(prefix => url.startsWith(prefix)));
  const looked = hosts.map(async host => [host, await readIfReachable(probe.peer(host))] as const);
  for (const [host, server] of await Promise.all(looked)) {
    if (server === 'unreachable') unreachable.push(host);
    else if (server && isForeign(server)) others.push(host);
    else if (server) found.set(host, server);
  }
  return { found, others, unreachable };
}

async function readIfReachable(probe: Probe): Promise<ApiServer | 'unreachable' | undefined> {
  try {
    return await readApiServer(probe);
  } catch (error) {
    rethrowUnlessFailure(error);
    return 'unreachable';
  }
}
