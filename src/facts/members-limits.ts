// Where each node has its own settings, one that was set up by hand or long ago may lack the members' limits. A single
// member with too small a quota stops all writes.
import type { Probe } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import { reachableHosts } from '../etcd/client/ask-hosts.ts';
import { otherHost } from '../etcd/client/client.ts';
import { readSettings } from '../etcd/client/read-settings.ts';
import { lackingLimits } from '../etcd/model/must-agree.ts';
import type { EtcdSettings } from '../etcd/model/settings.ts';

/** Returns the limits and timeouts with which all `voters` run and in which `own` differs, as flags without dashes. */
export async function readLackingLimits(
  probe: Probe,
  own: EtcdSettings,
  voters: readonly string[],
): Promise<Record<string, string>> {
  const reads = reachableHosts(probe, voters).map(host => orNothing(() => readSettings(otherHost(probe, host))));
  const running = (await Promise.all(reads)).flatMap(settings => settings?.running ?? []);
  return lackingLimits(own, running);
}
