// The checks of a rebuild that concern only the copy, so that `test-restore` finds a fault on the first day.

import { filesFor } from '../../platforms/kubeadm/rebuild/new-node.ts';
import { readOldNode } from '../../platforms/kubeadm/rebuild/old-node.ts';
import { supports } from '../../platforms/registry.ts';
import type { OpenSnapshot } from '../etcd/snapshots/snapshot-source.ts';

/**
 * Reads the files of an off-site copy as a rebuild does, and throws its Failure. A copy without files is the user's
 * choice, so it only gets the warning that is returned.
 */
export function checkRebuild({ host, name, files }: OpenSnapshot): string {
  if (!files || !supports(host.cluster, 'rebuild-control-plane')) return '';
  if (files.size === 0)
    return `no control plane can be rebuilt from ${name}, because it has only the snapshot; later copies get the files with the input kubernetes_files=true of schedule-snapshots`;
  const old = readOldNode(name, files);
  filesFor(old, { name: old.etcd.name, address: old.address });
  return '';
}
