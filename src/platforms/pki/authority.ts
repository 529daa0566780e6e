// Reads certificates, and finds the private key of an authority.

import type { X509Certificate } from 'node:crypto';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { orUndefined } from '../../core/limits/or-undefined.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readCommand } from '../../host/read-command.ts';
import { scriptOutput } from '../../host/script-output.ts';
import { LIST_PUBLIC_KEYS } from '../../host/scripts/tls.ts';
import { isSignedBy, parseCertificate } from './signatures.ts';

const crypto = () => process.getBuiltinModule('node:crypto');

/** A certificate authority that the members trust, with the location of its private key. */
export interface Authority {
  readonly host: string;
  readonly key: string;
  /** The CA certificate, in PEM format. */
  readonly certificate: string;
}

export function certificatesIn(pem: string): readonly X509Certificate[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  return orUndefined(() => blocks.map(parseCertificate)) ?? [];
}

/**
 * Derives the public key from a private key file, in PEM format. Returns an empty string if the key is missing or needs
 * a passphrase.
 */
export async function readPublicKey(probe: Probe, key: string): Promise<string> {
  const out = await probe.read(readCommand(['openssl', 'pkey', '-passin', 'pass:', '-pubout', '-in', key]));
  return out.code === 0 ? out.stdout : '';
}

/** Like `readPublicKey`, for several files with one command. The result is keyed by their paths. */
export async function readPublicKeys(probe: Probe, keys: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const out = await probe.read(readCommand(['sh', '-c', LIST_PUBLIC_KEYS, 'list', ...keys]));
  const parts = scriptOutput(out, `the keys on ${probe.name}`).split(/^==\n/m);
  return new Map(keys.map((key, at) => [key, parts[at] ?? '']));
}

/**
 * Returns where to search for the key of the CA certificate `path`: the place set in the inventory, or else next to the
 * certificate, on this machine and on the members.
 */
export function authorityPlaces(probe: Probe, path: string): { hosts: readonly string[]; keys: readonly string[] } {
  const [host, key] = [probe.setting('etcd_ca_host'), probe.setting('etcd_ca_key')];
  const here = probe.hostAt('localhost') ?? [];
  return {
    hosts: host === undefined ? [here, probe.group(probe.cluster.group)].flat() : [host],
    keys: key === undefined ? keysBeside(path) : [key],
  };
}

/** Returns the usual paths of the key of the certificate `path`. */
export function keysBeside(path: string): readonly string[] {
  const stem = path.replace(/\.(pem|crt|cert)$/, '');
  return [`${stem}-key.pem`, `${stem}.key`];
}

/**
 * During a rotation, two files are kept next to the CA key: `.next` holds the new key, and `.rotation` holds the new CA
 * certificate followed by the old one.
 */
export const nextKeyOf = (key: string): string => `${key}.next`;
export const recordOf = (key: string): string => `${key}.rotation`;

/**
 * Searches the hosts for the private key of one of the `trusted` authorities, which are in the file `path`. It prefers
 * the one that has issued `like`, so that a renewal in the middle of a rotation does not go back to the old authority.
 */
export async function findAuthority(
  probe: Probe,
  path: string,
  trusted: string,
  like?: X509Certificate,
): Promise<Authority | undefined> {
  const { hosts, keys } = authorityPlaces(probe, path);
  const candidates = certificatesIn(trusted);
  const issuers = candidates.filter(one => like !== undefined && isSignedBy(like, one));
  let other: Authority | undefined;
  for (const host of hosts) {
    for (const key of candidates.length > 1 ? [...keys.map(nextKeyOf), ...keys] : keys) {
      const publicKey = await readPublicKey(otherHost(probe, host), key).catch(error => {
        if (error instanceof Failure && error.code === 'no-hosts') throw error;
        rethrowUnlessFailure(error);
        return '';
      });
      const own = candidates.find(one => isKeyOf(one, publicKey));
      if (!own) continue;
      const authority = { host, key, certificate: own.toString() };
      if (issuers.includes(own) || (issuers.length === 0 && keys.includes(key))) return authority;
      if (keys.includes(key)) other ??= authority;
    }
  }
  return other;
}

/** True if `publicKey`, as `readPublicKey` returns it, is that of the certificate. */
export const isKeyOf = (certificate: X509Certificate | undefined, publicKey: string): boolean =>
  publicKey !== '' && certificate?.publicKey.equals(crypto().createPublicKey(publicKey)) === true;
