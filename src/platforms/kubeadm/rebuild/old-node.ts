// Reads the control-plane node that made an off-site copy from the files in it. They may be forged.
import { parseDocument } from 'yaml';
import { Failure } from '../../../core/failure.ts';
import type { CopiedFiles } from '../../../etcd/client/offsite/open.ts';
import type { EtcdSettings } from '../../../etcd/model/settings.ts';
import {
  MANIFEST as API_SERVER,
  STOPPED_MANIFEST as STOPPED_API_SERVER,
} from '../../../host/scripts/find-api-server.ts';
import { ETCD_MANIFEST, STOPPED_ETCD_MANIFEST } from '../../../host/scripts/static-pod.ts';
import { fieldOf, listAt } from '../../kubernetes/manifest.ts';
import { hostOfUrl } from '../../systemd/renaming.ts';
import { ADMIN_CONF } from '../control-plane.ts';
import { type Pod, parsePod, settingsOnHost } from '../manifest.ts';

export const PKI = '/etc/kubernetes/pki';
export const KUBELET_CONFIG = '/var/lib/kubelet/config.yaml';

const AUTHORITIES = ['ca', 'front-proxy-ca', 'etcd/ca'].flatMap(name => [`${PKI}/${name}.crt`, `${PKI}/${name}.key`]);
const NEEDED = [
  ETCD_MANIFEST,
  API_SERVER,
  ...AUTHORITIES,
  `${PKI}/sa.key`,
  `${PKI}/apiserver.crt`,
  ADMIN_CONF,
  KUBELET_CONFIG,
];

/** A manifest may have been moved away while the copy was made. */
const STOPPED: ReadonlyMap<string, string> = new Map([
  [STOPPED_ETCD_MANIFEST, ETCD_MANIFEST],
  [STOPPED_API_SERVER, API_SERVER],
]);

export interface OldNode {
  readonly files: CopiedFiles;
  readonly etcd: EtcdSettings;
  readonly etcdImage: string;
  readonly apiServer: Pod;
  readonly address: string;
  /** The URL in its admin.conf, which clients and the other nodes use. */
  readonly server: URL;
  readonly clusterName: string;
  /** The names and addresses in the certificate of its API server. */
  readonly names: readonly string[];
  readonly kubeletConfiguration: object;
  /** The SHA-256 of the certificate of the cluster's authority, as openssl prints it. */
  readonly authority: string;
}

export const flagOf = ({ launch }: Pod, name: string): string | undefined =>
  launch.words.findLast(({ value }) => value.startsWith(`--${name}=`))?.value.slice(name.length + 3);

/** Throws Failure `task-failed` if the files are not those of a control-plane node of kubeadm. */
export function readOldNode(copy: string, copied: CopiedFiles): OldNode {
  const files = new Map([...copied].filter(([path]) => !STOPPED.has(path)));
  for (const [stopped, path] of STOPPED) {
    const file = copied.get(path) ?? copied.get(stopped);
    if (file) files.set(path, file);
  }
  const unusable = (why: string): Failure =>
    new Failure('task-failed', `no control plane can be rebuilt from ${copy}: ${why}`, {
      hint: 'use a copy that a control-plane node of kubeadm made with kubernetes_files=true; `quorate snapshots --remote` shows which have files',
    });
  const lacking = NEEDED.filter(path => !files.has(path));
  if (lacking.length > 0)
    throw unusable(files.size === 0 ? 'it has only the snapshot' : `it lacks ${lacking.join(', ')}`);
  const textOf = (path: string): string => files.get(path)?.bytes.toString() ?? '';
  const read = <T>(path: string, parse: (text: string) => T | null | undefined): T => {
    const value = orUndefined(() => parse(textOf(path)));
    if (value === undefined || value === null) throw unusable(`its ${path} cannot be read`);
    return value;
  };
  const { X509Certificate } = process.getBuiltinModule('node:crypto');
  const etcdPod = read(ETCD_MANIFEST, text => parsePod({ path: ETCD_MANIFEST, text }));
  const etcd = settingsOnHost(etcdPod.launch, etcdPod.mounts);
  const [cluster] = listAt(read(ADMIN_CONF, parseMapping), 'clusters');
  const names = read(`${PKI}/apiserver.crt`, text => new X509Certificate(text).subjectAltName);
  return {
    files,
    etcd,
    etcdImage: etcdPod.image,
    apiServer: read(API_SERVER, text => parsePod({ path: API_SERVER, text })),
    address: hostOfUrl(etcd.peerUrls[0] ?? ''),
    server: read(ADMIN_CONF, () => URL.parse(String(fieldOf(fieldOf(cluster, 'cluster'), 'server')))),
    clusterName: String(fieldOf(cluster, 'name')),
    names: names.split(', ').flatMap(entry => /^(?:DNS|IP Address):(.+)$/.exec(entry)?.[1] ?? []),
    kubeletConfiguration: read(KUBELET_CONFIG, parseMapping),
    authority: read(`${PKI}/ca.crt`, text => new X509Certificate(text).fingerprint256),
  };
}

function orUndefined<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

export function parseMapping(text: string): object | undefined {
  const document = parseDocument(text, { version: '1.1' });
  const value: unknown = document.errors.length === 0 ? document.toJS() : undefined;
  return typeof value === 'object' && value !== null ? value : undefined;
}
