import type { X509Certificate } from 'node:crypto';
import { orUndefined } from '../core/limits/or-undefined.ts';
import { certificatesIn } from '../platforms/pki/authority.ts';

/** Loads `node:crypto` lazily, because the import takes 4 ms and most commands do not need it. */
const crypto = () => process.getBuiltinModule('node:crypto');

/** The properties of a member's certificate that determine whether clients and peers accept it. */
export interface Certificate {
  readonly file?: string | undefined;
  readonly authorityFile?: string | undefined;
  /** The SHA-256 fingerprint. */
  readonly fingerprint?: string;
  readonly issuer: string;
  readonly subject?: string;
  /** What the certificate may be used for, such as `servers and clients`. */
  readonly uses?: string;
  /** The algorithm and size of the key, such as `rsa 2048`. */
  readonly keyType?: string;
  /**
   * The expiry time of the trusted authority that issued the certificate. If there are several, the latest time is
   * used.
   */
  readonly authorityValidToMs?: number | undefined;
  /** The authority that the members trust. It is set only if that authority did not issue the certificate. */
  readonly wanted?: string | undefined;
  /** The trusted authorities, each as its name and the beginning of a digest of its key. */
  readonly trusted?: readonly string[];
  readonly validFromMs: number;
  readonly validToMs: number;
  /** The addresses and host names for which the certificate is valid. */
  readonly names: readonly string[];
  /** False if the private key does not match the certificate; absent if that could not be determined. */
  readonly keyFits?: boolean | undefined;
  /** True if the file of the private key is missing, or holds no complete key. */
  readonly lacksKey?: true | undefined;
}

export const NO_KEY = 'none';

/** False for the text of a key file that is empty or cut off. */
export const holdsPrivateKey = (pem: string): boolean => /-END .*PRIVATE KEY-/.test(pem);

/**
 * Parses a certificate from three PEM strings: the certificate itself, the certificates of the trusted authorities, and
 * the public key that openssl derived. That is `NO_KEY` if there is no private key to derive it from.
 */
export function readCertificate(own: string, authorities: string, publicKey: string): Certificate | undefined {
  const [certificate, ...between] = certificatesIn(own);
  if (!certificate) return undefined;
  const trusted = certificatesIn(authorities);
  const [authority] = trusted;
  const issued = [...trusted, ...between].some(one => isIssuedBy(certificate, one));
  const issuers = trusted.filter(one => [certificate, ...between].some(issued => isIssuedBy(issued, one)));
  const lacksKey = publicKey.trim() === NO_KEY || undefined;
  const keyFits = lacksKey ? false : fits(certificate, publicKey);
  return {
    fingerprint: certificate.fingerprint256,
    issuer: nameOf(certificate.issuer),
    subject: nameOf(certificate.subject),
    uses: usesOf(certificate),
    keyType: keyTypeOf(certificate),
    wanted: authority && !issued ? nameOf(authority.subject) : undefined,
    authorityValidToMs: issuers.length > 0 ? Math.max(...issuers.map(one => Date.parse(one.validTo))) : undefined,
    trusted: trusted.map(one => `${nameOf(one.subject)} (key ${keyDigest(one)})`),
    validFromMs: Date.parse(certificate.validFrom),
    validToMs: Date.parse(certificate.validTo),
    names: (certificate.subjectAltName ?? '').split(', ').map(name => name.replace(/^(DNS|IP Address):/, '')),
    keyFits,
    lacksKey,
  };
}

const USES: Readonly<Record<string, string>> = { '1.3.6.1.5.5.7.3.1': 'servers', '1.3.6.1.5.5.7.3.2': 'clients' };

function usesOf({ keyUsage }: X509Certificate): string {
  const uses = Object.entries(USES).filter(([id]) => keyUsage?.includes(id) ?? true);
  return uses.map(([, use]) => use).join(' and ') || 'neither servers nor clients';
}

function keyTypeOf(certificate: X509Certificate): string {
  try {
    const { asymmetricKeyType, asymmetricKeyDetails: details } = certificate.publicKey;
    return [asymmetricKeyType, details?.modulusLength ?? details?.namedCurve].filter(Boolean).join(' ');
  } catch {
    return 'unknown';
  }
}

