// Asks a running member which certificate it presents and which authorities it has loaded. Its files cannot tell that.

import type { X509Certificate } from 'node:crypto';
import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import type { CertificateFiles, EtcdSettings } from '../../etcd/model/settings.ts';
import { withoutReadCache } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { READ_HANDSHAKE } from '../../host/scripts/tls.ts';
import { certificatesIn } from './authority.ts';
import type { Side } from './holders.ts';

export interface Handshake {
  readonly side: Side;
  /** The files that the member's settings name for this side. */
  readonly files: CertificateFiles;
  readonly certificate: X509Certificate;
  /** The names of the authorities from which the member accepts certificates; empty if it asks for none. */
  readonly accepted: readonly string[];
}

const NO_OPENSSL = 127;

/**
 * Opens a new connection from a member's host to each of its sides that uses TLS. Throws Failure `task-failed` if the
 * member presents no certificate, and `unknown-state` if the host has no openssl.
 */
export async function readHandshakes(probe: Probe, settings: EtcdSettings): Promise<readonly Handshake[]> {
  const found: Handshake[] = [];
  for (const side of ['clients', 'peers'] as const) {
    const files = side === 'peers' ? settings.peerCertificate : settings.serverCertificate;
    const urls = urlsOf(settings, side).filter(({ protocol }) => protocol === 'https:');
    if (files.cert === undefined || urls.length === 0) continue;
    const caller = side === 'peers' ? settings.peerClientCertificate : settings.clientCertificate;
    found.push({
      side,
      files,
      ...(await connect(withoutReadCache(probe), urls, caller.cert === undefined ? files : caller)),
    });
  }
  return found;
}

/** Returns the URLs at which a member can be reached from its own host: those that it listens on, and advertises. */
export function urlsOf({ values, peerUrls, clientUrls }: EtcdSettings, side: Side): readonly URL[] {
  const listening = values.get(side === 'peers' ? 'listen-peer-urls' : 'listen-client-urls')?.value.split(',') ?? [];
  return [...listening, ...(side === 'peers' ? peerUrls : clientUrls)]
    .flatMap(url => URL.parse(url) ?? [])
    .filter(({ hostname }) => hostname !== '0.0.0.0' && hostname !== '[::]');
}

async function connect(probe: Probe, urls: readonly URL[], { cert = '', key = '' }: CertificateFiles) {
  const addresses = [...new Set(urls.map(({ hostname, port }) => `${hostname}:${port || 443}`))];
  for (const address of addresses) {
    const { code, stdout } = await probe.read(readCommand(['sh', '-c', READ_HANDSHAKE, 'connect', address, cert, key]));
    if (code === NO_OPENSSL)
      throw new Failure('unknown-state', `the certificate that etcd on ${probe.name} presents cannot be checked`, {
        note: `install openssl on ${probe.name}`,
      });
    const [certificate] = certificatesIn(stdout);
    const [, names = ''] = stdout.split('Acceptable client certificate CA names\n');
    if (certificate) return { certificate, accepted: names.split('\n').filter(line => line.includes('=')) };
  }
  const message = `etcd on ${probe.name} presents no certificate to a new connection at ${addresses.join(' or ')}`;
  throw new Failure('task-failed', message, { choices: [seeStatus('To see why')] });
}

/** True if the member has named this authority among those that it accepts. */
export function accepts({ accepted }: Handshake, authority: X509Certificate): boolean {
  // The versions of openssl differ in how they punctuate a name, and in how they escape other characters than ASCII.
  const plain = (name: string): string => name.replace(/\\x?[89A-F][0-9A-F]|[^A-Za-z0-9]/g, '');
  return accepted.some(name => plain(name) === plain(authority.subject));
}
