import { AS_ROOT } from '../../../core/inventory.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { invalidateReads } from '../../../host/read-cache.ts';
import { readCommand } from '../../../host/read-command.ts';
import { type ConnectionOptions, probeOf } from './host.ts';

/**
 * A login that cannot read etcd may still stop it, with `sudo` in a script. If sudo works without a prompt on one of the
 * hosts, the run's checks use it from now on, and this returns true.
 */
export async function adoptSudo(hosts: readonly string[], options: ConnectionOptions): Promise<boolean> {
  const { connections } = options;
  if (connections.defaultLogin) return false;
  const login = { become: AS_ROOT };
  const userOn = (host: string, as: ConnectionOptions): Promise<string | undefined> =>
    orNothing(async () => (await probeOf(host, as).read(readCommand(['whoami']))).stdout.trim());
  const gainsRoot = async (host: string): Promise<boolean> =>
    ((await userOn(host, options)) ?? 'root') !== 'root' && (await userOn(host, { ...options, login })) === 'root';
  if (!(await Promise.all(hosts.map(gainsRoot))).includes(true)) return false;
  connections.defaultLogin = login;
  connections.checksUseSudo = true;
  invalidateReads(connections.clusterCache);
  return true;
}
