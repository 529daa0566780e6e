// Real X.509 certificates for the in-memory cluster, because quorate parses and verifies them. All clusters begin with
// the same authority, and all members with the same key.

import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { BEGIN_MS } from './clock.ts';

export const DAY_MS = 86_400_000;

export interface CertificateRequest {
  readonly commonName: string;
  /** Host names and IPv4 addresses. */
  readonly names: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
  /** The common name of the authority; `ca` by default. */
  readonly issuer?: string | undefined;
}

const OIDS = { commonName: '550403', alternativeNames: '551d11', ecdsaWithSha256: '2a8648ce3d040302' };

/** Encodes one DER element. */
function element(tag: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  const long = body.length < 0x100 ? [0x81, body.length] : [0x82, body.length >> 8, body.length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...(body.length < 0x80 ? [body.length] : long)]), body]);
}

const sequence = (...parts: readonly Buffer[]): Buffer => element(0x30, ...parts);
const integer = (value: number): Buffer => element(0x02, Buffer.from([value]));
const oid = (name: keyof typeof OIDS): Buffer => element(0x06, Buffer.from(OIDS[name], 'hex'));
const distinguishedName = (commonName: string): Buffer =>
  sequence(element(0x31, sequence(oid('commonName'), element(0x0c, Buffer.from(commonName)))));
const time = (atMs: number): Buffer =>
  element(0x18, Buffer.from(`${new Date(atMs).toISOString().replace(/\D/g, '').slice(0, 14)}Z`));

function alternativeName(name: string): Buffer {
  const isAddress = /^[\d.]+$/.test(name);
  return isAddress ? element(0x87, Buffer.from(name.split('.').map(Number))) : element(0x82, Buffer.from(name));
}

const newKey = (): KeyObject => generateKeyPairSync('ec', { namedCurve: 'prime256v1' }).privateKey;
const pemOf = (key: KeyObject): string => key.export({ type: 'pkcs8', format: 'pem' }).toString();
const [authorityKey, memberKey] = [newKey(), newKey()];

function certificateFor(
  key: KeyObject,
  { commonName, names, fromMs, toMs, issuer = 'ca' }: CertificateRequest,
  signer = authorityKey,
): string {
  const algorithm = sequence(oid('ecdsaWithSha256'));
  const extension = sequence(oid('alternativeNames'), element(0x04, sequence(...names.map(alternativeName))));
  const signed = sequence(
    element(0xa0, integer(2)),
    integer(1),
    algorithm,
    distinguishedName(issuer),
    sequence(time(fromMs), time(toMs)),
    distinguishedName(commonName),
    (key.type === 'public' ? key : createPublicKey(key)).export({ type: 'spki', format: 'der' }),
    element(0xa3, sequence(extension)),
  );
  const signature = element(0x03, Buffer.from([0]), sign('sha256', signed, signer));
  const body = sequence(signed, algorithm, signature)
    .toString('base64')
    .replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN CERTIFICATE-----\n${body}-----END CERTIFICATE-----\n`;
}

/**
 * Issues a certificate for `key`, by default the members' shared one. `signer` is a CA's private key, by default the
 * shared CA's. Both are in PEM format.
 */
export const issueCertificate = (request: CertificateRequest, signer?: string, key?: string): string =>
  certificateFor(
    key === undefined ? memberKey : createPublicKey(key),
    request,
    signer === undefined ? authorityKey : createPrivateKey(signer),
  );

export const newPrivateKey = (): string => pemOf(newKey());

/** Returns a self-signed CA certificate. */
export const issueAuthority = (privateKey: string, request: CertificateRequest): string =>
  issueCertificate({ ...request, issuer: request.commonName }, privateKey, privateKey);

const LIFETIME = { fromMs: BEGIN_MS - 365 * DAY_MS, toMs: BEGIN_MS + 3650 * DAY_MS };

export const AUTHORITY = certificateFor(authorityKey, { commonName: 'ca', names: ['ca'], ...LIFETIME });
/** An authority that has nothing to do with etcd, such as that of Kubernetes. */
export const OTHER_AUTHORITY = issueAuthority(newPrivateKey(), { commonName: 'ca', names: ['other'], ...LIFETIME });
export const AUTHORITY_KEY = pemOf(authorityKey);
export const MEMBER_KEY = pemOf(memberKey);

const issued = new Map<string, string>();

/** The certificate with which a host is installed. It lasts for ten years, unless `toMs` says otherwise. */
export function certificateOfHost({ name, address }: { name: string; address: string }, toMs = LIFETIME.toMs): string {
  const request = { ...LIFETIME, toMs, commonName: `etcd-${name}`, names: ['localhost', name, address, '127.0.0.1'] };
  const key = JSON.stringify(request);
  return issued.getOrInsertComputed(key, () => issueCertificate(request));
}

/** Derives the public key in PEM. Returns undefined if the string is not a private key. */
export function publicKeyOf(privateKey: string | undefined): string | undefined {
  if (!privateKey?.startsWith('-----BEGIN PRIVATE KEY-----') || !privateKey.includes('-----END')) return undefined;
  return createPublicKey(privateKey).export({ type: 'spki', format: 'pem' }).toString();
}
