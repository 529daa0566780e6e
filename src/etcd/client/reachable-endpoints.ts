import type { Probe } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { type Address, portTest } from '../../host/port-test.ts';
import { CONNECTING } from '../../host/read-command.ts';
import { isTimeout } from '../../host/timeouts.ts';

/** A shorter timeout for endpoints that failed last time. One that has recovered answers within milliseconds. */
const RETRY_TIMEOUT_MS = 500;

/**
 * Leaves out the client URLs that are shown to accept no TCP connection from the probe's host, because etcdctl 3.4.23
 * waits its full timeout for a host that is off, regardless of --dial-timeout. Passes on errors from `read`.
 */
export async function reachableEndpoints(probe: Probe, urls: readonly string[]): Promise<readonly string[]> {
  const open = await Promise.all(urls.map(url => mayBeOpen(probe, url)));
  return urls.filter((_, i) => open[i]);
}

async function mayBeOpen(probe: Probe, url: string): Promise<boolean> {
  const address = addressOf(url);
  // This is not an HTTP or HTTPS endpoint, so skip the check and let etcdctl try it.
  if (!address) return true;
  const { unresponsive } = probe.clusterCache;
  const routeKey = `${url} from ${probe.name}`;
  const isSilent = unresponsive.has(routeKey) || unresponsive.has(probe.hostAt(address.host) ?? '');
  const state = await connect(probe, address, isSilent ? RETRY_TIMEOUT_MS : LIMITS.connection.ms);
  if (state === 'unmeasured') return true;
  if (state === 'open') unresponsive.delete(routeKey);
  else unresponsive.add(routeKey);
  return state === 'open';
}

/** True if a connection to the URL fails at once. A timeout proves nothing, because the probe's host may be busy. */
export async function refusesConnections(probe: Probe, url: string): Promise<boolean> {
  const address = addressOf(url);
  return address !== undefined && (await connect(probe, address, LIMITS.connection.ms)) === 'refused';
}

/** `silent` means that the connection was tried and got no answer, and `unmeasured` that it was not even tried. */
type PortState = 'open' | 'refused' | 'silent' | 'unmeasured';

async function connect(probe: Probe, address: Address, limitMs: number): Promise<PortState> {
  try {
    const { code, stdout } = await probe.read(portTest(address, limitMs / 1000, { timeoutMs: LIMITS.read.ms }));
    if (code === 0) return 'open';
    if (code === 1) return 'refused';
    return stdout.includes(CONNECTING) ? 'silent' : 'unmeasured';
  } catch (error) {
    if (isTimeout(error)) return 'unmeasured';
    throw error;
  }
}

/** Extracts the host and port from an endpoint. Like etcdctl, it accepts a URL or a plain `host:port`. */
export function addressOf(endpoint: string): Address | undefined {
  const url = URL.parse(endpoint.includes('://') ? endpoint : `http://${endpoint}`);
  if (!url || !/^https?:$/.test(url.protocol)) return undefined;
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: url.port || (url.protocol === 'https:' ? '443' : '80'),
  };
}
