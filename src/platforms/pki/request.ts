// Describes a new certificate after the pattern of an existing one, and builds the commands that issue it. A member's
// private key never leaves its host: only the request travels to the CA's host, and the certificate back.

import type { X509Certificate } from 'node:crypto';
import { timestamp } from '../../core/units/times.ts';
import { REQUEST_CERTIFICATE, SIGN_CERTIFICATE } from '../../host/scripts/tls.ts';
import type { Authority } from './authority.ts';

export interface CertificateRequest {
  /** The subject in openssl's format: `/O=etcd/CN=node004`. */
  readonly subject: string;
  readonly names: readonly AlternativeName[];
  readonly lifetimeMs: number;
  /** The options of `openssl genpkey` that choose the type of key. */
  readonly keyOptions: readonly string[];
  /** The extended key usages; by default those of a member, which is a server and a client. */
  readonly usages?: readonly string[] | undefined;
}

interface AlternativeName {
  /** The kind of name as openssl prints it, such as `DNS` or `IP Address`. */
  readonly kind: string;
  readonly value: string;
}

/** The kinds of names that can be copied, with their keys in openssl's configuration. */
const NAME_KEYS: ReadonlyMap<string, string> = new Map([
  ['DNS', 'DNS'],
  ['IP Address', 'IP'],
  ['URI', 'URI'],
  ['email', 'email'],
  ['Registered ID', 'RID'],
]);

const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;
const DEFAULT_KEY = ['-algorithm', 'RSA', '-pkeyopt', 'rsa_keygen_bits:2048'];

/** Node prints a name as a JSON string if it contains a comma or another ambiguous character. */
function namesOf(certificate: X509Certificate | undefined): readonly AlternativeName[] {
  const matches = (certificate?.subjectAltName ?? '').matchAll(/(?:^|, )([^:,]+):("(?:[^"\\]|\\.)*"|[^,]*)/g);
  return [...matches].map(([, kind = '', text = '']) => ({
    kind,
    value: text.startsWith('"') ? String(JSON.parse(text)) : text,
  }));
}

export const isAddress = (host: string): boolean => /:|^[\d.]+$/.test(host);

const canCopy = ({ kind, value }: AlternativeName): boolean => NAME_KEYS.has(kind) && /^[!-~]+$/.test(value);

function keyOptionsOf({ publicKey }: X509Certificate): readonly string[] | undefined {
  const { namedCurve, modulusLength } = publicKey.asymmetricKeyDetails ?? {};
  const type = publicKey.asymmetricKeyType;
  if (type === 'rsa') return ['-algorithm', 'RSA', '-pkeyopt', `rsa_keygen_bits:${modulusLength}`];
  if (type === 'ed25519' || type === 'ed448') return ['-algorithm', type.toUpperCase()];
  if (type !== 'ec' || namedCurve === undefined) return undefined;
  return ['-algorithm', 'EC', '-pkeyopt', `ec_paramgen_curve:${namedCurve}`, '-pkeyopt', 'ec_param_enc:named_curve'];
}

const lifetimeOf = ({ validFrom, validTo }: X509Certificate): number => Date.parse(validTo) - Date.parse(validFrom);

/** Explains why quorate cannot issue a certificate that equals `old`, or returns undefined if it can. */
export function whyNotCopyable(old: X509Certificate): string | undefined {
  const name = namesOf(old).find(one => !canCopy(one));
  if (name) return `quorate cannot copy its name ${name.kind}:${name.value}`;
  return keyOptionsOf(old) ? undefined : `quorate cannot make a key of its type, ${old.publicKey.asymmetricKeyType}`;
}

/** Names the first property that a renewed certificate has not kept, or returns undefined if it has kept all. */
export function lostProperty(old: X509Certificate, renewed: X509Certificate): string | undefined {
  if (old.subject !== renewed.subject) return 'subject';
  const kept = namesOf(renewed);
  const name = namesOf(old).find(({ kind, value }) => !kept.some(one => one.kind === kind && one.value === value));
  if (name) return `name ${name.value}`;
  if (keyOptionsOf(old)?.join() !== keyOptionsOf(renewed)?.join()) return 'type of key';
  return lifetimeOf(old) > 0 && lifetimeOf(old) !== lifetimeOf(renewed) ? 'lifetime' : undefined;
}

