// Checks whether quorate can run playbooks on the cluster.

import { offer } from '../../core/commands/choice.ts';
import type { Finding } from '../finding.ts';
import type { ClusterEvidence } from './check.ts';

export function deniedAccess(evidence: ClusterEvidence): Finding | undefined {
  if (evidence.authentication !== 'denied') return undefined;
  return {
    kind: 'access-denied',
    text: 'authentication is on in etcd, and the certificate of etcdctl does not belong to a user who may read keys',
    evidence: certificatesOfEtcdctl(evidence),
    note: "As etcd's user root, add a user with the common name of that certificate, and grant it the role root",
  };
}

export function lockFindings({ lock, brokenLock }: ClusterEvidence): readonly Finding[] {
  const broken = brokenLock ? [lockBroken(brokenLock)] : [];
  if (!lock) return broken;
  const text = `${lock.who} has been changing this cluster since ${new Date(lock.sinceMs).toISOString()}, in the run ${lock.run}`;
  const choices = lock.remove === undefined ? [] : [offer('Only if it is dead, remove its lock', lock.remove)];
  return [{ kind: 'run-active', text, note: 'Wait until it has ended', choices, isLast: true }, ...broken];
}

/** The certificates of members are not among those of the clients, although etcdctl may use them. */
function certificatesOfEtcdctl({ clientCertificates = [], nodes }: ClusterEvidence): readonly string[] {
  const own = clientCertificates.filter(({ client }) => client === 'etcdctl');
  if (own.length > 0) return own.map(({ node, certificate }) => `etcdctl on ${node} uses ${certificate.file}`);
  return nodes.flatMap(({ name, report }) => {
    const file = (report?.peerCertificate ?? report?.certificate)?.file;
    return file === undefined ? [] : [`on ${name}, quorate gives etcdctl a certificate of the member, such as ${file}`];
  });
}

function lockBroken({ remove, expiresS }: NonNullable<ClusterEvidence['brokenLock']>): Finding {
  const text = 'the key that locks the membership in etcd was not written by quorate, and blocks every run';
  if (expiresS === undefined) return { kind: 'lock-broken', text, command: remove };
  const choices = [offer('If it stays, find out who writes it, or remove it', remove)];
  return { kind: 'lock-broken', text, note: `It expires in ${expiresS} s unless somebody renews it`, choices };
}
