// The off-site copies that `quorate snapshots` lists.
import type { Probe } from '../core/host.ts';
import { describeFailure, otherHost } from '../etcd/client/client.ts';
import { listCopies, type OffsiteCopy } from '../etcd/client/offsite/copies.ts';
import { rcloneConfigOf } from '../etcd/client/offsite/schedule-files.ts';
import type { ListedSchedule } from './schedule.ts';

/** Lists the copies on the remote of a schedule, through its host. A remote that cannot be listed is added to `unasked`. */
export async function scheduledCopies(
  probe: Probe,
  { host: name = probe.name, options: { remote } }: ListedSchedule,
  unasked: Map<string, string>,
): Promise<readonly OffsiteCopy[]> {
  if (!remote) return [];
  const host = otherHost(probe, name);
  try {
    const copies = await listCopies(host, remote, { configuration: rcloneConfigOf(host) });
    return copies.filter(({ cluster }) => cluster === probe.cluster.name);
  } catch (error) {
    unasked.set(remote, describeFailure(error));
    return [];
  }
}
