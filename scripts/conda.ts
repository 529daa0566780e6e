// Programs for the tests that Debian does not have. Each comes from conda-forge, into an environment of its own.
import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { hasMicromamba, NO_MICROMAMBA } from '../src/lab/kubeadm/programs.ts';
import { type Machine, mustRun } from '../src/lab/machine.ts';
import type { Missing } from '../src/lab/requirements.ts';

/** The packages that the tests use, with their versions. A second version of a package has the prefix `old-`. */
const VERSIONS = {
  /** The newest Ansible, with ansible-core 2.20 and its collections. Expected values of playbooks come from it. */
  ansible: '13.4.0',
  /** The S3 server that receives off-site copies. */
  seaweedfs: '4.18',
  /** The validator that the manual recommends for the schemas. */
  'check-jsonschema': '0.35.0',
  /** The version of which the article warns. */
  'old-etcd': '3.4.3',
  // The article's version of etcd, and programs that are about as old as those of RHEL 8.
  etcd: '3.4.13',
  bash: '4.4.18',
  gawk: '5.0.1',
  coreutils: '8.31',
  curl: '7.61.1',
} as const;

export type CondaPackage = keyof typeof VERSIONS;

/** The libraries that some of a package's functions need, but that it does not bring. */
const EXTRAS: Partial<Record<CondaPackage, readonly string[]>> = { ansible: ['jmespath', 'netaddr', 'passlib'] };

export const condaPrefix = (name: CondaPackage): string => `/var/cache/quorate/conda/${name}-${VERSIONS[name]}`;

/**
 * The path of a program of the Ansible with which quorate is compared. The `ansible` on the tests' PATH is Debian's, so
 * that the bridge is tried with an old one.
 */
export const referenceAnsible = (program: string): string => `${condaPrefix('ansible')}/bin/${program}`;

/** An environment cannot be moved into place, so this file shows that it is complete. */
const markerOf = (name: CondaPackage): string => `${condaPrefix(name)}/complete`;

/** Installs the packages that this machine lacks, and returns what is still missing. */
export async function installFromConda(machine: Machine, names: readonly CondaPackage[]): Promise<readonly Missing[]> {
  const lacking = names.filter(name => !existsSync(markerOf(name)));
  if (lacking.length > 0 && !(await hasMicromamba(machine)))
    return lacking.map(name => ({ what: `${name}, from micromamba`, remedy: NO_MICROMAMBA.remedy }));
  for (const name of lacking) {
    machine.say(`fetching ${name} ${VERSIONS[name]} from conda-forge (once)`);
    await rm(condaPrefix(name), { recursive: true, force: true });
    const source = [
      '--override-channels',
      '--channel',
      'conda-forge',
      `${name.replace(/^old-/, '')}=${VERSIONS[name]}`,
      ...(EXTRAS[name] ?? []),
    ];
    await mustRun(machine, ['micromamba', 'create', '--quiet', '--yes', '--prefix', condaPrefix(name), ...source]);
    await writeFile(markerOf(name), '');
  }
  return [];
}
