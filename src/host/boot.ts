import { AnswerLost, Failure, Unreachable } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import type { UnfinishedBoot } from '../core/platform/provisioning.ts';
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

const answers = async (host: Probe): Promise<boolean> => {
  await host.read(readCommand(['true']));
  return true;
};

/**
 * Decides whether a host is back from a boot, and returns undefined if it is. An answer over ssh is not enough on a
 * platform whose installer answers too.
 */
export async function whyNotBack(host: Probe, hasRestarted = answers): Promise<UnfinishedBoot | undefined> {
  const { provisioner } = host.platform;
  try {
    const unfinished = await provisioner?.whyNotUp(host);
    if (unfinished) return unfinished;
    if (!(await hasRestarted(host))) return { stage: 'unknown', why: 'it has not restarted' };
    // The first answer may still have been about the boot before.
    return await provisioner?.whyNotUp(host);
  } catch (error) {
    if (error instanceof Unreachable || error instanceof AnswerLost) return { stage: 'silent', why: error.message };
    throw error;
  }
}

/** Returns the state of the boot if the platform's installer runs on a host. Nothing that is read there is about its member. */
export async function findInstaller(host: Probe): Promise<UnfinishedBoot | undefined> {
  const unfinished = await orNothing(async () => await host.platform.provisioner?.whyNotUp(host));
  return unfinished?.stage === 'installer' ? unfinished : undefined;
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
