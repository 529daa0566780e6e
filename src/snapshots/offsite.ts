// The off-site copies that `quorate snapshots` lists.
import type { Probe } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import { describeFailure, otherHost } from '../etcd/client/client.ts';
import { listCopies, type OffsiteCopy } from '../etcd/client/offsite/copies.ts';
import { rcloneConfigOf, readScheduleOptions } from '../etcd/client/offsite/schedule-files.ts';

/**
 * Lists the copies of the cluster's schedule, through the first of `hosts` that has one with a remote. A remote that
 * cannot be listed is added to `unasked`.
 */
export async function scheduledCopies(
  probe: Probe,
  hosts: readonly string[],
  unasked: Map<string, string>,
): Promise<readonly OffsiteCopy[]> {
  for (const host of hosts.map(name => otherHost(probe, name))) {
    const remote = (await orNothing(() => readScheduleOptions(host)))?.get('remote');
    if (!remote) continue;
    try {
      const copies = await listCopies(host, remote, { configuration: rcloneConfigOf(host) });
      return copies.filter(({ cluster }) => cluster === probe.cluster.name);
    } catch (error) {
      unasked.set(remote, describeFailure(error));
      break;
    }
  }
  return [];
}
