// The files that kubeadm writes on a control-plane node.
import {
  AUTHORITY,
  AUTHORITY_KEY,
  DAY_MS,
  issueCertificate,
  MEMBER_KEY,
  newPrivateKey,
  OTHER_AUTHORITY,
} from '../certificates.ts';
import type { Machine } from '../machine.ts';
import { KUBELET_UNIT } from './kubelet.ts';
import { KUBERNETES, manifestPath } from './pods.ts';

export const PKI = `${KUBERNETES}/pki`;
export const DATA_DIRECTORY = '/var/lib/etcd';
export const KUBELET_CONF = `${KUBERNETES}/kubelet.conf`;
/** The folder of the unpacked image that has etcd's programs. */
export const IMAGE_PROGRAMS = '/var/lib/containerd/snapshots/1/fs/usr/local/bin';

export const CTR = '/usr/bin/ctr';

/** In the model, this file contains only the version of the program. */
export const KUBEADM = '/usr/bin/kubeadm';

export type FlagValues = Readonly<Record<string, string>>;

/** Certificate paths without their extensions, keyed by the names that `kubeadm certs renew` accepts. */
export const CERTIFICATES: Readonly<Record<string, string>> = {
  'etcd-server': `${PKI}/etcd/server`,
  'etcd-peer': `${PKI}/etcd/peer`,
  'etcd-healthcheck-client': `${PKI}/etcd/healthcheck-client`,
  'apiserver-etcd-client': `${PKI}/apiserver-etcd-client`,
};

/** The files with the certificates of Kubernetes itself, by the same names. */
export const KUBERNETES_CERTIFICATES: Readonly<Record<string, string>> = {
  apiserver: `${PKI}/apiserver.crt`,
  'admin.conf': `${KUBERNETES}/admin.conf`,
};

const KUBERNETES_KEY = newPrivateKey();

export function writeKubernetesCertificate({ disk, name, uptimeMs }: Machine, path: string, daysLeft = 365): void {
  const toMs = uptimeMs + daysLeft * DAY_MS;
  const request = { commonName: 'kubernetes', names: [name], fromMs: toMs - 366 * DAY_MS, toMs };
  disk.writeText(path, issueCertificate(request, KUBERNETES_KEY), 0o600);
}

export const peerUrlOn = ({ address }: Machine): string => `https://${address}:2380`;

/** Issues a certificate for a year, with the node's own copy of the authority's key. */
export function writeCertificate({ disk, name, address, uptimeMs: nowMs }: Machine, path: string): void {
  const names = ['localhost', name, address, '127.0.0.1'];
  const request = { commonName: name, names, fromMs: nowMs - DAY_MS, toMs: nowMs + 365 * DAY_MS };
  disk.writeText(`${path}.crt`, issueCertificate(request, disk.text(`${PKI}/etcd/ca.key`)));
  disk.writeText(`${path}.key`, MEMBER_KEY, 0o600);
}

/**
 * Writes all of kubeadm's files except the manifests, and starts the kubelet. The CA is copied from the node `source`.
 */
export function prepareNode(machine: Machine, source = machine): void {
  const { disk } = machine;
  disk.writeText(`${PKI}/ca.crt`, OTHER_AUTHORITY);
  disk.writeText(`${PKI}/etcd/ca.crt`, source.disk.text(`${PKI}/etcd/ca.crt`) ?? AUTHORITY);
  disk.writeText(`${PKI}/etcd/ca.key`, source.disk.text(`${PKI}/etcd/ca.key`) ?? AUTHORITY_KEY, 0o600);
  for (const path of Object.values(CERTIFICATES)) writeCertificate(machine, path);
  disk.writeText(`${PKI}/ca.key`, KUBERNETES_KEY, 0o600);
  for (const path of Object.values(KUBERNETES_CERTIFICATES)) writeKubernetesCertificate(machine, path);
  disk.writeText(KUBELET_CONF, 'kind: Config\n', 0o600);
  disk.makeDirectory(DATA_DIRECTORY, 0o700);
  machine.enabledUnits.add(KUBELET_UNIT);
  machine.start(KUBELET_UNIT);
}

const flagLines = (flags: FlagValues): string =>
  Object.entries(flags)
    .map(([name, value]) => `    - --${name}=${value}`)
    .join('\n');

/** Writes the manifests of etcd and of the API server. The flags are added to their own. */
export function writeManifests(machine: Machine, flags: FlagValues, ofApiServer: FlagValues = {}): void {
  machine.disk.writeText(manifestPath('etcd'), etcdManifest(machine, flags), 0o600);
  machine.disk.writeText(manifestPath('kube-apiserver'), apiServerManifest(machine, ofApiServer), 0o600);
}

export function etcdManifest(machine: Machine, more: FlagValues): string {
  const clientUrl = `https://${machine.address}:2379`;
  const flags = {
    'advertise-client-urls': clientUrl,
    'cert-file': `${PKI}/etcd/server.crt`,
    'client-cert-auth': 'true',
    'data-dir': DATA_DIRECTORY,
    'initial-advertise-peer-urls': peerUrlOn(machine),
    'initial-cluster': `${machine.name}=${peerUrlOn(machine)}`,
    'key-file': `${PKI}/etcd/server.key`,
    'listen-client-urls': `https://127.0.0.1:2379,${clientUrl}`,
    'listen-peer-urls': peerUrlOn(machine),
    name: machine.name,
    'peer-cert-file': `${PKI}/etcd/peer.crt`,
    'peer-client-cert-auth': 'true',
    'peer-key-file': `${PKI}/etcd/peer.key`,
    'peer-trusted-ca-file': `${PKI}/etcd/ca.crt`,
    'snapshot-count': '10000',
    'trusted-ca-file': `${PKI}/etcd/ca.crt`,
    ...more,
  };
  return `apiVersion: v1
kind: Pod
metadata:
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: ${clientUrl}
  labels:
    component: etcd
  name: etcd
spec:
  containers:
  - command:
    - etcd
${flagLines(flags)}
    image: etcd:${machine.installedVersion}-0
    volumeMounts:
    - mountPath: ${DATA_DIRECTORY}
      name: etcd-data
    - mountPath: ${PKI}/etcd
      name: etcd-certs
  volumes:
  - hostPath:
      path: ${PKI}/etcd
    name: etcd-certs
  - hostPath:
      path: ${DATA_DIRECTORY}
    name: etcd-data
`;
}

export function apiServerManifest({ address }: Machine, more: FlagValues): string {
  const flags = {
    'advertise-address': address,
    'client-ca-file': `${PKI}/ca.crt`,
    'etcd-cafile': `${PKI}/etcd/ca.crt`,
    'etcd-certfile': `${PKI}/apiserver-etcd-client.crt`,
    'etcd-keyfile': `${PKI}/apiserver-etcd-client.key`,
    'etcd-servers': 'https://127.0.0.1:2379',
    ...more,
  };
  return `apiVersion: v1
kind: Pod
metadata:
  labels:
    component: kube-apiserver
  name: kube-apiserver
spec:
  containers:
  - command:
    - kube-apiserver
${flagLines(flags)}
`;
}
