import { digest } from '../../core/digest.ts';
import { ADMIN } from '../admin.ts';
import { imageChanges } from './files.ts';

const packages = [
  'systemd',
  'systemd-sysv',
  'dbus',
  'openssh-server',
  'openssh-client',
  'rsync',
  'etcd-server',
  'etcd-client',
  'iproute2',
  'nftables',
  'iputils-ping',
  'procps',
  'curl',
  'environment-modules',
  'pdsh',
  'python3-minimal',
  'openssl',
  'sudo',
  'acl',
  'attr',
  // The stand-ins run on this machine's Node, which links to it.
  'libatomic1',
] as const;

/** The packages of the second image. Ansible's modules need a whole Python on the hosts, which comes with them. */
export const ANSIBLE_PACKAGES: readonly string[] = ['ansible-core', 'python3-apt'];

const MMDEBSTRAP = ['mmdebstrap', '--quiet', '--mode=root', '--format=directory'] as const;

/**
 * Returns the mmdebstrap command line. `sources` are this machine's apt source files, with whatever mirror they name,
 * and `aptOptions` are the options that apt needs to reach that mirror.
 */
export function mmdebstrapArgv(options: {
  suite: string;
  target: string;
  sources: readonly string[];
  aptOptions: readonly string[];
  morePackages?: readonly string[];
}): string[] {
  return [
    ...MMDEBSTRAP,
    '--variant=minbase',
    `--include=${[...packages, ...(options.morePackages ?? [])].join(',')}`,
    `--customize-hook=chroot "$1" useradd --create-home --shell=/bin/bash --uid=${ADMIN.id} ${ADMIN.name}`,
    '--aptopt=Acquire::Languages "none"',
    ...options.aptOptions.map(option => `--aptopt=${option}`),
    '--dpkgopt=path-exclude=/usr/share/man/*',
    '--dpkgopt=path-exclude=/usr/share/doc/*',
    '--dpkgopt=path-exclude=/usr/share/locale/*',
    options.suite,
    options.target,
    ...options.sources,
  ];
}

/** Returns the command that fetches and unpacks etcd's packages from another Debian suite, without installing them. */
export function extractArgv(options: {
  suite: string;
  target: string;
  sources: string;
  aptOptions: readonly string[];
}): string[] {
  return [
    ...MMDEBSTRAP,
    '--variant=extract',
    '--include=etcd-server,etcd-client',
    '--aptopt=Acquire::Languages "none"',
    ...options.aptOptions.map(option => `--aptopt=${option}`),
    options.suite,
    options.target,
    options.sources,
  ];
}

/**
 * Wraps a command in its own namespaces, so that its processes and mounts disappear when it is killed. It gets Debian's own
 * PATH, because mmdebstrap also looks up programs inside the new system.
 */
export function containedArgv(argv: readonly string[]): string[] {
  const namespaces = ['--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
  return ['env', 'PATH=/usr/sbin:/usr/bin:/sbin:/bin', 'unshare', ...namespaces, '--', ...argv];
}

/** Returns the hash that names the image. It covers all of the image's inputs except the package versions. */
export function recipeHash(suite: string, morePackages: readonly string[] = []): string {
  const recipe = {
    format: 1,
    mmdebstrap: mmdebstrapArgv({ suite, target: '', sources: [], aptOptions: [], morePackages }),
    changes: imageChanges('VERSION'),
  };
  return digest('sha256', JSON.stringify(recipe)).toString('hex').slice(0, 12);
}

/** Returns the paths of the apt source files that mention this Debian suite. */
export function sourcesOfSuite(files: readonly { path: string; text: string }[], suite: string): string[] {
  const word = new RegExp(`^(?!\\s*#).*\\b${suite}\\b`, 'm');
  return files.filter(file => word.test(file.text)).map(file => file.path);
}

/**
 * Extracts the settings from `apt-config dump` that may be needed to use a site's mirror: the proxy, the CAs, and whether
 * the machine accepts the old package lists of a frozen mirror.
 */
export function reachOptions(dump: string): string[] {
  return dump.split('\n').filter(line => /^Acquire::\S*(proxy|cainfo|capath|check-valid-until)\S* ".+";$/i.test(line));
}
