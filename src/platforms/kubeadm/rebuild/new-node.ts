// Derives the files and the configuration of kubeadm with which a fresh node takes the place of the old one.
import { posix } from 'node:path';
import { stringify } from 'yaml';
import type { CopiedFile, CopiedFiles } from '../../../etcd/client/offsite/open.ts';
import { compareVersions } from '../../../etcd/model/version.ts';
import { ETCD_MANIFEST, MANIFESTS } from '../../../host/scripts/static-pod.ts';
import { pathOnHost } from '../../kubernetes/api-server-files.ts';
import { hostOfUrl, rename } from '../../systemd/renaming.ts';
import { parsePod, withFlags } from '../manifest.ts';
import { flagOf, KUBELET_CONFIG, type OldNode } from './old-node.ts';

export interface NewNode {
  readonly name: string;
  readonly address: string;
}

/** The files that kubeadm makes anew for the node, and quorate's own backups and markers. */
const MADE_ANEW = [
  /^\/etc\/kubernetes\/(admin|super-admin|kubelet|bootstrap-kubelet|controller-manager|scheduler)\.conf$/,
  /^\/etc\/kubernetes\/pki\/(apiserver(-etcd-client|-kubelet-client)?|front-proxy-client|etcd\/(server|peer|healthcheck-client))\.(crt|key)$/,
  /^\/etc\/kubernetes\/quorate-|~$|\/\.[^/]*$/,
];

export const isManifest = (path: string): boolean => posix.dirname(path) === MANIFESTS;

export const peerUrlOf = (old: OldNode, { address }: NewNode): string =>
  rename(old.etcd.peerUrls[0] ?? '', new Map([[old.address, address]]));

/**
 * Returns the files to install. The old manifests are used, because kubeadm's would lack what was added by hand, such as
 * the encryption at rest. A file outside /etc/kubernetes is installed only if a flag in a manifest names it.
 */
export function filesFor(old: OldNode, node: NewNode): CopiedFiles {
  const named = [...old.files].flatMap(([path, { bytes }]) => {
    const pod = isManifest(path) ? parsePod({ path, text: bytes.toString() }) : undefined;
    return pod?.launch.words.map(({ value }) => pathOnHost(pod, value.replace(/^--[\w-]+=/, ''))) ?? [];
  });
  const isInstalled = (path: string): boolean =>
    (path.startsWith('/etc/kubernetes/') || named.includes(path)) &&
    path !== KUBELET_CONFIG &&
    !MADE_ANEW.some(pattern => pattern.test(path));
  const adapted = (path: string, { bytes, mode }: CopiedFile): CopiedFile => ({
    bytes: isManifest(path) ? Buffer.from(manifestFor(path, bytes.toString(), old, node)) : bytes,
    mode: (mode & 0o644) | 0o600,
  });
  return new Map([...old.files].flatMap(([path, file]) => (isInstalled(path) ? [[path, adapted(path, file)]] : [])));
}

function manifestFor(path: string, original: string, old: OldNode, node: NewNode): string {
  const oldAddresses = [old.address, flagOf(old.apiServer, 'advertise-address') ?? old.address];
  const text = rename(original, new Map(oldAddresses.map(address => [address, node.address])));
  if (path !== ETCD_MANIFEST) return text;
  // Without data, the member must not bootstrap an empty cluster.
  const initial = { 'initial-cluster': `${node.name}=${peerUrlOf(old, node)}`, 'initial-cluster-state': 'existing' };
  return withFlags({ path, text }, { name: node.name, ...initial });
}

function partsOf(image: string): { readonly repository: string; readonly tag: string } {
  const [name = '', tag = ''] = posix.basename(image.replace(/@.*/s, '')).split(':');
  return { repository: image.slice(0, image.lastIndexOf(`/${name}`)), tag };
}

export const versionOf = ({ apiServer }: OldNode): string => partsOf(apiServer.image).tag;

/** True if clients knew the API server by the old node's own address, because there was no `controlPlaneEndpoint`. */
export const hadNoEndpoint = (old: OldNode): boolean =>
  hostOfUrl(old.server.href) === (flagOf(old.apiServer, 'advertise-address') ?? old.address);

/**
 * Builds the configuration for the phases of `kubeadm init` that issue certificates and set up the kubelet. It is never
 * uploaded: the snapshot has the cluster's own.
 */
export function configurationFor(old: OldNode, { name, address }: NewNode): string {
  const version = versionOf(old);
  const apiVersion = `kubeadm.k8s.io/${compareVersions(version.replace(/^v/, ''), '1.31.0') >= 0 ? 'v1beta4' : 'v1beta3'}`;
  const etcdImage = partsOf(old.etcdImage);
  const init = {
    apiVersion,
    kind: 'InitConfiguration',
    localAPIEndpoint: { advertiseAddress: address, bindPort: Number(flagOf(old.apiServer, 'secure-port') ?? 6443) },
    nodeRegistration: { name },
    skipPhases: ['addon'],
  };
  const cluster = {
    apiVersion,
    kind: 'ClusterConfiguration',
    clusterName: old.clusterName,
    kubernetesVersion: version,
    imageRepository: partsOf(old.apiServer.image).repository,
    controlPlaneEndpoint: hadNoEndpoint(old) ? undefined : `${old.server.hostname}:${old.server.port || 443}`,
    apiServer: { certSANs: old.names },
    networking: { serviceSubnet: flagOf(old.apiServer, 'service-cluster-ip-range') },
    etcd: { local: { dataDir: old.etcd.dataDir, imageRepository: etcdImage.repository, imageTag: etcdImage.tag } },
  };
  return [init, cluster, old.kubeletConfiguration].map(one => stringify(one, { version: '1.1' })).join('---\n');
}
