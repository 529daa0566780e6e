// Determines the state of a CA rotation from the hosts' files alone, so that any later run can finish the rotation.

import type { X509Certificate } from 'node:crypto';
import type { Choice } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { hasChangedSinceStart } from '../../host/read-file.ts';
import { platformOf } from '../registry.ts';
import {
  authorityPlaces,
  certificatesIn,
  isKeyOf,
  keysBeside,
  nextKeyOf,
  readPublicKeys,
  recordOf,
} from './authority.ts';
import {
  type CertificateFile,
  findHolders,
  type Holder,
  includes,
  isIssuedBy,
  listCertificates,
  type Side,
} from './holders.ts';
import { isSignedBy } from './signatures.ts';

export interface KeyPlace {
  readonly probe: Probe;
  readonly key: string;
  /** True once the key file contains the new CA's key. */
  readonly isNext: boolean;
  /** True if the new CA's key lies beside the key file. */
  readonly hasNextKey: boolean;
  /** True if the record of the rotation lies beside the key file. */
  readonly hasRecord: boolean;
}

export interface Rotation {
  readonly holders: readonly Holder[];
  readonly unread: ReadonlyMap<string, string>;
  /** The first member's trusted CA file, as `HOST:PATH`. */
  readonly trustFile: string;
  readonly old: X509Certificate;
  /** The new CA certificate. Undefined until it is created. */
  readonly next: X509Certificate | undefined;
  /** The place of the key with which the new CA is created, or at which it signs. */
  readonly home: KeyPlace;
  /** All places that have the CA's key. */
  readonly keys: readonly KeyPlace[];
}

export interface CertificateOnHost extends CertificateFile {
  readonly probe: Probe;
}

const refusal = (message: string, note?: string, ...choices: Choice[]): Failure =>
  new Failure('task-failed', message, { note, choices });

export interface RotationScope {
  readonly members: readonly string[];
  readonly api_hosts: readonly string[];
  readonly authority: Side | 'both';
}

/** Reads the state of the CA rotation. Throws Failure `task-failed` if quorate cannot rotate this cluster's CA. */
export async function readRotation(
  probe: Probe,
  { members, api_hosts: apiHosts, authority: side }: RotationScope,
): Promise<Rotation> {
  const { holders, unread } = await findHolders(probe, apiHosts);
  const missing = [...members, ...apiHosts].find(host => unread.has(host));
  if (missing !== undefined)
    throw refusal(`${missing} cannot be read, and would be locked out: ${unread.get(missing)}`, 'bring it back first');
  const ofMembers = holders.filter(holder => members.includes(holder.probe.name));
  const filesOf = ({ sides }: Holder) => (side === 'both' ? [...sides.peers, ...sides.clients] : sides[side]);
  const [first] = ofMembers;
  const [path] = ofMembers.flatMap(filesOf).flatMap(({ authority }) => authority ?? []);
  if (!first || path === undefined) throw refusal('etcd trusts no certificate authority, so there is none to change');
  const pathsOf = (holder: Holder) =>
    filesOf(holder).flatMap(({ authority, cert }) => [authority ?? [], cert ?? []].flat());
  const used = ofMembers.flatMap(holder => holder.filesAt(pathsOf(holder)));
  const trusted = used.flatMap(({ certificates }) => certificates);

  const { hosts, keys } = authorityPlaces(probe, path);
  // Copies of the key are replaced wherever they are, but it is used where the inventory says.
  const rank = ({ probe: { name } }: Holder): number => Number(!hosts.includes(name));
  const paths = [...new Set([...keys, ...keysBeside(path)])];
  const places = holders.toSorted((a, b) => rank(a) - rank(b)).map(holder => readPlaces(holder.probe, paths));
  const found = (await Promise.all(places)).flat();
  const isTrusted = (one: X509Certificate): boolean => used.some(file => includes(file, one));
  // A host that was away may still have the record of a rotation that ended long ago.
  const [next, recorded] = found.find(({ record }) => record.length === 2 && record.some(isTrusted))?.record ?? [];
  const issuers = trusted.filter(one => used.some(file => isIssuedBy(file, one)));
  const old = recorded ?? (issuers.length > 0 ? issuers : trusted).find(one => found.some(place => place.fits(one)));
  const own = found
    .filter(place => place.fits(old) || place.fits(next))
    .map(
      (place): KeyPlace => ({
        probe: place.probe,
        key: place.key,
        isNext: place.fits(next),
        hasNextKey: isKeyOf(next, place.nextKey),
        hasRecord: next !== undefined && place.record[0]?.fingerprint256 === next.fingerprint256,
      }),
    );
  const home = next ? own.find(({ isNext, hasNextKey }) => isNext || hasNextKey) : own[0];
  if (!old || !home)
    throw refusal(
      `the key of the authority is not in ${keys.join(' or ')} on ${hosts.join(', ')}`,
      "name it in the inventory with etcd_ca_host and etcd_ca_key, or have the authority's owner issue the certificates",
    );
  if (!isSignedBy(old, old))
    throw refusal(`the authority in ${path} was itself issued by ${old.issuer}`, 'have that issuer replace it');
  const isOwn = (file: CertificateFile): boolean =>
    [old, next].some(one => one && (isIssuedBy(file, one) || includes(file, one)));
  const foreign = used.find(file => !isOwn(file));
  if (foreign)
    throw refusal(
      `${foreign.path} belongs to another authority than ${path}`,
      side === 'both'
        ? 'if peers and clients have separate authorities, change one at a time: add -e authority=peers or -e authority=clients'
        : `quorate changes only an authority that has issued all certificates for ${side}`,
    );
  const trustFile = `${first.probe.name}:${path}`;
  return { holders, unread, trustFile, old, next, home, keys: own };
}

