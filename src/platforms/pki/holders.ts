// Finds the files of a cluster's authority on its hosts: who trusts it, and which certificates it has issued.
import type { X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import type { Probe } from '../../core/host.ts';
import { describeFailure, openClient, otherHost } from '../../etcd/client/client.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { type CertificateFiles, effectiveSettings } from '../../etcd/model/settings.ts';
import { bootOf } from '../../host/boot.ts';
import { readCommand } from '../../host/read-command.ts';
import { LIST_CERTIFICATES } from '../../host/scripts/list-certificates.ts';
import { type ApiServer, etcdServersOf, readApiServer } from '../kubernetes/api-server.ts';
import { authorityPlaces, certificatesIn } from './authority.ts';

export interface CertificateFile {
  readonly path: string;
  readonly key: string | undefined;
  readonly certificates: readonly X509Certificate[];
  /** The program whose settings name the file; undefined if it only lies beside the authority's certificate. */
  readonly user: Use['user'] | undefined;
}

export type Side = 'peers' | 'clients';

export interface Holder {
  readonly probe: Probe;
  readonly files: readonly CertificateFile[];
  /** The files of the authorities that its etcd trusts; empty if it has none. */
  readonly memberTrust: readonly string[];
  /** The files of its etcd for each kind of connection. */
  readonly sides: Readonly<Record<Side, readonly CertificateFiles[]>>;
  /** Set only if it uses this cluster. */
  readonly apiServer: ApiServer | undefined;
}

interface Use extends CertificateFiles {
  readonly user: 'etcd' | 'the API server' | 'etcdctl';
}

export interface Holders {
  readonly holders: readonly Holder[];
  /** The reason, by each host that could not be read. */
  readonly unread: ReadonlyMap<string, string>;
}

/** Reads the hosts of the cluster, those of its API servers, and those that may have the authority's key. */
export async function findHolders(probe: Probe, apiHosts: readonly string[]): Promise<Holders> {
  const own = probe.group(probe.cluster.group);
  const names = [...new Set([...own, ...apiHosts, ...authorityPlaces(probe, '').hosts])];
  const unread = new Map<string, string>();
  const found = await Promise.all(
    names.map(name =>
      readUses(otherHost(probe, name), own.includes(name)).catch(
        error => void unread.set(name, describeFailure(error)),
      ),
    ),
  );
  const hosts = found.filter(one => one !== undefined);
  const trustFiles = hosts.flatMap(({ memberTrust }) => memberTrust);
  const caKey = probe.setting('etcd_ca_key');
  const folders = [...new Set([...trustFiles, caKey ?? []].flat().map(path => posix.dirname(path)))];
  const holders = hosts.map(async ({ uses, ...host }) => ({
    ...host,
    files: await readFiles(host.probe, uses, folders),
  }));
  // This machine may also be in the inventory under its own name.
  const all = await Promise.all(holders);
  const isListed = await isListedUnderOtherName(all);
  return { holders: all.filter(({ probe: { name } }) => name !== 'localhost' || !isListed), unread };
}

async function isListedUnderOtherName(holders: readonly Holder[]): Promise<boolean> {
  const identities = await Promise.all(holders.map(({ probe }) => probe.memo('boot', async () => await bootOf(probe))));
  const own = identities[holders.findIndex(({ probe }) => probe.name === 'localhost')];
  return identities.filter(identity => identity === own).length > 1;
}

async function readUses(probe: Probe, isOfCluster: boolean) {
  const settings = isOfCluster ? effectiveSettings(await readSettings(probe)) : undefined;
  const { serverCertificate, peerCertificate, clientCertificate, peerClientCertificate } = settings ?? {};
  const sides = {
    peers: [peerCertificate, peerClientCertificate].filter(one => one !== undefined),
    clients: [serverCertificate, clientCertificate].filter(one => one !== undefined),
  };
  const ofMember = [...sides.peers, ...sides.clients];
  const found = await readApiServer(probe);
  const apiServer = found && !usesOtherCluster(found, probe) ? found : undefined;
  const [authority, cert, key] = ['cafile', 'certfile', 'keyfile'].map(name => apiServer?.options.get(`etcd-${name}`));
  const client = await openClient(probe, probe.cluster.access).catch(error => void describeFailure(error));
  const uses: readonly Use[] = [
    ...ofMember.map(files => ({ ...files, user: 'etcd' }) as const),
    { user: 'the API server', authority, cert, key },
    { user: 'etcdctl', authority: client?.tls.cacert, cert: client?.tls.cert, key: client?.tls.key },
  ];
  return { probe, uses, sides, apiServer, memberTrust: [...new Set(ofMember.flatMap(one => one.authority ?? []))] };
}

export function usesOtherCluster(server: ApiServer, host: Probe): boolean {
  const others = host.clusters.slice(1).flatMap(({ group }) => host.group(group));
  const used = etcdServersOf(server).map(url => host.hostAt(URL.parse(url)?.hostname ?? '') ?? host.name);
  return used.some(name => others.includes(name));
}

async function readFiles(
  probe: Probe,
  uses: readonly Use[],
  folders: readonly string[],
): Promise<readonly CertificateFile[]> {
  const named = uses.flatMap(({ user, authority, cert, key }) => [
    { user, path: cert, key },
    { user, path: authority, key: undefined },
  ]);
  const first = named.filter(({ path }, at) => named.findIndex(other => other.path === path) === at);
  const ofUsers = first.map(async ({ user, path, key }) =>
    (await listCertificates(probe, path === undefined ? [] : [path])).map(file => ({
      ...file,
      key: key ?? file.key,
      user,
    })),
  );
  const all = (await Promise.all([...ofUsers, listCertificates(probe, folders)])).flat();
  return all.filter(({ path }, at) => all.findIndex(other => other.path === path) === at);
}

/** Reads files, and the files in directories. Those that have no certificate are left out. */
export async function listCertificates(probe: Probe, paths: readonly string[]): Promise<readonly CertificateFile[]> {
  if (paths.length === 0) return [];
  const { stdout } = await probe.read(readCommand(['sh', '-c', LIST_CERTIFICATES, 'list', ...paths]));
  const sections = stdout.split(/^== /m).slice(1);
  return sections.map(text => ({
    path: text.slice(0, text.indexOf('\n')),
    key: /^key (.+)$/m.exec(text)?.[1],
    certificates: certificatesIn(text),
    user: undefined,
  }));
}

/** True if the first certificate of the file is not that of an authority, and `authority` has issued it. */
export function isIssuedBy({ certificates: [own] }: CertificateFile, authority: X509Certificate): boolean {
  return own !== undefined && !own.ca && !own.publicKey.equals(authority.publicKey) && own.verify(authority.publicKey);
}

export const includes = ({ certificates }: CertificateFile, wanted: X509Certificate): boolean =>
  certificates.some(({ fingerprint256 }) => fingerprint256 === wanted.fingerprint256);
