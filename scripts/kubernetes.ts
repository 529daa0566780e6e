// The real programs of Kubernetes for the tests. Debian has neither kubeadm nor an API server, so they come from conda-forge.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ensurePrograms, hasMicromamba, NO_MICROMAMBA, programsDirectory } from '../src/lab/kubeadm/programs.ts';
import type { Machine } from '../src/lab/machine.ts';
import type { Missing } from '../src/lab/requirements.ts';

const DIRECTORY = programsDirectory('/var/cache/quorate');

export const kubernetesPrograms: readonly string[] = ['kube-apiserver', 'kubectl'].map(name => join(DIRECTORY, name));

export const hasKubernetes = (): boolean => existsSync(DIRECTORY);

/** Returns what is still missing. */
export async function installKubernetes(machine: Machine): Promise<readonly Missing[]> {
  if (!hasKubernetes() && !(await hasMicromamba(machine)))
    return [{ what: 'micromamba', remedy: NO_MICROMAMBA.remedy }];
  await ensurePrograms(machine);
  return [];
}
