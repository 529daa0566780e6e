import type { Probe } from '../../core/host.ts';
import { type HostSettings, separateWalDir } from '../model/settings.ts';

/**
 * Reads from the platform whether etcd is set up on a host, its running settings, and the settings for its next start.
 */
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

/** True if etcd has the settings of its next start. The options `--initial-cluster*` count only for a member without data. */
export async function runsAsConfigured(probe: Probe, unit: string): Promise<boolean> {
  const { running, afterReload } = await readSettings(probe, unit);
  if (!running || !afterReload) return false;
  return [...running.values.keys(), ...afterReload.values.keys()].every(
    name =>
      name.startsWith('initial-cluster') || running.values.get(name)?.value === afterReload.values.get(name)?.value,
  );
}
