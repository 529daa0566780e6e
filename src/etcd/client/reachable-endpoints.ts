import type { Probe } from '../../core/host.ts';
import { PORT_OPEN, readCommand } from '../../host/read-command.ts';

/** Long enough for one lost packet: TCP repeats the first after a second. */
const PATIENCE_S = 1.5;
/** For endpoints that refused the last connection. If one is back, it answers within milliseconds. */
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
  // Another kind of socket: left to etcdctl.
  if (!address) return true;
  const { unresponsive } = probe.clusterCache;
  const door = `${url} from ${probe.name}`;
  const isSilent = unresponsive.has(door) || unresponsive.has(probe.hostAt(address.host) ?? '');
  const seconds = isSilent ? AGAIN_S : PATIENCE_S;
  const argv = ['timeout', String(seconds), 'bash', '-c', PORT_OPEN, 'port', address.host, address.port];
  const out = await probe.read(readCommand(argv, { timeoutMs: 10_000 }));
  if (out.code === 0) unresponsive.delete(door);
  else unresponsive.add(door);
  return out.code === 0;
}

/** etcdctl takes URLs, and `host:port` without a scheme. */
function addressOf(endpoint: string): { readonly host: string; readonly port: string } | undefined {
  const text = endpoint.includes('://') ? endpoint : `http://${endpoint}`;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (!url || !/^https?:$/.test(url.protocol)) return undefined;
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: url.port || (url.protocol === 'https:' ? '443' : '80'),
  };
}
