// A rotation meets the same few certificates hundreds of times, so each is parsed once, and each signature is checked once.
import type { X509Certificate } from 'node:crypto';

/** Bounds the memory of a process that meets many clusters. */
const MAX_CERTIFICATES = 1000;

const parsed = new Map<string, X509Certificate>();
const verdicts = new WeakMap<X509Certificate, WeakMap<X509Certificate, boolean>>();

/** Parses one certificate in PEM format. Throws if it is invalid. */
export function parseCertificate(pem: string): X509Certificate {
  const known = parsed.get(pem);
  if (known) return known;
  if (parsed.size >= MAX_CERTIFICATES) parsed.clear();
  const certificate = new (process.getBuiltinModule('node:crypto').X509Certificate)(pem);
  parsed.set(pem, certificate);
  return certificate;
}

export function isSignedBy(certificate: X509Certificate, authority: X509Certificate): boolean {
  const known = verdicts.get(certificate) ?? new WeakMap<X509Certificate, boolean>();
  const verdict = known.get(authority) ?? certificate.verify(authority.publicKey);
  verdicts.set(certificate, known.set(authority, verdict));
  return verdict;
}
