// The advice for a cluster whose control-plane nodes are all lost or reinstalled. `status` and a restore give the same.
import type { NextRun } from '../../core/commands/next-command.ts';

const REBUILD: NextRun = {
  playbook: 'rebuild-control-plane',
  inputs: { node: 'FRESH_NODE', snapshot: 'REMOTE:PATH', offsite_key: 'KEY_FILE' },
};

/** A snapshot alone is not enough, because a fresh node also needs the old authorities and the manifests. */
export function wayBack(format: (run: NextRun) => string): string {
  return `Bring the control plane back from an off-site copy: ${format(REBUILD)}. With only a snapshot and a saved /etc/kubernetes/pki, put the pki back, run kubeadm init, and then restore-cluster, as "Coming back from nothing" in docs/getting-data-back.md shows`;
}