export interface Recipient {
  /** The common name, if there is no pattern. */
  readonly name?: string;
  /** The host names and addresses to add to those of the pattern. */
  readonly hosts?: readonly string[];
  /** Adapts a name of another member's certificate. */
  readonly rename?: ((text: string) => string) | undefined;
}

/** Builds a request with the subject, the names, the lifetime and the type of key of the certificate `pattern`. */
export function requestLike(
  pattern: X509Certificate | undefined,
  { name = '', hosts = [], rename = text => text }: Recipient = {},
): CertificateRequest {
  const added = hosts
    .filter(host => host !== '0.0.0.0' && host !== '::')
    .map(value => ({ kind: isAddress(value) ? 'IP Address' : 'DNS', value }));
  const copied = namesOf(pattern).map(({ kind, value }) => ({ kind, value: rename(value) }));
  const names = new Map([...copied, ...added].filter(canCopy).map(one => [`${one.kind}:${one.value}`, one]));
  // Node prints one line for each part of the subject, with " + " between the attributes that share a part.
  const parts = pattern ? (pattern.subject?.split('\n') ?? []) : [`CN=${name}`];
  const lifetimeMs = pattern ? lifetimeOf(pattern) : 0;
  return {
    subject: `/${parts.map(part => rename(part).replaceAll('/', '\\/').replaceAll(' + ', '+')).join('/')}`,
    names: [...names.values()],
    lifetimeMs: lifetimeMs > 0 ? lifetimeMs : YEAR_MS,
    keyOptions: (pattern && keyOptionsOf(pattern)) ?? DEFAULT_KEY,
  };
}

/** Returns the command that writes a key to `file` and prints its request. The key is new, or else a copy of `copyOf`. */
export const requestArgv = (
  file: string,
  { subject, keyOptions }: CertificateRequest,
  copyOf = '',
): readonly string[] => ['sh', '-c', REQUEST_CERTIFICATE, 'request', file, subject, copyOf, ...keyOptions];

/**
 * Returns the command that signs a request from stdin. Members also need clientAuth, as clients of their peers and of
 * their own gateway.
 */
export function signArgv(
  { key, certificate }: Authority,
  { names, lifetimeMs, keyOptions, usages = ['serverAuth', 'clientAuth'] }: CertificateRequest,
  nowMs: number,
): readonly string[] {
  const signsOnly = keyOptions.some(option => option.startsWith('ED'));
  const extensions = [
    'basicConstraints=CA:FALSE',
    `keyUsage=digitalSignature${signsOnly ? '' : ',keyEncipherment'}`,
    `extendedKeyUsage=${usages.join(',')}`,
    // Strict clients demand these, and openssl adds them by itself only from version 3 on.
    'subjectKeyIdentifier=hash',
    'authorityKeyIdentifier=keyid,issuer',
  ];
  if (names.length > 0) extensions.push('subjectAltName=@names', '[names]', ...names.map(configLineOf));
  return [
    'sh',
    '-c',
    SIGN_CERTIFICATE,
    'sign',
    key,
    certificate,
    extensions.join('\n'),
    ...validity(lifetimeMs, nowMs),
  ];
}

/** Returns the command that makes the certificate of an authority from a request on stdin for its own `key`. */
export function selfSignArgv(key: string, lifetimeMs: number, nowMs: number): readonly string[] {
  const extensions = [
    'basicConstraints=critical,CA:TRUE',
    'keyUsage=critical,digitalSignature,keyCertSign,cRLSign',
    'subjectKeyIdentifier=hash',
  ];
  return ['sh', '-c', SIGN_CERTIFICATE, 'sign', key, '', extensions.join('\n'), ...validity(lifetimeMs, nowMs)];
}

const configLineOf = ({ kind, value }: AlternativeName, index: number): string =>
  `${NAME_KEYS.get(kind)}.${index}=${value.replace(/[\\$#"'`]/g, '\\$&')}`;

/** Returns the start and the end of a certificate. It is dated back, so that a host whose clock is behind accepts it. */
function validity(lifetimeMs: number, nowMs: number): readonly string[] {
  const startMs = nowMs - Math.min(HOUR_MS, lifetimeMs / 10);
  const endMs = Math.min(startMs + lifetimeMs, Date.UTC(9999, 11, 31, 23, 59, 59));
  return [startMs, endMs].map(atMs => `${timestamp(atMs)}Z`);
}
