// The real programs of Kubernetes for the tests. Debian has neither kubeadm nor an API server, so they come from conda-forge.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type StackName, stackOf } from '../src/lab/kubeadm/layout.ts';
import { ensurePrograms, hasMicromamba, NO_MICROMAMBA, programsDirectory } from '../src/lab/kubeadm/programs.ts';
import type { Machine } from '../src/lab/machine.ts';
import type { Missing } from '../src/lab/requirements.ts';

const CACHE = '/var/cache/quorate';
const DIRECTORY = programsDirectory(CACHE);

export const kubernetesPrograms: readonly string[] = ['kube-apiserver', 'kubectl'].map(name => join(DIRECTORY, name));

export const hasKubernetes = (): boolean => existsSync(DIRECTORY);

/** Returns what is still missing. */
export async function installKubernetes(machine: Machine, stacks: readonly StackName[]): Promise<readonly Missing[]> {
  const isComplete = stacks.every(name => existsSync(programsDirectory(CACHE, stackOf(name))));
  if (!isComplete && !(await hasMicromamba(machine))) return [{ what: 'micromamba', remedy: NO_MICROMAMBA.remedy }];
  for (const name of stacks) await ensurePrograms(machine, stackOf(name));
  return [];
}
