import type { Probe } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { doesStorageHang } from '../../host/storage.ts';

/** Returns the directory to which a member's host writes its snapshots, if that does not answer there. */
export async function findHangingStorage(host: Probe): Promise<{ path: string; node: string } | undefined> {
  const path = host.cluster.directories?.backup_dir ?? host.platform.backupDirectory;
  return (await doesStorageHang(host, path, LIMITS.storage.ms)) ? { path, node: host.name } : undefined;
}
