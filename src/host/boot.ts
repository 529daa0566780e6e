import type { Probe } from '../core/host.ts';
import { readCommand } from './read-command.ts';

/** Differs after each boot: the kernel's ID, and for a container the start of its first process. */
export async function bootOf(probe: Probe): Promise<string> {
  const { stdout } = await probe.read(readCommand(['cat', '/proc/sys/kernel/random/boot_id', '/proc/1/stat']));
  const [id = '', stat = ''] = stdout.split('\n');
  return `${id} ${stat.slice(stat.lastIndexOf(')')).split(' ')[20]}`;
}