function isIssuedBy(certificate: X509Certificate, authority: X509Certificate): boolean {
  return orUndefined(() => certificate.verify(authority.publicKey)) ?? false;
}

function fits(certificate: X509Certificate, publicKey: string): boolean | undefined {
  return orUndefined(() => certificate.publicKey.equals(crypto().createPublicKey(publicKey)));
}

const keyDigest = ({ publicKey }: X509Certificate): string =>
  crypto()
    .hash('sha256', publicKey.export({ type: 'spki', format: 'der' }))
    .slice(0, 8);

const nameOf = (distinguished = ''): string => distinguished.split('\n').join(', ').slice(0, 100);

/** A certificate may have been issued between the reading of the clock and that of its file. */
const JUST_ISSUED_MS = 15_000;

/**
 * Explains why others would reject this certificate from the member at `hosts`, as a phrase such as "expired on …".
 * Returns undefined if they would accept it.
 */
export function certificateFault(
  { issuer, wanted, validFromMs, validToMs, names, keyFits, lacksKey }: Certificate,
  hosts: readonly string[],
  nowMs: number,
): string | undefined {
  if (lacksKey) return 'has no private key: its file is missing, empty or cut off';
  if (keyFits === false) return 'does not match its private key';
  if (wanted === issuer) return `was not issued by the trusted authority, although both are named ${issuer}`;
  if (wanted !== undefined) return `was issued by ${issuer}, not by ${wanted}`;
  if (nowMs > validToMs) return `expired on ${dayOf(validToMs)}`;
  if (nowMs + JUST_ISSUED_MS < validFromMs) return `is not valid before ${dayOf(validFromMs)}`;
  const wrong = hosts.find(host => !isValidFor({ names }, host));
  if (wrong === undefined) return undefined;
  const listed = names.join(', ');
  return listed
    ? `is for ${listed}, not for ${wrong}`
    : `has no subject alternative names, so it is not valid for ${wrong}`;
}

/** IPv6 addresses are not compared, because they can be written in several ways. */
export const isValidFor = ({ names }: Pick<Certificate, 'names'>, host: string): boolean =>
  host.includes(':') || names.some(name => isFor(name, host));

/** True if a certificate with the alternative name `name` is valid for `host`. Case does not matter in host names. */
function isFor(name: string, host: string): boolean {
  const [own, wanted] = [name.toLowerCase(), host.toLowerCase().replace(/\.$/, '')];
  return own === wanted || (own.startsWith('*.') && wanted.slice(wanted.indexOf('.')) === own.slice(1));
}

const DAY_MS = 86_400_000;
const SHORT_LIFETIME_MS = 90 * DAY_MS;

/**
 * True if a certificate expires within `days`, or has expired. For a lifetime below 90 days the period shrinks in
 * proportion, so that 30 days become the last third of the lifetime. A certificate that has just been issued is never
 * due, because a renewal keeps the lifetime and would gain nothing.
 */
export function expiresWithin(
  { validFromMs, validToMs }: Pick<Certificate, 'validFromMs' | 'validToMs'>,
  days: number,
  nowMs: number,
): boolean {
  if (nowMs > validToMs) return true;
  const lifetimeMs = validToMs - validFromMs;
  const periodMs = days * DAY_MS * Math.min(1, lifetimeMs / SHORT_LIFETIME_MS);
  return validToMs - nowMs < periodMs && nowMs - validFromMs > Math.min(DAY_MS, lifetimeMs / 4);
}

/** Describes the expiry, for example `expires in 12 days, on 2027-01-04`. */
export const expiryText = ({ validToMs }: Certificate, nowMs: number): string => {
  const days = daysLeft({ validToMs }, nowMs);
  return `expires in ${days === 1 ? 'one day' : `${days} days`}, on ${dayOf(validToMs)}`;
};

export const daysLeft = ({ validToMs }: Pick<Certificate, 'validToMs'>, nowMs: number): number =>
  Math.floor((validToMs - nowMs) / DAY_MS);

export const dayOf = (atMs: number): string => new Date(atMs).toISOString().slice(0, 10);
