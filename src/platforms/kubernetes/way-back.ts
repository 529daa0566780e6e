// The advice for a cluster whose control-plane nodes are all lost or reinstalled. `status` and a restore give the same.
import type { Advice } from '../../core/commands/advice.ts';
import { offer } from '../../core/commands/choice.ts';
import type { NextRun } from '../../core/commands/next-command.ts';

const REBUILD: NextRun = {
  playbook: 'rebuild-control-plane',
  inputs: { node: 'FRESH_NODE', snapshot: 'REMOTE:PATH', offsite_key: 'KEY_FILE' },
};

/** A snapshot alone is not enough, because a fresh node also needs the old authorities and the manifests. */
export const WAY_BACK: Advice = {
  note: 'If you have no off-site copy, but a snapshot and a saved /etc/kubernetes/pki, put the pki back, run kubeadm init, and then restore-cluster, as "Coming back from nothing" in docs/getting-data-back.md shows',
  choices: [offer('To bring the control plane back from an off-site copy', REBUILD)],
};
