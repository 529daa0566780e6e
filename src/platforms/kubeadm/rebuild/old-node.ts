// Reads the control-plane node that made an off-site copy from the files in it. They may be forged.

import type { X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import { parseDocument } from 'yaml';
import { offer } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import { orUndefined } from '../../../core/limits/or-undefined.ts';
import { hostOfUrl } from '../../../core/survey/placement.ts';
import { type CopiedFiles, remoteOf } from '../../../etcd/client/offsite/open.ts';
import type { EtcdSettings } from '../../../etcd/model/settings.ts';
import {
  MANIFEST as API_SERVER,
  STOPPED_MANIFEST as STOPPED_API_SERVER,
} from '../../../host/scripts/find-api-server.ts';
import { ETCD_MANIFEST, STOPPED_ETCD_MANIFEST } from '../../../host/scripts/static-pod.ts';
import { fieldOf, listAt } from '../../kubernetes/manifest.ts';
import { ADMIN_CONF } from '../control-plane.ts';
import { type Pod, parsePod, pathOnHost, settingsOnHost } from '../manifest.ts';

export const PKI = '/etc/kubernetes/pki';
export const KUBELET_CONFIG = '/var/lib/kubelet/config.yaml';

const AUTHORITIES = ['ca', 'front-proxy-ca', 'etcd/ca'];

/** The files of the certificate directory that cannot be made anew. */
export const IRREPLACEABLE_FILES = [...AUTHORITIES.flatMap(name => [`${name}.crt`, `${name}.key`]), 'sa.key'];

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
  /** The names and addresses in the certificates of its member. */
  readonly etcdNames: { readonly server: readonly string[]; readonly peer: readonly string[] };
  readonly kubeletConfiguration: object;
  /** The directory with the authorities. */
  readonly certificatesDir: string;
  /** The paths that stand for that directory, and must be links to it. kubespray's `pki` is one. */
  readonly links: readonly string[];
  /** The certificates of the authorities of Kubernetes and of etcd. */
  readonly authority: X509Certificate;
  readonly etcdAuthority: X509Certificate;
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
  const remote = remoteOf(copy);
  const listing = offer('To see which copies have files', { report: 'snapshots', options: ['--remote', remote] });
  const unusable = (why: string): Failure =>
    new Failure('task-failed', `no control plane can be rebuilt from ${copy}: ${why}`, {
      note: 'use a copy that a control-plane node of kubeadm made with kubernetes_files=true',
      choices: remote === '' ? [] : [listing],
    });
  const need = (...paths: readonly string[]): void => {
    const lacking = paths.filter(path => !files.has(path));
    if (lacking.length > 0) throw unusable(`it lacks ${lacking.join(', ')}`);
  };
  if (files.size === 0) throw unusable('it has only the snapshot');
  need(ETCD_MANIFEST, API_SERVER, ADMIN_CONF, KUBELET_CONFIG);
  const textOf = (path: string): string => files.get(path)?.bytes.toString() ?? '';
  const read = <T>(path: string, parse: (text: string) => T | null | undefined): T => {
    const value = orUndefined(() => parse(textOf(path)));
    if (value === undefined || value === null) throw unusable(`its ${path} cannot be read`);
    return value;
  };
  const etcdPod = read(ETCD_MANIFEST, text => parsePod({ path: ETCD_MANIFEST, text }));
  const etcd = settingsOnHost(etcdPod.launch, etcdPod.mounts);
  const [cluster] = listAt(read(ADMIN_CONF, parseMapping), 'clusters');
  const apiServer = read(API_SERVER, text => parsePod({ path: API_SERVER, text }));
  const inFlags = posix.dirname(pathOnHost(flagOf(apiServer, 'client-ca-file') ?? `${PKI}/ca.crt`, apiServer.mounts));
  const directory = realDirectoryOf(inFlags, files);
  need(...[...IRREPLACEABLE_FILES, 'apiserver.crt'].map(name => `${directory}/${name}`));

  const crypto = process.getBuiltinModule('node:crypto');
  const certificate = (name: string) => read(`${directory}/${name}.crt`, text => new crypto.X509Certificate(text));
  const namesIn = (name: string): readonly string[] =>
    files.has(`${directory}/${name}.crt`) ? alternativeNames(certificate(name)) : [];
  for (const name of AUTHORITIES) {
    const authority = certificate(name);
    if (!authority.checkPrivateKey(read(`${directory}/${name}.key`, crypto.createPrivateKey)))
      throw unusable(`its ${directory}/${name}.key is not the key of ${name}.crt`);
  }
  return {
    files,
    etcd,
    etcdImage: etcdPod.image,
    apiServer,
    address: hostOfUrl(etcd.peerUrls[0] ?? ''),
    server: read(ADMIN_CONF, () => URL.parse(String(fieldOf(fieldOf(cluster, 'cluster'), 'server')))),
    clusterName: String(fieldOf(cluster, 'name')),
    names: namesIn('apiserver'),
    etcdNames: { server: namesIn('etcd/server'), peer: namesIn('etcd/peer') },
    kubeletConfiguration: read(KUBELET_CONFIG, parseMapping),
    certificatesDir: directory,
    links: [...new Set([inFlags, PKI])].filter(path => isAliasOf(directory, path, files)),
    authority: certificate('ca'),
    etcdAuthority: certificate('etcd/ca'),
  };
}

/**
 * A copy holds no links. If the directory in the flags was one, the copy has only the files there that flags name, and
 * has all files under the real name.
 */
function realDirectoryOf(inFlags: string, files: CopiedFiles): string {
  const isComplete = (directory: string): boolean =>
    IRREPLACEABLE_FILES.every(name => files.has(`${directory}/${name}`));
  if (isComplete(inFlags) || !files.has(`${inFlags}/ca.crt`)) return inFlags;
  const directories = [...files.keys()].filter(path => posix.basename(path) === 'sa.key').map(posix.dirname);
  return directories.sort().find(one => isComplete(one) && isAliasOf(one, inFlags, files)) ?? inFlags;
}

/** True if `path` is another name than `directory`, and has no file that is not the same there. */
function isAliasOf(directory: string, path: string, files: CopiedFiles): boolean {
  const within = [...files].filter(([name]) => name.startsWith(`${path}/`));
  const isSame = within.every(([name, { bytes }]) =>
    files.get(directory + name.slice(path.length))?.bytes.equals(bytes),
  );
  return path !== directory && isSame;
}

const alternativeNames = ({ subjectAltName = '' }: X509Certificate): readonly string[] =>
  subjectAltName.split(', ').flatMap(entry => /^(?:DNS|IP Address):(.+)$/.exec(entry)?.[1] ?? []);

export function parseMapping(text: string): object | undefined {
  const document = parseDocument(text, { version: '1.1' });
  const value: unknown = document.errors.length === 0 ? document.toJS() : undefined;
  return typeof value === 'object' && value !== null ? value : undefined;
}
