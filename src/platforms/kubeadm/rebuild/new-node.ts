// Derives the files and the configuration of kubeadm with which a fresh node takes the place of the old one.

import { posix } from 'node:path';
import { stringify } from 'yaml';
import { hostOfUrl } from '../../../core/survey/placement.ts';
import type { CopiedFile, CopiedFiles } from '../../../etcd/client/offsite/open.ts';
import { compareVersions } from '../../../etcd/model/version.ts';
import { ETCD_MANIFEST, MANIFESTS } from '../../../host/scripts/static-pod.ts';
import { rename } from '../../systemd/renaming.ts';
import { parsePod, pathOnHost, withFlags } from '../manifest.ts';
import { flagOf, IRREPLACEABLE_FILES, KUBELET_CONFIG, type OldNode, PKI } from './old-node.ts';

export interface NewNode {
  readonly name: string;
  readonly address: string;
}

const KUBECONFIG =
  /^\/etc\/kubernetes\/(admin|super-admin|kubelet|bootstrap-kubelet|controller-manager|scheduler)\.conf$/;
const OWN_CERTIFICATE =
  /^(apiserver(-etcd-client|-kubelet-client)?|front-proxy-client|etcd\/(server|peer|healthcheck-client))\.(crt|key)$/;
/** The markers and backups of quorate, and those of editors. */
const LEFTOVER = /^\/etc\/kubernetes\/quorate-|~$|\/\.[^/]*$/;

/** Returns the path under which the copy has a file whose directory was a link. */
export function realPathOf({ links, certificatesDir }: OldNode, path: string): string {
  const link = links.find(one => path.startsWith(`${one}/`));
  return link === undefined ? path : certificatesDir + path.slice(link.length);
}

/** True for the files that kubeadm makes anew for the node, and for those that no node needs. */
export function isNotTakenOver(old: OldNode, path: string): boolean {
  const isCertificate = OWN_CERTIFICATE.test(posix.relative(old.certificatesDir, realPathOf(old, path)));
  return isCertificate || path === KUBELET_CONFIG || KUBECONFIG.test(path) || LEFTOVER.test(path);
}

/** Returns the words of the commands in the old manifests, with the value of each as a path on the host. */
export function wordsInManifests(old: OldNode): readonly { readonly word: string; readonly path: string }[] {
  return [...old.files].flatMap(([path, { bytes }]) => {
    const pod = isManifest(path) ? parsePod({ path, text: bytes.toString() }) : undefined;
    const words = pod?.launch.words.map(({ value }) => value) ?? [];
    return words.map(word => ({
      word,
      path: realPathOf(old, pathOnHost(word.replace(/^--[\w-]+=/, ''), pod?.mounts ?? [])),
    }));
  });
}

export const isManifest = (path: string): boolean => posix.dirname(path) === MANIFESTS;

export const peerUrlOf = (old: OldNode, { address }: NewNode): string =>
  rename(old.etcd.peerUrls[0] ?? '', new Map([[old.address, address]]));

/**
 * Returns the files to install. The old manifests are used, because kubeadm's would lack what was added by hand, such as
 * the encryption at rest. A file outside /etc/kubernetes is installed only if a flag in a manifest names it,
 * or if it is an authority.
 */
export function filesFor(old: OldNode, node: NewNode): CopiedFiles {
  const named = [
    ...wordsInManifests(old).map(({ path }) => path),
    ...IRREPLACEABLE_FILES.map(name => `${old.certificatesDir}/${name}`),
  ];
  const isInstalled = (path: string): boolean =>
    (path.startsWith('/etc/kubernetes/') || named.includes(path)) &&
    realPathOf(old, path) === path &&
    !isNotTakenOver(old, path);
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

/** Returns the names in a certificate of the old member that kubeadm would not put there by itself. */
function addedNames({ etcd, address, etcdNames }: OldNode, side: 'server' | 'peer'): readonly string[] | undefined {
  const usual = [etcd.name, address, 'localhost', '127.0.0.1', '0:0:0:0:0:0:0:1'];
  const added = etcdNames[side].filter(name => !usual.includes(name));
  return added.length > 0 ? added : undefined;
}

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
    certificatesDir: old.certificatesDir === PKI ? undefined : old.certificatesDir,
    apiServer: { certSANs: old.names },
    networking: { serviceSubnet: flagOf(old.apiServer, 'service-cluster-ip-range') },
    etcd: {
      local: {
        dataDir: old.etcd.dataDir,
        imageRepository: etcdImage.repository,
        imageTag: etcdImage.tag,
        serverCertSANs: addedNames(old, 'server'),
        peerCertSANs: addedNames(old, 'peer'),
      },
    },
  };
  return [init, cluster, old.kubeletConfiguration].map(one => stringify(one, { version: '1.1' })).join('---\n');
}
