// Reads what BCM's node installer would do to a node. At an ordinary boot, and on `imageupdate -w`, it deletes every
// file that is neither in the software image nor in an exclude list. Head nodes are not provisioned.

import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { BootObstacle } from '../../core/platform/provisioning.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { longCachedRead } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { CmshReading, ifReadable, Unreadable } from './client/cmsh.ts';
import type { Device, Provisioning } from './devices.ts';
import { type ExcludeList, isExcluded, parseExcludeList } from './exclude-list.ts';
import { cleanLines } from './output.ts';
import { categoryPath, devicePath, type ObjectPath, type Values } from './reading.ts';
import { command } from './script.ts';
import { readDevices, readObject, readProvisioning } from './session.ts';
import { readNames } from './values.ts';

/** The names that `stat -f` has for the imported file systems, which BCM excludes by itself. */
const IMPORTED = /^(nfs|lustre|fuse$|ceph|cifs|smb|panfs|fhgfs|beegfs|gpfs)/;

const LISTS = ['excludelistsyncinstall', 'excludelistupdate'];
const SCRIPT = 'excludelistmanipulatescript';

/** Returns the host that has cmsh: the active head node, or else this machine. */
export const headOf = (probe: Probe): Probe => otherHost(probe, probe.group('headnode')[0] ?? 'localhost');

export const isHeadNode = (probe: Probe, name: string): boolean =>
  ['headnode', 'passive_headnode'].some(group => probe.group(group).includes(name));

/** Returns the device of a host, or undefined if BCM does not provision it. */
export async function provisionedDevice(head: Probe, name: string): Promise<Device | undefined> {
  if (isHeadNode(head, name)) return undefined;
  const devices = await longCachedRead(head, 'layout', 'devices of cmsh', () => readDevices(new CmshReading(head)));
  return devices.find(device => device.name === name && device.kind === 'node');
}

/**
 * Explains why BCM may delete a file or the contents of a directory on a host. Returns undefined if it leaves them
 * alone. The entries that roles add to the lists do not count, because a node loses them with its role.
 */
export async function whyBcmMayDelete(host: Probe, path: string): Promise<string | undefined> {
  const head = headOf(host);
  try {
    const device = await provisionedDevice(head, host.name);
    if (!device) return undefined;
    const lists = await longCachedRead(head, 'installation', `exclude lists of ${host.name}`, () =>
      readSiteLists(head, device),
    );
    if (lists?.every(list => isExcluded(list, path)) || (await isImported(host, path))) return undefined;
    return lists ? 'no exclude list covers it' : 'a script changes the exclude lists';
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    return (await isImported(host, path)) ? undefined : 'the exclude lists cannot be read';
  }
}

/**
 * Reads the lists for a boot and for `imageupdate`. A list of the node overrules that of its category. Returns
 * undefined if a script changes them.
 */
export async function readSiteLists(head: Probe, device: Device): Promise<readonly ExcludeList[] | undefined> {
  const read = async (path: ObjectPath): Promise<Values> => {
    const values = await readObject(new CmshReading(head), path, [...LISTS, SCRIPT]);
    if (values === undefined) throw new Unreadable(`BCM has no ${path.name}`);
    return values;
  };
  const [own, inherited] = await Promise.all([read(devicePath(device.name)), read(categoryPath(device.category))]);
  const linesOf = (property: string): readonly string[] =>
    [own, inherited].map(values => values.get(property) ?? []).find(lines => lines.length > 0) ?? [];
  return linesOf(SCRIPT).length > 0 ? undefined : LISTS.map(list => parseExcludeList(linesOf(list)));
}

export const howToKeep = (directory: string): string =>
  `add the line "- ${directory}/*" to ${LISTS.join(' and ')} of the node's category`;

async function isImported(host: Probe, path: string): Promise<boolean> {
  const out = await orNothing(() => host.read(readCommand(['stat', '--file-system', '--format=%T', '--', path])));
  if (out?.code === 0) return IMPORTED.test(out.stdout.trim());
  return out !== undefined && path !== '/' && (await isImported(host, posix.dirname(path)));
}

/**
 * Reads the list that the next boot of a node uses, with the entries of its roles. Returns undefined if cmsh does not
 * show it, which it does only for a node that has a software image of its own.
 */
export async function readBootList(head: Probe, node: string): Promise<ExcludeList | undefined> {
  const stdout = await ifReadable(new CmshReading(head).ask([...devicePath(node).enter, 'excludelist get sync /']));
  const list = parseExcludeList(cleanLines(stdout ?? ''));
  return list.rules.length > 0 ? list : undefined;
}

/** The mode of a node's next boot, and the cmsh commands that make it an ordinary boot. */
export interface NextBoot {
  readonly mode: string;
  readonly isDataNode: boolean;
  readonly reset: string;
}

