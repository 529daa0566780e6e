// On a control-plane node of kubeadm, quorate needs no inventory to work with the node's own member.
import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { CONTROL_PLANE_GROUP, ETCD_GROUP } from '../../core/cluster.ts';
import { ETCD_MANIFEST, KUBELET_CONF, STOPPED_ETCD_MANIFEST } from '../../host/scripts/static-pod.ts';
import type { ParsedInventory } from '../../language/inventory/parsed-inventory.ts';

export const isControlPlaneNode = (): boolean => [ETCD_MANIFEST, STOPPED_ETCD_MANIFEST].some(path => existsSync(path));

/** Returns an inventory of only this node, because it may not be able to log in to the others. */
export function thisControlPlaneNode(): ParsedInventory {
  const name = hostname().toLowerCase();
  const group = { hosts: new Set([name]), children: new Set<string>(), vars: new Map() };
  return {
    origin: ETCD_MANIFEST,
    hosts: new Map([[name, { reached: { connection: 'local' }, vars: new Map() }]]),
    groups: new Map([
      ['all', group],
      // A host of kubeadm's external etcd is not a node of Kubernetes.
      [existsSync(KUBELET_CONF) ? CONTROL_PLANE_GROUP : ETCD_GROUP, group],
    ]),
  };
}
