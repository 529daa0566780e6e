// Keeps every boot from deleting the data of a node that lacks the etcd role. NOSYNC alone is not enough: BCM makes a FULL
// install of it after a change of hardware or a failed check of the disk, and asks first only for a data node.

import { Failure } from '../../core/failure.ts';
import type { ExposureRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import type { ProtectedHost } from '../../core/survey/cluster-memory.ts';
import { memoryOf, noteUnsavedHosts, readKnownCluster } from '../../etcd/client/survey/evidence.ts';
import { withoutUnsavedData } from '../../etcd/model/histories/unsaved.ts';
import { DEFAULT_DATA_DIRECTORY } from '../../host/shell-analysis/data-directory.ts';
import { CmshReading, Unreadable } from './client/cmsh.ts';
import { etcdOverlays } from './describe.ts';
import type { Provisioning } from './devices.ts';
import { headOf, provisionedDevice } from './provisioning.ts';
import { readProvisioning } from './session.ts';

export type BootSettings = Pick<Provisioning, 'installMode' | 'nextInstallMode' | 'dataNode'>;

export const PROTECTED: BootSettings = { installMode: 'NOSYNC', nextInstallMode: '', dataNode: true };

/** The risk of a change after which a boot may delete the old data on these nodes. */
export function exposureAtBoot(hosts: readonly string[]): ExposureRisk {
  return { kind: 'exposure', hosts, deletedBy: 'a boot' };
}

/** Returns undefined for a head node, and for a node that BCM does not have. */
export async function readBootSettings(probe: Probe, node: string): Promise<BootSettings | undefined> {
  const head = headOf(probe);
  return (await provisionedDevice(head, node)) && (await readProvisioning(new CmshReading(head), node));
}

/** True if no boot with these settings deletes the node's data without a person's confirmation. */
export const keepsData = ({ installMode, nextInstallMode, dataNode }: BootSettings): boolean =>
  installMode === PROTECTED.installMode && dataNode && nextInstallMode !== 'AUTO';

export async function keepsDataAtBoot(probe: Probe, node: string): Promise<boolean> {
  try {
    return keepsData((await readBootSettings(probe, node)) ?? PROTECTED);
  } catch (error) {
    throw error instanceof Unreadable ? new Failure('unknown-state', error.message) : error;
  }
}

/** Reads the data directories from the overlays, because a node that has lost its role no longer has etcd's settings. */
export async function locateData(host: Probe): Promise<readonly string[]> {
  const cmsh = new CmshReading(headOf(host));
  try {
    const [overlays, device] = await Promise.all([etcdOverlays(cmsh), readProvisioning(cmsh, host.name)]);
    // The installer answers ssh, but has a file system of its own.
    if (device?.status.startsWith('INSTALL')) throw new Failure('unknown-state', 'it runs the node installer');
    const directories = overlays.flatMap(({ role }) => (role.etcdCluster === host.cluster.name ? [role.dataDir] : []));
    return directories.length > 0 ? directories : [DEFAULT_DATA_DIRECTORY];
  } catch (error) {
    throw error instanceof Unreadable ? new Failure('unknown-state', error.message) : error;
  }
}

/** Returns the settings that a node had before a run protected it, or undefined if none has. */
export async function readEarlierSettings(probe: Probe, node: string): Promise<ProtectedHost | undefined> {
  const { protectedHosts } = await readKnownCluster(probe, probe.cluster.access);
  return protectedHosts?.find(({ name }) => name === node);
}

/** Returns the settings that end the protection. A mode that was changed in the meantime stays, and so does a member's mark. */
export function unprotected(now: BootSettings, earlier: Omit<ProtectedHost, 'name'>, isMember: boolean): BootSettings {
  return {
    installMode: now.installMode === PROTECTED.installMode ? earlier.installMode : now.installMode,
    nextInstallMode: now.nextInstallMode,
    dataNode: now.dataNode && (earlier.dataNode || isMember),
  };
}

/** Records the settings that the protection is about to replace. Those that it has set itself do not count. */
export async function rememberSettings(probe: Probe, name: string, now: BootSettings): Promise<void> {
  const { access } = probe.cluster;
  const { installMode, dataNode } = unprotected(now, (await readEarlierSettings(probe, name)) ?? now, false);
  await noteUnsavedHosts(probe, [name]);
  const { protectedHosts = [] } = await readKnownCluster(probe, access);
  const others = protectedHosts.filter(host => host.name !== name);
  await memoryOf(probe, access)?.update({ protectedHosts: [...others, { name, installMode, dataNode }] });
}

/** Records that the old data of these nodes are saved or given up, and that their earlier settings are back. */
export async function forgetProtection(probe: Probe, nodes: readonly string[]): Promise<void> {
  const { access } = probe.cluster;
  const record = await readKnownCluster(probe, access);
  const { protectedHosts = [], unsavedHosts = [] } = record;
  const others = protectedHosts.filter(({ name }) => !nodes.includes(name));
  const settled = unsavedHosts.filter(name => nodes.includes(name));
  if (others.length === protectedHosts.length && settled.length === 0) return;
  await memoryOf(probe, access)?.update({ ...withoutUnsavedData(record, settled), protectedHosts: others });
}
