// A real API server and kubectl for the tests. Debian has no kube-apiserver, so they come from conda-forge.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Machine, must } from '../src/lab/machine.ts';
import type { Missing } from '../src/lab/requirements.ts';

const PREFIX = '/var/cache/quorate/kubernetes';
const PACKAGES = ['kubernetes-server=1.34', 'kubernetes-client=1.34'];

export const kubernetesPrograms: readonly string[] = ['kube-apiserver', 'kubectl'].map(name =>
  join(PREFIX, 'bin', name),
);

export const hasKubernetes = (): boolean => kubernetesPrograms.every(path => existsSync(path));

/** Returns what is still missing. */
export async function installKubernetes(machine: Machine): Promise<readonly Missing[]> {
  if (hasKubernetes()) return [];
  if ((await machine.run(['sh', '-c', 'command -v micromamba'])).exitCode !== 0)
    return [
      { what: 'kube-apiserver', remedy: 'put micromamba on the PATH, and this script installs it from conda-forge' },
    ];
  machine.say(`installing ${PACKAGES.join(' ')} from conda-forge`);
  const channel = ['--override-channels', '--channel', 'conda-forge'];
  await must(machine, ['micromamba', 'create', '--yes', '--prefix', PREFIX, ...channel, ...PACKAGES]);
  return [];
}
