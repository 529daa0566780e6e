// The files on a host of a systemd lab before any etcd member is installed.

import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { CURRENT_ETCD } from '../image/files.ts';
import { type Machine, mustRun } from '../machine.ts';
import { type HostName, isHeadNode } from '../names.ts';
import { type HostFile, inventoryFiles } from '../site/host-file.ts';
import { OWN_UNIT, type SystemdInstallation } from './installation.ts';

/** Returns links to etcd's programs and, for the head node, an inventory. */
export function systemdHostFiles(host: HostName, hosts: readonly HostName[]): HostFile[] {
  const programs = ['etcd', 'etcdctl', 'etcdutl'].map(name => ({
    path: `/usr/bin/${name}`,
    linkTo: `${CURRENT_ETCD}/bin/${name}`,
  }));
  return isHeadNode(host) ? [...programs, ...inventoryFiles('etcd', hosts)] : programs;
}

/**
 * Unmasks etcd.service on the disk of a switched-off host. Also hides Debian's packaged unit, unless the installation
 * uses it.
 */
export async function hideImageUnits(
  machine: Machine,
  { settings }: Pick<SystemdInstallation, 'settings'>,
  upper: string,
): Promise<void> {
  const packaged = ['/usr/lib/systemd/system/etcd.service', '/etc/init.d/etcd'];
  for (const unit of settings === 'file' ? [OWN_UNIT] : [OWN_UNIT, ...packaged])
    await hideFromImage(machine, join(upper, unit));
}

/** Hides a path of the image by creating a whiteout (the device 0:0) in the overlay's upper directory. */
export async function hideFromImage(machine: Machine, path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await mustRun(machine, ['mknod', path, 'c', '0', '0']);
}
