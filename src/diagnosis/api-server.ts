import { Cancelled, Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { askIfReady, readApiServer } from '../platforms/kubernetes/api-server.ts';

/** It asks a member after the other, and waits up to two seconds for each. */
const TRIES = 2;
const LIMIT_S = 3;

/** Those of the hosts on which an API server of Kubernetes runs that twice does not say that it is ready. */
export async function hostsWhereApiServerHangs(hosts: readonly Probe[]): Promise<readonly string[]> {
  const found = await Promise.all(hosts.map(async host => ((await hangs(host)) ? [host.name] : [])));
  return found.flat();
}

async function hangs(probe: Probe): Promise<boolean> {
  try {
    const server = await readApiServer(probe);
    if (server?.pid === undefined) return false;
    for (let attempt = 0; attempt < TRIES; attempt += 1)
      if ((await askIfReady(probe, server, LIMIT_S)) !== 'silent') return false;
    return true;
  } catch (error) {
    if (error instanceof Cancelled || !(error instanceof Failure)) throw error;
    return false;
  }
}
