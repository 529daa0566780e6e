import { Failure } from '../core/failure.ts';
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

/**
 * Says whether systemd starts a unit with this `UnitFileState` at boot. It is undefined for the states that leave it to
 * other units, such as `static`. `enabled-runtime` does not outlast the boot.
 */
export function startsAtBoot(state: string | undefined): boolean | undefined {
  if (state === 'enabled') return true;
  return state === 'disabled' || state === 'enabled-runtime' ? false : undefined;
}

async function readFileState(probe: Probe, unit: string): Promise<string | undefined> {
  const { stdout } = await probe.read(readCommand(['systemctl', 'show', '--property=UnitFileState', '--', unit]));
  return /^UnitFileState=(.*)/m.exec(stdout)?.[1];
}

export async function readStartsAtBoot(probe: Probe, unit: string): Promise<boolean | undefined> {
  return startsAtBoot(await readFileState(probe, unit));
}

/** True if systemd reports that it does not start the unit at boot. Throws Failure `unknown-state` if it reports nothing. */
export async function isDisabled(probe: Probe, unit: string): Promise<boolean> {
  const state = await readFileState(probe, unit);
  if (state === undefined) throw new Failure('unknown-state', `systemctl does not report whether ${unit} is enabled`);
  return startsAtBoot(state) === false;
}
