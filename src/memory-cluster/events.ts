// Events on the hosts of the in-memory cluster. No event advances the clock, so several can happen at once.

import { certificateOfHost, DAY_MS } from './certificates.ts';
import { BEGIN_MS } from './clock.ts';
import type { MemoryCluster } from './cluster.ts';

/**
 * Stops etcd and deletes its data, also on a host that is off. BCM starts etcd again within seconds; other platforms at
 * the next boot.
 */
export function emptyDisk(cluster: MemoryCluster, node: string): void {
  const machine = cluster.machine(node);
  machine.stop();
  const { directory, wal } = machine.dataPaths;
  machine.disk.remove(`${directory}/member`);
  machine.disk.remove(wal);
}

/** Switches hosts off. On `local`, where hosts are folders, it only stops their etcd. */
export function takeAway(cluster: MemoryCluster, ...nodes: readonly string[]): void {
  for (const machine of nodes.map(node => cluster.machine(node))) {
    if (machine.folder === undefined) machine.powerOff();
    else machine.stop();
  }
}

/**
 * Undoes `takeAway`, a cut and a broken login. An enabled unit starts with the data that the host has, so a majority of the
 * members from before a restore serves as the old cluster again. Under BCM, the overlay decides whether etcd starts.
 */
export function bringBack(cluster: MemoryCluster, ...nodes: readonly string[]): void {
  for (const machine of nodes.map(node => cluster.machine(node))) {
    machine.login = 'root';
    machine.setCut(false);
    machine.powerOn();
    if (machine.folder !== undefined && machine.enabledUnits.has(machine.etcdUnit)) machine.start();
  }
}

/** Replaces the certificate that a member shows to clients by one that expires two weeks after the clock began. */
export function expireCertificateSoon(cluster: MemoryCluster, node: string): void {
  const machine = cluster.machine(node);
  const path = machine.etcdFlags.get('cert-file') ?? '';
  const { mode, owner } = machine.disk.get(path);
  machine.disk.writeText(path, certificateOfHost(machine, BEGIN_MS + 14 * DAY_MS), mode, owner);
}
