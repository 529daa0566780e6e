// Simulates the TLS handshake of a new connection. Keys and issuers are checked, but not dates and names. Connections
// that are open already, and those of etcdctl, are not affected.
import type { X509Certificate } from 'node:crypto';
import { certificatesIn, isKeyOf } from '../platforms/pki/authority.ts';
import { publicKeyOf } from './certificates.ts';
import type { Disk } from './disk.ts';
import type { Machine } from './machine.ts';

/** The TLS configuration of one port of a running etcd. */
interface ServerTls {
  /** Undefined if etcd cannot load its certificate and its key. */
  readonly certificate: X509Certificate | undefined;
  readonly authorities: readonly X509Certificate[];
}

/** Caches a function of file contents, because parsing them would take much of a simulated run's time. */
function cached<Result>(compute: (...texts: readonly string[]) => Result): typeof compute {
  const results = new Map<string, { readonly result: Result }>();
  return (...texts) => {
    const found = results.get(texts.join('\0')) ?? { result: compute(...texts) };
    results.set(texts.join('\0'), found);
    return found.result;
  };
}

const parse = cached((text = '') => certificatesIn(text));
const loadPair = cached((cert = '', key = '') => {
  const [certificate] = parse(cert);
  return isKeyOf(certificate, publicKeyOf(key) ?? '') ? certificate : undefined;
});
const isIssued = cached((cert = '', authorities = '') =>
  parse(authorities).some(one => parse(cert)[0]?.verify(one.publicKey)),
);

/** Returns the numbered backups of a file, the newest first. */
export function backupsOf(disk: Disk, path: string): readonly string[] {
  let count = 0;
  while (disk.find(`${path}.~${count + 1}~`)) count += 1;
  return Array.from({ length: count }, (_, index) => `${path}.~${count - index}~`);
}

/** etcd reads its certificate for each connection, but its authorities only at its start. */
export function tlsAt({ disk, etcdFlags, etcdStartedAtMs, server }: Machine, url: string): ServerTls | undefined {
  const isForPeers = server?.settings.peerUrls.some(one => new URL(one).port === new URL(url).port);
  const [cert, key = '', authority = ''] = ['cert-file', 'key-file', 'trusted-ca-file'].map(flag =>
    etcdFlags.get(isForPeers ? `peer-${flag}` : flag),
  );
  if (cert === undefined) return undefined;
  const versions = [authority, ...backupsOf(disk, authority)];
  const loaded = versions.find(version => (disk.find(version)?.modifiedAtMs ?? 0) <= etcdStartedAtMs);
  return {
    certificate: loadPair(disk.text(cert) ?? '', disk.text(key) ?? ''),
    authorities: parse(disk.text(loaded ?? authority) ?? ''),
  };
}

/** Returns the exit status and the message of curl if a client with these files fails, and otherwise undefined. */
export function handshakeError(
  disk: Disk,
  files: Readonly<Record<'authority' | 'cert' | 'key', string>>,
  { certificate, authorities }: ServerTls,
): string | undefined {
  const [trusted, cert, key] = [files.authority, files.cert, files.key].map(path => disk.text(path));
  if (cert !== undefined && !loadPair(cert, key ?? '')) return '58 unable to set private key file';
  if (!certificate) return '35 tlsv1 alert internal error';
  if (trusted !== undefined && !isIssued(String(certificate), trusted))
    return '60 SSL certificate problem: unable to get local issuer certificate';
  const isRejected = cert !== undefined && authorities.length > 0 && !isIssued(cert, authorities.join(''));
  return isRejected ? '56 tlsv1 alert unknown ca' : undefined;
}
