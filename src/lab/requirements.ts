import { access, constants, readFile } from 'node:fs/promises';
import type { Machine, thisProcess } from './machine.ts';
import { LabProblem } from './problem.ts';

/** Something the practice cluster needs and this machine lacks. */
export interface Missing {
  readonly what: string;
  /** Instructions for meeting the requirement. */
  readonly remedy: string;
  /** The Debian package that provides it, if there is one. */
  readonly debianPackage?: string;
}

interface Tool {
  readonly command: string;
  readonly debianPackage: string;
}

/** The commands that the lab needs, with the Debian package that provides each. */
export const tools: readonly Tool[] = [
  { command: 'mmdebstrap', debianPackage: 'mmdebstrap' },
  { command: 'systemd-nspawn', debianPackage: 'systemd-container' },
  { command: 'ip', debianPackage: 'iproute2' },
  { command: 'nsenter', debianPackage: 'util-linux' },
  { command: 'flock', debianPackage: 'util-linux' },
  { command: 'ssh-keygen', debianPackage: 'openssh-client' },
];

/** Facts about a machine. They are gathered separately, so that `judge` can be tested. */
export interface Findings {
  readonly platform: string;
  readonly root: boolean;
  /**
   * True if the process may mount file systems and create network devices. Root in a container may lack these rights.
   */
  readonly privileged: boolean;
  readonly debian: boolean;
  readonly overlayfs: boolean;
  /** The hosts get only the file of this Node, and none of its libraries. */
  readonly hasSharedNode: boolean;
  readonly missingTools: readonly Tool[];
}

export function missingRequirements(found: Findings): Missing[] {
  if (found.platform !== 'linux') {
    return [{ what: `Linux (this is ${found.platform})`, remedy: 'use a Debian 12 machine, virtual or not' }];
  }
  const missing: Missing[] = [];
  if (!found.root) missing.push({ what: 'root', remedy: 'run it as root: network namespaces and mounts need it' });
  else if (!found.privileged) {
    missing.push({
      what: 'the capabilities CAP_SYS_ADMIN and CAP_NET_ADMIN',
      remedy: 'use a virtual machine, or start the container with --privileged',
    });
  }
  if (!found.overlayfs) missing.push({ what: 'overlayfs in the kernel', remedy: 'modprobe overlay' });
  if (!found.debian) {
    missing.push({
      what: 'Debian, or a system made from it',
      remedy: 'the hosts are made from the machine’s own apt sources',
    });
  }
  if (found.hasSharedNode) {
    missing.push({
      what: 'a Node without shared libraries of its own',
      remedy: "use the Node of nodejs.org, or quorate's .run file",
    });
  }
  for (const { command, debianPackage } of found.missingTools) {
    missing.push({ what: command, remedy: `apt-get install ${debianPackage}`, debianPackage });
  }
  return missing;
}

/** Returns the practice cluster's requirements that this machine does not meet. */
export async function labRequirements(at: typeof thisProcess & { readonly path: string }): Promise<Missing[]> {
  const present = await Promise.all(tools.map(tool => onPath(tool.command, at.path)));
  const filesystems = await readFile('/proc/filesystems', 'utf8').catch(() => '');
  return missingRequirements({
    platform: at.platform,
    root: at.uid === 0,
    privileged: await isPrivileged(),
    debian: await exists('/etc/debian_version'),
    // The overlay kernel module is not listed until a mount loads it, so assume that it is available if /lib/modules
    // exists.
    overlayfs:
      filesystems.includes('\toverlay\n') || (await exists('/sys/module/overlay')) || (await exists('/lib/modules')),
    hasSharedNode: at.hasSharedNode,
    missingTools: tools.filter((_, index) => !present[index]),
  });
}

/** Installs the requirements that Debian packages provide, and returns those still missing. */
export async function installMissing(machine: Machine, missing: readonly Missing[]): Promise<Missing[]> {
  const packages = [...new Set(missing.flatMap(one => one.debianPackage ?? []))];
  if (packages.length === 0) return [...missing];
  machine.say(`installing ${packages.join(' ')}`);
  const install = ['env', 'DEBIAN_FRONTEND=noninteractive', 'apt-get', 'install', '--yes', '--no-install-recommends'];
  const first = await machine.run([...install, ...packages]);
  if (first.exitCode !== 0) {
    await machine.run(['apt-get', 'update']);
    const second = await machine.run([...install, ...packages]);
    if (second.exitCode !== 0) {
      throw new LabProblem('missing', `apt-get could not install ${packages.join(' ')}: ${second.stderr.trim()}`);
    }
  }
  return missing.filter(one => one.debianPackage === undefined);
}

/** The message for a machine on which the practice cluster cannot run. */
export function requirementsProblem(missing: readonly Missing[]): LabProblem {
  const lines = missing.map(one => `  ${one.what}: ${one.remedy}`);
  const hint = missing.every(one => one.debianPackage !== undefined)
    ? 'let it install them: quorate lab up --install'
    : undefined;
  return new LabProblem(
    'missing',
    [
      'the practice cluster needs what this machine does not have:',
      ...lines,
      'without it, everything but `quorate lab` works: lint, doc and run against hosts of your own.',
    ].join('\n'),
    hint,
  );
}

/** CAP_NET_ADMIN and CAP_SYS_ADMIN, as capabilities(7) numbers them. */
const CAPABILITIES = (1n << 12n) | (1n << 21n);

async function isPrivileged(): Promise<boolean> {
  const status = await readFile('/proc/self/status', 'utf8').catch(() => '');
  const effective = /^CapEff:\s*([0-9a-f]+)$/m.exec(status)?.[1];
  return effective === undefined || (BigInt(`0x${effective}`) & CAPABILITIES) === CAPABILITIES;
}

async function onPath(command: string, path: string): Promise<boolean> {
  for (const directory of path.split(':')) {
    if (directory !== '' && (await exists(`${directory}/${command}`, constants.X_OK))) return true;
  }
  return false;
}

function exists(path: string, mode: number = constants.F_OK): Promise<boolean> {
  return access(path, mode).then(
    () => true,
    () => false,
  );
}