export type InstallModes = Pick<Provisioning, 'installMode' | 'nextInstallMode'>;

/** Names a node's install modes as a part of BCM's configuration, so that check mode can assume a change of them. */
export const installModesOf = (node: string): string => `install modes of ${node}`;

const isInstallModes = (value: object | undefined): value is InstallModes =>
  value !== undefined && 'nextInstallMode' in value;

/** Returns the modes that a change which check mode has skipped would give a node. */
export function assumedInstallModes({ assumed }: Probe, node: string): InstallModes | undefined {
  const changes = assumed.filter(risk => risk.kind === 'configuration');
  const modes = changes.findLast(({ overlay }) => overlay === installModesOf(node))?.becomes;
  return isInstallModes(modes) ? modes : undefined;
}

/** The mode for the next boot overrules that of the node, which overrules that of its category. */
export async function readNextBoot(head: Probe, { name, category }: Device): Promise<NextBoot> {
  const read = await readProvisioning(new CmshReading(head), name);
  if (read === undefined) throw new Unreadable(`BCM has no node ${name}`);
  const { installMode, nextInstallMode } = assumedInstallModes(head, name) ?? read;
  const mode = nextInstallMode || installMode || read.inheritedInstallMode || (await modeOfCategory(head, category));
  const reset = nextInstallMode === '' ? command(['set', 'nextinstallmode', 'AUTO']) : 'clear nextinstallmode';
  return { mode: mode.toUpperCase(), isDataNode: read.dataNode, reset };
}

async function modeOfCategory(head: Probe, category: string): Promise<string> {
  const values = await readObject(new CmshReading(head), categoryPath(category), ['installmode']);
  return values?.get('installmode')?.[0]?.trim() || 'AUTO';
}

/** Explains what a boot in this mode would do to a member. Returns undefined if the mode is harmless. */
export function harmOfMode({ mode, isDataNode }: NextBoot): string | undefined {
  if (['AUTO', 'NOSYNC', 'SKIP'].includes(mode)) return undefined;
  if (mode === 'MAIN') return 'would keep the node in the maintenance shell of the installer';
  if (mode !== 'FULL') return 'is unknown to quorate';
  return isDataNode ? 'would leave the node waiting for a confirmation to wipe its disk' : 'would wipe its disk';
}

export const CLEARED_DEVICES = 'blockdevicesclearedonnextboot';

/** Reads the block devices that the next boot of a node wipes, whatever its install mode and `datanode` say. */
export async function readClearedDevices(head: Probe, node: string): Promise<readonly string[]> {
  const values = await readObject(new CmshReading(head), devicePath(node), [CLEARED_DEVICES]);
  return readNames(values?.get(CLEARED_DEVICES) ?? []);
}

export const harmOfClearing = (devices: readonly string[]): string =>
  `${CLEARED_DEVICES}, which would wipe ${devices.join(', ')}`;

/** Finds what would keep a member from coming back with its data. Throws Failure if cmsh cannot be read. */
export async function findBootObstacles(host: Probe): Promise<readonly BootObstacle[]> {
  const head = headOf(host);
  try {
    const device = await provisionedDevice(head, host.name);
    if (!device) return [];
    const [boot, cleared] = await Promise.all([readNextBoot(head, device), readClearedDevices(head, device.name)]);
    const edit = (line: string): string => shellCommand(['cmsh', '-c', `device; use ${host.name}; ${line}; commit`]);
    if (cleared.length > 0)
      return [{ why: `it has ${harmOfClearing(cleared)}`, fix: `clear that: ${edit(`clear ${CLEARED_DEVICES}`)}` }];
    const harm = harmOfMode(boot);
    if (harm === undefined) return boot.mode === 'AUTO' ? await unprotectedData(head, host) : [];
    return [
      { why: `its install mode ${boot.mode} ${harm}`, fix: `change the mode of its next boot: ${edit(boot.reset)}` },
    ];
  } catch (error) {
    if (error instanceof Unreadable) throw new Failure('unknown-state', error.message);
    throw error;
  }
}

/** Reports the directories of a member that the next boot would certainly empty. */
async function unprotectedData(head: Probe, host: Probe): Promise<readonly BootObstacle[]> {
  const [list, { running }] = await Promise.all([readBootList(head, host.name), readSettings(host)]);
  if (!list || list.unknownLines.length > 0 || !running) return [];
  const files = [
    { directory: running.dataDir, file: 'member/snap/db' },
    { directory: running.walDir, file: '0.wal' },
  ];
  for (const { directory, file } of files) {
    if (isExcluded(list, posix.join(directory, file)) || (await isImported(host, directory))) continue;
    const why = `BCM would delete ${directory} at the boot: no exclude list covers it`;
    return [{ why, fix: howToKeep(directory) }];
  }
  return [];
}
