// Reads the files beside a schedule's script in which its further options are set.
import type { Probe } from '../../../core/host.ts';
import { readText } from '../../../host/read-file.ts';

const scriptOf = ({ cluster }: Probe): string => `/usr/local/sbin/etcd-snapshot-${cluster.name}`;

/** The schedule's own configuration of rclone. If it does not exist, root's is used. */
export const rcloneConfigOf = (host: Probe): string => `${scriptOf(host)}.rclone.conf`;

/** Returns the options of the host's schedule. A schedule of an earlier release has none. */
export async function readScheduleOptions(host: Probe): Promise<ReadonlyMap<string, string>> {
  const lines = (await readText(host, `${scriptOf(host)}.options`))?.split('\n').filter(Boolean) ?? [];
  return new Map(lines.map(line => [line.split('=', 1)[0] ?? '', line.slice(line.indexOf('=') + 1)]));
}
