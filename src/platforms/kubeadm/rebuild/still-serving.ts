// Asks the addresses in a copy whether the old control plane still serves. In a drill it does, although the inventory
// does not list it, and the new node would register there with valid certificates.

import type { X509Certificate } from 'node:crypto';
import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import type { Member } from '../../../etcd/model/cluster.ts';
import { readCommand } from '../../../host/read-command.ts';
import { readText } from '../../../host/read-file.ts';
import { READ_HANDSHAKE } from '../../../host/scripts/tls.ts';
import { certificatesIn } from '../../pki/authority.ts';
import { flagOf, type OldNode } from './old-node.ts';

type NewHost = Pick<Probe, 'name' | 'read' | 'readFile'>;

const NO_OPENSSL = 127;

/** The certificates that an interrupted rebuild has issued on the new node, with which it may serve already. */
const OWN_CERTIFICATES = ['apiserver', 'etcd/server', 'etcd/peer'];

const addressOf = ({ hostname, port }: URL): string => `${hostname}:${port || 443}`;

/**
 * Throws Failure `task-failed` if the old endpoint, or an old member or its API server, presents a certificate of the old
 * authorities to the new node. An open port proves nothing, because a load balancer outlives its servers.
 */
export async function checkNothingServes(
  host: NewHost,
  old: OldNode,
  { members, isBegun }: { readonly members: readonly Member[]; readonly isBegun: boolean },
): Promise<void> {
  const ofEtcd = [...old.etcd.peerUrls, ...members.flatMap(({ peerUrls, clientUrls }) => [...peerUrls, ...clientUrls])];
  const urls = ofEtcd.flatMap(url => URL.parse(url) ?? []);
  const apiPort = flagOf(old.apiServer, 'secure-port') ?? '6443';
  const addresses = [
    ...new Set([addressOf(old.server), ...urls.flatMap(url => [addressOf(url), `${url.hostname}:${apiPort}`])]),
  ];
  const own = await Promise.all(
    (isBegun ? OWN_CERTIFICATES : []).map(name => readText(host, `${old.certificatesDir}/${name}.crt`)),
  );
  const ownFingerprints = own.map(text => certificateIn(text ?? '')?.fingerprint256);
  const isOld = (certificate: X509Certificate | undefined): boolean =>
    certificate !== undefined &&
    !ownFingerprints.includes(certificate.fingerprint256) &&
    [old.authority, old.etcdAuthority].some(({ publicKey }) => certificate.verify(publicKey));

  const presented = await Promise.all(addresses.map(address => certificateAt(host, address)));
  const serving = addresses.filter((_, i) => isOld(presented[i]));
  if (serving.length === 0) return;
  throw new Failure(
    'task-failed',
    `the control plane is not gone: ${host.name} still reaches it at ${serving.join(', ')}`,
    {
      note: 'for a drill, use a network from which the old nodes and the old endpoint cannot be reached',
      choices: [seeStatus('If it is only damaged, recover it with its own inventory')],
    },
  );
}

async function certificateAt(host: NewHost, address: string): Promise<X509Certificate | undefined> {
  const { code, stdout } = await host.read(readCommand(['sh', '-c', READ_HANDSHAKE, 'connect', address, '', '']));
  if (code !== NO_OPENSSL) return certificateIn(stdout);
  throw new Failure('unknown-state', `${host.name} cannot check whether the old control plane still serves`, {
    note: `install openssl on ${host.name}`,
  });
}

const certificateIn = (text: string): X509Certificate | undefined => certificatesIn(text)[0];
