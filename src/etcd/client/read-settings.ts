import type { Probe } from '../../core/host.ts';
import { type HostSettings, separateWalDir } from '../model/settings.ts';

/** Asks the platform whether a host has an etcd, what it runs with, and what it would be started with. */
export const readSettings = (probe: Probe, unit?: string): Promise<HostSettings> =>
  probe.platform.readSettings(probe, unit);

/**
 * Returns the member's separate WAL directory, from `declared` or else from its settings. Returns an empty string for
 * the default, `member/wal`.
 */
export async function readWalDir(probe: Probe, dataDir: string, declared: string, unit: string): Promise<string> {
  if (declared === '') return separateWalDir((await readSettings(probe, unit)).nextStart, dataDir);
  return declared === `${dataDir}/member/wal` ? '' : declared;
}
