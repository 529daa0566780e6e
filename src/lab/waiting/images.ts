import { type Lab, mustRunIn } from '../hosts.ts';
import { IMPORTED } from '../kubeadm/host-files.ts';
import { isHeadNode } from '../names.ts';
import type { HostRecord } from '../record.ts';

/**
 * Waits until a node of kubeadm with a new disk has imported its images, which the start of containerd includes. A real
 * node would pull a missing image, but the lab has no registry.
 */
export async function waitForImages(lab: Lab, node: HostRecord): Promise<void> {
  if (!lab.record.kubeadm || isHeadNode(node)) return;
  await mustRunIn(lab, node, ['sh', '-c', `test -e ${IMPORTED} || systemctl start containerd`], { cancellable: true });
}
