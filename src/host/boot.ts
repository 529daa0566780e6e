import type { Probe } from '../core/host.ts';
import { readCommand } from './read-command.ts';

/**
 * Returns a string that changes with every boot. It combines the kernel's boot ID with the start time of process 1,
 * which covers containers.
 */
export async function bootOf(probe: Probe): Promise<string> {
  const { stdout } = await probe.read(readCommand(['cat', '/proc/sys/kernel/random/boot_id', '/proc/1/stat']));
  const [id = '', stat = ''] = stdout.split('\n');
  return `${id} ${stat.slice(stat.lastIndexOf(')')).split(' ')[20]}`;
}

/** True only if systemd reports that it does not start the unit at boot. */
export async function isDisabled(probe: Probe, unit: string): Promise<boolean> {
  const { stdout } = await probe.read(readCommand(['systemctl', 'show', '--property=UnitFileState', '--', unit]));
  return stdout.trim() === 'UnitFileState=disabled';
}
