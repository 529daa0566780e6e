// Finds the files on a cluster's hosts that involve its CA: the trust bundles that contain it, and the certificates
// that it has issued.

import type { X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { describeFailure, openClient, otherHost } from '../../etcd/client/client.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { type CertificateFiles, type EtcdSettings, effectiveSettings } from '../../etcd/model/settings.ts';
import { bootOf } from '../../host/boot.ts';
import { longCachedRead } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { scriptOutput } from '../../host/script-output.ts';
import { LIST_CERTIFICATES } from '../../host/scripts/tls.ts';
import { type ApiServer, etcdServersOf, readApiServer } from '../kubernetes/api-server.ts';
import { authorityPlaces, certificatesIn } from './authority.ts';
import { isSignedBy } from './signatures.ts';

export interface CertificateFile {
  readonly path: string;
  readonly key: string | undefined;
  readonly certificates: readonly X509Certificate[];
  /**
   * The program whose settings refer to the file. Undefined if the file was merely found next to the CA certificate.
   */
  readonly user: Use['user'] | undefined;
}

export type Side = 'peers' | 'clients';

export interface Holder {
  readonly probe: Probe;
  readonly files: readonly CertificateFile[];
  /** Returns the files at paths that the host's settings name. Their own paths have symbolic links resolved. */
  filesAt(paths: readonly string[]): readonly CertificateFile[];
  /** The settings of the host's etcd, if it has one. */
  readonly settings: EtcdSettings | undefined;
  /** The CA files that the host's etcd trusts. Empty if the host has no etcd. */
  readonly memberTrust: readonly string[];
  /** The TLS files that the host's etcd uses for peer and client connections. */
  readonly sides: Readonly<Record<Side, readonly CertificateFiles[]>>;
  /** The host's API server, if it uses this etcd cluster. */
  readonly apiServer: ApiServer | undefined;
}

interface Use extends CertificateFiles {
  readonly user: 'etcd' | 'the API server' | 'etcdctl';
}

export interface Holders {
  readonly holders: readonly Holder[];
  /** Maps each host that could not be read to the reason. */
  readonly unread: ReadonlyMap<string, string>;
}

/**
 * Reads the certificate files on the cluster's hosts, on the hosts of its API servers, and on the hosts that may hold
 * the CA key.
 */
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
    ...(await readFiles(host.probe, uses, folders)),
  }));
  // This machine may also be in the inventory under its own name.
  const all = await Promise.all(holders);
  const isListed = await isListedUnderOtherName(all);
  return { holders: all.filter(({ probe: { name } }) => name !== 'localhost' || !isListed), unread };
}

async function isListedUnderOtherName(holders: readonly Holder[]): Promise<boolean> {
  const identities = await Promise.all(
    holders.map(({ probe }) => longCachedRead(probe, 'layout', 'boot', async () => await bootOf(probe))),
  );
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
  const client = await orNothing(() => openClient(probe, probe.cluster.access));
  const uses: readonly Use[] = [
    ...ofMember.map(files => ({ ...files, user: 'etcd' }) as const),
    { user: 'the API server', authority, cert, key },
    { user: 'etcdctl', authority: client?.tls.cacert, cert: client?.tls.cert, key: client?.tls.key },
  ];
  const memberTrust = [...new Set(ofMember.flatMap(one => one.authority ?? []))];
  return { probe, uses, settings, sides, apiServer, memberTrust };
}

/** The paths of a certificate and its private key. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Returns the pairs that etcd, etcdctl and the API server use on a host. */
export async function readPairsInUse(probe: Probe): Promise<readonly KeyPair[]> {
  const { uses } = await readUses(probe, probe.group(probe.cluster.group).includes(probe.name));
  return uses.flatMap(({ cert, key }) => (cert && key ? [{ cert, key }] : []));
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
): Promise<Pick<Holder, 'files' | 'filesAt'>> {
  const named = uses.flatMap(({ user, authority, cert, key }) => [
    { user, path: cert, key },
    { user, path: authority, key: undefined },
  ]);
  const listed = await listByPath(probe, [...named.flatMap(({ path }) => path ?? []), ...folders]);
  const filesAt = (paths: readonly string[]) => paths.flatMap(path => listed.get(path) ?? []);
  const ofUsers = named.flatMap(({ user, path = '', key }) =>
    filesAt([path]).map(file => ({ ...file, key: key ?? file.key, user })),
  );
  const all = [...ofUsers, ...filesAt(folders)];
  return { files: all.filter(({ path }, at) => all.findIndex(other => other.path === path) === at), filesAt };
}

/** Reads the certificates in the given files and directories. Files without a certificate are left out. */
export async function listCertificates(probe: Probe, paths: readonly string[]): Promise<readonly CertificateFile[]> {
  return [...(await listByPath(probe, paths)).values()].flat();
}

async function listByPath(
  probe: Probe,
  given: readonly string[],
): Promise<ReadonlyMap<string, readonly CertificateFile[]>> {
  const paths = [...new Set(given)];
  if (paths.length === 0) return new Map();
  const out = await probe.read(readCommand(['sh', '-c', LIST_CERTIFICATES, 'list', ...paths]));
  const parts = scriptOutput(out, `the certificates on ${probe.name}`).split(/^==\n/m);
  return new Map(paths.map((path, at) => [path, parseListing(parts[at] ?? '')]));
}

function parseListing(listing: string): readonly CertificateFile[] {
  const sections = listing.split(/^== /m).slice(1);
  return sections.map(text => ({
    path: text.slice(0, text.indexOf('\n')),
    key: /^key (.+)$/m.exec(text)?.[1],
    certificates: certificatesIn(text),
    user: undefined,
  }));
}

/** True if the file's first certificate is a leaf certificate issued by the CA `authority`. */
export function isIssuedBy({ certificates: [own] }: CertificateFile, authority: X509Certificate): boolean {
  return own !== undefined && !own.ca && !own.publicKey.equals(authority.publicKey) && isSignedBy(own, authority);
}

export const includes = ({ certificates }: Pick<CertificateFile, 'certificates'>, wanted: X509Certificate): boolean =>
  certificates.some(({ fingerprint256 }) => fingerprint256 === wanted.fingerprint256);
