// kubeadm installs neither etcd nor etcdctl on a node, so quorate uses the programs in the member's container image. If
// one cannot be had from there, it uses the one on the node's PATH. It installs nothing.
import { offer } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { MemberPlatform, Probe } from '../../core/host.ts';
import { onNode } from '../../core/manual-steps.ts';
import { type Store, storeIn } from '../../core/survey/cluster-cache.ts';
import { endsWithProcess } from '../../etcd/client/host-access.ts';
import { readCommand } from '../../host/read-command.ts';
import { FIND_IMAGE_PROGRAM } from '../../host/scripts/static-pod.ts';
import { type PodState, readSharedPod } from './read-pod.ts';

/** The directory that kubeadm mounts into the pod, unless its configuration names another. */
const CERTIFICATES = { inContainer: '/etc/kubernetes/pki/etcd', onHost: '/etc/kubernetes/pki/etcd' };

/** The paths at which programs were found in the unpacked images, by host, image and name. */
const foundPaths: Store<Map<string, string>> = () => new Map();

export const imagePrograms: NonNullable<MemberPlatform['imagePrograms']> = {
  find: findImageProgram,
  async whyUnavailable(host, name) {
    if ((await host.read(readCommand([name, 'version']))).code === 0) return undefined;
    const stopped = { ...(await readSharedPod(host)), running: undefined };
    if (await searchImage(host, name, stopped)) return undefined;
    if (await searchImage(host, 'etcd', stopped)) return `the image ${stopped.pod?.image} has no ${name}`;
    return `without containerd's ctr and overlayfs, quorate cannot get ${name} from the image of a stopped member`;
  },
  howToProvide: name =>
    `put ${name} into /usr/local/bin on each node. It is in the archive of etcd's release, at https://github.com/etcd-io/etcd/releases; take the version that the members run`,
};

/** Returns undefined if the host has no member. Throws Failure `task-failed` if its image cannot be read. */
export async function findEtcd(host: Probe): Promise<string | undefined> {
  const { pod, running } = await readSharedPod(host);
  const path = await findImageProgram(host, 'etcd');
  if (path !== undefined || (!pod && !running)) return path;
  throw new Failure('task-failed', `etcd of the image ${pod?.image ?? ''} cannot be found on ${host.name}`, {
    note: 'with another runtime than containerd, start the member first',
    choices: [offer('Check that containerd runs and has that image', onNode(host, 'ctr -n k8s.io images ls'))],
  });
}

export async function findEtcdctl(host: Probe, program: string | undefined): Promise<string> {
  return (program && (await findImageProgram(host, 'etcdctl'))) || 'etcdctl';
}

async function findImageProgram(host: Probe, name: string): Promise<string | undefined> {
  const state = await readSharedPod(host);
  if (!state.pod && !state.running) return undefined;
  // The version of etcd itself is checked before a start, and an image can be replaced under the same name.
  if (name === 'etcd') return await searchImage(host, name, state);

  // Each read of the cluster needs etcdctl. Searching the image of a stopped member means mounting it, if that works at all.
  const paths = storeIn(host.clusterCache, foundPaths);
  const key = JSON.stringify([host.name, state.pod?.image, name]);
  const known = state.running ? undefined : paths.get(key);
  // The kubelet may have deleted the unused image since.
  if (known !== undefined && (await host.read(readCommand(['test', '-x', known]))).code === 0) return known;
  const path = await searchImage(host, name, state);
  if (path !== undefined && !endsWithProcess(path)) paths.set(key, path);
  return path;
}

async function searchImage(host: Probe, name: string, { pod, running }: PodState): Promise<string | undefined> {
  // The mount of the certificates proves that the process is the member's etcd. The data directory cannot prove it,
  // because it may have been moved while etcd was running.
  const mount =
    pod?.mounts.find(({ onHost }) => running?.settings.peerCertificate.cert?.startsWith(onHost)) ?? CERTIFICATES;
  // containerd stores an image that is named with a tag and a digest under the digest alone.
  const image = (pod?.image ?? '').replace(/:[\w.-]{1,128}@/, '@');
  const words = [name, image, String(running?.pid ?? ''), mount.inContainer, mount.onHost];
  const { stdout } = await host.read(
    readCommand(['sh', '-c', FIND_IMAGE_PROGRAM, 'find', ...words], { timeoutMs: 30_000 }),
  );
  return stdout.trim() || undefined;
}
