// The platform `kubeadm`: node001 has run `kubeadm init`, and the other members have joined it.

import type { EtcdCluster } from '../../core/cluster.ts';
import type { Inventory } from '../../core/inventory.ts';
import { isAtLeast } from '../commands/snapshots.ts';
import { findKubeadmCommand } from '../kubeadm/commands.ts';
import { joiningFlags } from '../kubeadm/join.ts';
import { KUBELET_UNIT, kubeletOn } from '../kubeadm/kubelet.ts';
import {
  apiServerManifest,
  CTR,
  DATA_DIRECTORY,
  type FlagValues,
  IMAGE_PROGRAMS,
  KUBEADM,
  KUBELET_CONF,
  peerUrlOn,
  prepareNode,
  writeManifests,
} from '../kubeadm/node-files.ts';
import { CONFIGURATION, firstConfiguration, KubernetesApi } from '../kubeadm/objects.ts';
import { manifestPath, POD_NAMES, processName, stoppedPath } from '../kubeadm/pods.ts';
import type { Machine } from '../machine.ts';
import { addMember, promoteMember } from '../membership.ts';
import type { MemoryCluster, MemoryPlatform } from '../model.ts';
import { inventoryFrom } from './installed.ts';
import { type ClusterOptions, HEAD_NODE, NODE_HOSTS } from './platform.ts';

const SYNC_MS = 1000;
const SEPARATE_CONTROL_PLANE = 'node005';

const INVENTORY = `[kube_control_plane]\n${NODE_HOSTS.map(one => `${one.name} ansible_host=${one.address}\n`).join('')}`;

/**
 * Restarts the pods. The API server is stopped first, so that the kubelet does not wait for it before starting etcd.
 */
function restartPods(machine: Machine): void {
  machine.stop(processName('kube-apiserver'));
  kubeletOn(machine).sync();
}

function startControlPlane(machine: Machine, flags: FlagValues): void {
  prepareNode(machine);
  for (const pod of POD_NAMES) machine.disk.remove(stoppedPath(pod));
  writeManifests(machine, flags);
  restartPods(machine);
}

function install(cluster: MemoryCluster, { voters, kubernetes = '1.34.3', externalEtcd }: ClusterOptions): void {
  const { nodes, etcd, clock } = cluster;
  for (const { disk, installedVersion } of nodes) {
    // Only from 3.6.5 on does Kubernetes use etcd's own image, which has etcdutl.
    const programs = ['etcd', 'etcdctl', ...(isAtLeast(installedVersion, '3.6.5') ? ['etcdutl'] : [])];
    disk.writeText(KUBEADM, kubernetes, 0o755);
    disk.writeText(`/usr/lib/systemd/system/${KUBELET_UNIT}`, '[Service]\nExecStart=/usr/bin/kubelet\n');
    disk.writeText(CTR, 'a program', 0o755);
    for (const name of programs) disk.writeText(`${IMAGE_PROGRAMS}/${name}`, 'a program', 0o755);
  }
  startControlPlane(cluster.machine('node001'), {});
  const api = new KubernetesApi(cluster);
  api.put(CONFIGURATION, firstConfiguration(kubernetes));
  for (const machine of nodes.slice(1, voters)) {
    // etcd adds a member only if the others have been connected for a while.
    for (const server of etcd.servers.values()) server.connectedAtMs = 0;
    const id = addMember(etcd, api.member, [peerUrlOn(machine)], true);
    startControlPlane(machine, joiningFlags(cluster, machine));
    promoteMember(etcd, api.member, id);
  }
  if (externalEtcd) separateControlPlane(cluster, nodes.slice(0, voters), cluster.machine(SEPARATE_CONTROL_PLANE));
  const syncAll = (): void => {
    for (const machine of nodes) kubeletOn(machine).sync();
    clock.after(SYNC_MS, syncAll);
  };
  syncAll();
}

/** Turns the members' nodes into hosts that run only etcd, and gives `controlPlane` an API server that uses them. */
function separateControlPlane(cluster: MemoryCluster, members: readonly Machine[], controlPlane: Machine): void {
  for (const machine of members) {
    writeManifests(machine, joiningFlags(cluster, machine));
    for (const path of [manifestPath('kube-apiserver'), KUBELET_CONF]) machine.disk.remove(path);
    restartPods(machine);
  }
  prepareNode(controlPlane);
  const servers = members.map(({ address }) => `https://${address}:2379`).join(',');
  controlPlane.disk.writeText(
    manifestPath('kube-apiserver'),
    apiServerManifest(controlPlane, { 'etcd-servers': servers }),
  );
}

/** The inventory as it is once the platform has been detected on the hosts. */
function externalInventory(): Inventory {
  const hosts = NODE_HOSTS.map(({ name, address }) => `${name} ansible_host=${address}\n`);
  const inventory = inventoryFrom(`[etcd]\n${hosts.slice(0, -1).join('')}[kube_control_plane]\n${hosts.at(-1)}`);
  const clusters = inventory.clusters?.map(
    ({ isPlatformAssumed: _, ...cluster }): EtcdCluster => ({ ...cluster, platform: 'kubeadm-external' }),
  );
  return { ...inventory, ...(clusters && { clusters }) };
}

async function moveManifestAway(_: MemoryCluster, machine: Machine): Promise<void> {
  if (!machine.isReachable || !machine.disk.find(manifestPath('etcd'))) return;
  machine.disk.move(manifestPath('etcd'), stoppedPath('etcd'));
  kubeletOn(machine).sync();
}

export function kubeadmPlatform(options: ClusterOptions): MemoryPlatform {
  return {
    name: 'kubeadm',
    hosts: [HEAD_NODE, ...NODE_HOSTS.map(host => ({ ...host, runsPods: true }))],
    sharedPrefix: '/cm/shared/',
    scheme: 'https',
    backupDirectory: '/var/backups/etcd',
    apiHost: options.externalEtcd ? SEPARATE_CONTROL_PLANE : 'node001',
    usualVersion: '3.5.24',
    etcdctl: `${IMAGE_PROGRAMS}/etcdctl`,
    findCommand: findKubeadmCommand,
    install: cluster => install(cluster, options),
    dataDirectory: () => DATA_DIRECTORY,
    inventory: options.externalEtcd ? externalInventory : () => inventoryFrom(INVENTORY),
    async startLearner(cluster, machine) {
      const quota = cluster.nodes.find(({ server }) => server)?.etcdFlags.get('quota-backend-bytes');
      startControlPlane(machine, { ...joiningFlags(cluster, machine), ...(quota && { 'quota-backend-bytes': quota }) });
    },
    retire: moveManifestAway,
    stop: moveManifestAway,
    async enlist(_, machine) {
      for (const pod of POD_NAMES)
        if (machine.disk.find(stoppedPath(pod))) machine.disk.move(stoppedPath(pod), manifestPath(pod));
      restartPods(machine);
    },
    async configure({ nodes }, flags) {
      for (const machine of nodes.filter(({ server }) => server)) {
        writeManifests(machine, { ...Object.fromEntries(machine.etcdFlags), ...flags });
        restartPods(machine);
      }
    },
  };
}
