import type { Out, Probe } from '../../core/host.ts';
import { type Address, portTest } from '../../host/port-test.ts';

/** The connection timeout allows for one lost packet, which TCP retransmits after a second. */
const PATIENCE_S = 1.5;
/** A shorter timeout for endpoints that failed last time. One that has recovered answers within milliseconds. */
const AGAIN_S = 0.5;

/**
 * Returns the client URLs that accept a TCP connection from the probe's host. etcdctl 3.4.23 waits its full timeout for
 * a host that is off, regardless of --dial-timeout. Passes on errors from `read`.
 */
export async function reachableEndpoints(probe: Probe, urls: readonly string[]): Promise<readonly string[]> {
  const open = await Promise.all(urls.map(url => isOpen(probe, url)));
  return urls.filter((_, i) => open[i]);
}

async function isOpen(probe: Probe, url: string): Promise<boolean> {
  const address = addressOf(url);
  // This is not an HTTP or HTTPS endpoint, so skip the check and let etcdctl try it.
  if (!address) return true;
  const { unresponsive } = probe.clusterCache;
  const door = `${url} from ${probe.name}`;
  const isSilent = unresponsive.has(door) || unresponsive.has(probe.hostAt(address.host) ?? '');
  const seconds = isSilent ? AGAIN_S : PATIENCE_S;
  const out = await connect(probe, address, seconds);
  if (out.code === 0) unresponsive.delete(door);
  else unresponsive.add(door);
  return out.code === 0;
}

/** True if a connection to the URL fails at once. A timeout proves nothing, because the probe's host may be busy. */
export async function refusesConnections(probe: Probe, url: string): Promise<boolean> {
  const address = addressOf(url);
  return address !== undefined && (await connect(probe, address, PATIENCE_S)).code === 1;
}

function connect(probe: Probe, address: Address, seconds: number): Promise<Out> {
  return probe.read(portTest(address, seconds, { timeoutMs: 10_000 }));
}

/** Extracts the host and port from an endpoint. Like etcdctl, it accepts a URL or a plain `host:port`. */
export function addressOf(endpoint: string): Address | undefined {
  const text = endpoint.includes('://') ? endpoint : `http://${endpoint}`;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (!url || !/^https?:$/.test(url.protocol)) return undefined;
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: url.port || (url.protocol === 'https:' ? '443' : '80'),
  };
}