/** Reads those of the given key files that a host has, each with the files of a rotation beside it. */
async function readPlaces(probe: Probe, keys: readonly string[]) {
  const publicKeys = await readPublicKeys(probe, [...keys, ...keys.map(nextKeyOf)]);
  const publicKeyIn = (key: string): string => publicKeys.get(key) ?? '';
  const places = keys.filter(publicKeyIn).map(async key => {
    const [record] = await listCertificates(probe, [recordOf(key)]);
    const fits = (certificate: X509Certificate | undefined): boolean => isKeyOf(certificate, publicKeyIn(key));
    return { probe, key, fits, nextKey: publicKeyIn(nextKeyOf(key)), record: record?.certificates ?? [] };
  });
  return await Promise.all(places);
}

/** Returns the file at a place that has the key of the new CA. */
export const newKeyAt = ({ key, isNext }: KeyPlace): string => (isNext ? key : nextKeyOf(key));

/** True if the new CA certificate reuses the old key, so that all other certificates stay valid. */
export const isExtension = ({ old, next }: Rotation): boolean => next?.publicKey.equals(old.publicKey) === true;

const placed = ({ holders }: Pick<Rotation, 'holders'>): readonly CertificateOnHost[] =>
  holders.flatMap(({ probe, files }) => files.map(file => ({ ...file, probe })));

export const trustingOld = (rotation: Rotation): readonly CertificateOnHost[] =>
  placed(rotation).filter(file => includes(file, rotation.old) && !isIssuedBy(file, rotation.old));

export const lackingNext = (rotation: Rotation): readonly CertificateOnHost[] =>
  trustingOld(rotation).filter(file => !rotation.next || !includes(file, rotation.next));

export const issuedByOld = (rotation: Rotation): readonly CertificateOnHost[] =>
  placed(rotation).filter(file => isIssuedBy(file, rotation.old));

export const issuedByNext = ({ next, ...rest }: Rotation): readonly CertificateOnHost[] =>
  placed(rest).filter(file => next !== undefined && isIssuedBy(file, next));

export const trustingNext = ({ next, ...rest }: Rotation): readonly CertificateOnHost[] =>
  placed(rest).filter(file => next !== undefined && includes(file, next));

export const isRenewable = <File extends CertificateFile>(file: File): file is File & { readonly key: string } =>
  file.key !== undefined && file.key !== file.path;

export interface Restarts {
  readonly members: readonly string[];
  readonly apiServers: readonly string[];
}

/**
 * Returns the processes that need a restart to load their CA files, because those have changed since the process
 * started or are among the `changing` files.
 */
export async function restartsFor({ holders }: Rotation, changing: readonly CertificateOnHost[]): Promise<Restarts> {
  const where = async (read: (holder: Holder) => Promise<{ pid: number; paths: readonly string[] }>) => {
    const found = holders.map(async holder => {
      const { probe } = holder;
      const { pid, paths } = await read(holder);
      if (pid === 0 || paths.length === 0) return [];
      const real = holder.filesAt(paths).map(({ path }) => path);
      const changes = changing.some(file => file.probe === probe && real.includes(file.path));
      return changes || (await hasChangedSinceStart(probe, pid, paths)) ? [probe.name] : [];
    });
    return (await Promise.all(found)).flat();
  };
  return {
    members: await where(async ({ probe, memberTrust: paths }) => ({
      pid: paths.length === 0 ? 0 : (await platformOf(probe.cluster).etcd.readProcess(probe)).pid,
      paths,
    })),
    apiServers: await where(async ({ apiServer }) => ({
      pid: apiServer?.pid ?? 0,
      paths: [apiServer?.options.get('etcd-cafile') ?? []].flat(),
    })),
  };
}

/** Removes one certificate from the contents of a CA bundle, and keeps everything else. */
export const withoutCertificate = (text: string, unwanted: X509Certificate): string =>
  text.replace(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----\r?\n?/g, block =>
    certificatesIn(block)[0]?.fingerprint256 === unwanted.fingerprint256 ? '' : block,
  );
