import { mkdir, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { makeOnce } from '../image/cache.ts';
import { debianSources, etcdDirectoryOf } from '../image/etcd.ts';
import type { Image } from '../image/image.ts';
import { type Machine, mustRun } from '../machine.ts';
import { LabProblem } from '../problem.ts';
import { type KubeadmInstallation, REGISTRY, type Stack, type StackName, stackOf } from './layout.ts';

const CONTROL_PLANE = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
const FROM_CONDA = ['kubeadm', 'kubelet', 'kubectl', ...CONTROL_PLANE];
const FROM_DEBIAN = ['usr/bin/containerd', 'usr/bin/containerd-shim-runc-v2', 'usr/bin/ctr', 'usr/sbin/runc'];

export const programsDirectory = (cacheDir: string, { version } = stackOf()): string =>
  join(cacheDir, `kubernetes-${version}`);

/** Returns the programs and the images for a lab with the etcd of `image`, and makes those that are missing. */
export async function ensureInstallation(
  machine: Machine,
  lab: string,
  image: Image,
  stack?: StackName,
): Promise<KubeadmInstallation> {
  const { version, pauseImage } = stackOf(stack);
  const { etcdVersion } = image;
  const etcdPrograms = etcdDirectoryOf(image);
  if (etcdVersion.startsWith('3.4.'))
    throw new LabProblem('usage', `kubeadm ${version} needs etcd 3.5 or later, not ${etcdVersion}`);
  const programs = await ensurePrograms(machine, stackOf(stack));
  const images = `${programs}-archives-${basename(etcdPrograms)}`;
  // Most of the images that Kubernetes has built for etcd have no etcdutl.
  const etcd = ['etcd', 'etcdctl'].map(name => join(etcdPrograms, 'bin', name));
  await makeOnce(machine, images, async directory => {
    machine.say('making the container images (once, about 5 s)');
    const pack = (tag: string, entrypoint: readonly string[], files: readonly string[]) =>
      mustRun(machine, ['sh', '-ec', PACK, 'pack', directory, REGISTRY, tag, JSON.stringify(entrypoint), ...files], {
        lab,
      });
    await pack(pauseImage, ['sleep', 'infinity'], ['/usr/bin/sleep']);
    await pack(`etcd:${etcdVersion}`, ['etcd'], etcd);
    for (const name of CONTROL_PLANE) await pack(`${name}:v${version}`, [name], [join(programs, name)]);
  });
  return { programs, images, stack };
}

/**
 * Returns the directory with the programs of Kubernetes and containerd. They are only unpacked, not installed on the
 * machine.
 */
export async function ensurePrograms(machine: Machine, stack: Stack = stackOf()): Promise<string> {
  const { version, runtimeSuite } = stack;
  const programs = programsDirectory(machine.cacheDir, stack);
  await makeOnce(machine, programs, async directory => {
    if (!(await hasMicromamba(machine))) throw new LabProblem('missing', NO_MICROMAMBA.what, NO_MICROMAMBA.remedy);
    machine.say(`fetching Kubernetes ${version} from conda-forge and containerd from Debian (once, about 30 s)`);
    const work = join(directory, 'work');
    const packages = ['server', 'client'].map(part => `kubernetes-${part}=${version}`);
    const channel = ['--override-channels', '--channel', 'conda-forge'];
    const create = ['micromamba', 'create', '--quiet', '--yes', '--prefix', work, ...channel, ...packages];
    await mustRun(machine, create, { cancellable: true });
    await unpackFromDebian(machine, work, 'runc');
    await unpackFromDebian(machine, work, 'containerd', runtimeSuite);
    const files = [...FROM_CONDA.map(name => `bin/${name}`), ...FROM_DEBIAN].map(path => join(work, path));
    await mustRun(machine, ['cp', '--dereference', ...files, directory]);
    await rm(work, { recursive: true });
  });
  return programs;
}

export const NO_MICROMAMBA = {
  what: 'micromamba is needed to fetch Kubernetes from conda-forge, and it is not on the PATH',
  remedy: 'install it as https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html describes',
} as const;

export async function hasMicromamba(machine: Machine): Promise<boolean> {
  return (await machine.run(['sh', '-c', 'command -v micromamba'])).exitCode === 0;
}

/** Unpacks a package into `directory`. It comes from the machine's own suite of Debian, unless `suite` names another. */
async function unpackFromDebian(machine: Machine, directory: string, name: string, suite?: string): Promise<void> {
  const options: string[] = [];
  if (suite !== undefined) {
    const apt = join(directory, suite);
    await mkdir(join(apt, 'lists/partial'), { recursive: true });
    await writeFile(join(apt, 'suite.sources'), await debianSources(suite, name, 'leave out --kubernetes'));
    const places = [
      'Etc::sourcelist=/dev/null',
      `Etc::sourceparts=${apt}`,
      `State::lists=${apt}/lists`,
      `Cache=${apt}`,
    ];
    options.push(...places.map(place => `--option=Dir::${place}`));
  }
  await mustRun(machine, ['sh', '-ec', UNPACK, 'unpack', directory, name, ...options], { cancellable: true });
}

/** Downloads and unpacks a package. It runs `apt-get update` if needed, because there may be no package lists yet. */
const UNPACK = `cd "$1"
name=$2
shift 2
apt-get --quiet "$@" download "$name" || { apt-get --quiet "$@" update && apt-get --quiet "$@" download "$name"; }
dpkg-deb --extract "$name"_*.deb .`;

/** Writes an image in Docker's archive format. Like the official images, it has no shell. */
const PACK = String.raw`directory=$1 registry=$2 tag=$3 entrypoint=$4
shift 4
mkdir -p "$directory/work/root/usr/local/bin" "$directory/work/root/tmp"
cd "$directory/work"
cp --dereference "$@" root/usr/local/bin/
# ldd calls some programs static although they need the loader, so the libraries of sleep are always included.
for library in $(ldd /usr/bin/sleep "$@" 2>/dev/null | grep -oE '[[:space:]]/lib[^ :]*' | sort -u); do
  cp --dereference --parents "$library" root
done
tar --directory root --create --file layer.tar .
printf '{"architecture":"%s","os":"linux","config":{"Env":["PATH=/usr/local/bin"],"Entrypoint":%s},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$(dpkg --print-architecture)" "$entrypoint" "$(sha256sum < layer.tar | cut -c 1-64)" > config.json
printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$registry/$tag" > manifest.json
tar --create --file "$directory/$(echo "$tag" | tr : -).tar" manifest.json config.json layer.tar
cd /
rm -r "$directory/work"`;
