// Every certificate between a client and the data: those of the members, their authorities, and those of the clients.

import { CLOCK_LIMIT_MS } from '../../etcd/client/survey/member-data.ts';
import { type Certificate, certificateFault, dayOf, expiresWithin, expiryText } from '../certificate.ts';
import type { Finding } from '../finding.ts';
import type { NodeReport } from '../node-report.ts';
import type { ClientCertificate, NodeState } from '../situation.ts';
import { about, type Check, type Evidence, type ExaminedNode, examinedMembers, unexamined } from './check.ts';

const URGENT_DAYS = 7;
const SOON_DAYS = 30;
/** Replacing an authority takes planning. */
const AUTHORITY_DAYS = 90;
const DAY_MS = 86_400_000;

/** By which other members reach it. */
export function hostsOf({ address }: Pick<NodeState, 'address'>, { settings }: NodeReport): readonly string[] {
  const urls = settings.get('initial-advertise-peer-urls')?.split(',') ?? [];
  const hosts = urls.flatMap(url => URL.parse(url)?.hostname ?? []);
  return hosts.length > 0 ? hosts : [address];
}

interface Shown {
  readonly label: string;
  readonly certificate: Certificate | null;
  readonly hosts: readonly string[];
}

function certificatesOf(node: ExaminedNode): readonly Shown[] {
  const { name, report } = node;
  const { certificate, peerCertificate } = report;
  const hosts = hostsOf(node, report);
  // Clients may use another network than peers, and they have just connected or failed to.
  const server = { label: `the certificate of etcd on ${name}`, hosts: peerCertificate === undefined ? hosts : [] };
  const peer = { label: `the peer certificate of etcd on ${name}`, hosts };
  return [
    ...(certificate === undefined ? [] : [{ ...server, certificate }]),
    ...(peerCertificate === undefined ? [] : [{ ...peer, certificate: peerCertificate }]),
  ];
}

/** Why others refuse a member, or will within days. One finding at most: a renewal replaces all of its certificates. */
export function certificateObstacles(node: ExaminedNode, { nowMs }: Evidence): readonly Finding[] {
  const { report, clockOffsetMs } = node;
  const faults = certificatesOf(node).flatMap(({ label, certificate, hosts }): readonly Finding[] => {
    // Where the data are missing too, the node was installed anew.
    if (!certificate) return report.data.owner ? [{ kind: 'certificate-wrong', text: `${label} is missing` }] : [];
    // A wrong clock has a finding of its own.
    const clockMs = Math.abs(clockOffsetMs) > CLOCK_LIMIT_MS ? nowMs : report.clockMs;
    if ((certificate.authorityValidToMs ?? clockMs) < clockMs)
      return [authority('authority-expired', node, certificate)];
    const isUrgent = expiresWithin(certificate, URGENT_DAYS, clockMs);
    const fault = certificateFault(certificate, hosts, clockMs) ?? (isUrgent && expiryText(certificate, clockMs));
    return fault ? [{ kind: 'certificate-wrong', text: `${label} ${fault}` }] : [];
  });
  return faults.slice(0, 1);
}

function authority(kind: 'authority-expired' | 'authority-expires', node: NodeState, of: Certificate): Finding {
  const when = `${kind === 'authority-expired' ? 'expired' : 'expires'} on ${dayOf(of.authorityValidToMs ?? 0)}`;
  const shared = (nodes: readonly string[]) => ({
    text: `the certificate authority of etcd (${of.issuer}) ${when}: ${of.authorityFile ?? 'its file'} on ${nodes.join(', ')}`,
    hint: 'Issue its certificate again with the same key and subject, so that all other certificates stay valid. Put it in place on every member and client, and restart them',
  });
  return { kind, ...shared([node.name]), shared };
}

export const checkCertificates: Check = evidence => {
  const members = examinedMembers(evidence);
  const clients = evidence.clientCertificates ?? [];
  const own = members.flatMap(({ member, node }) =>
    expiring(node, evidence).map(one => ({ ...one, ...about(member) })),
  );
  const all = [...members.flatMap(({ node }) => certificatesOf(node)), ...clients];
  const ends = all.flatMap(({ certificate }) => [certificate?.validToMs ?? [], certificate?.authorityValidToMs ?? []]);
  return {
    findings: [...own, ...clients.flatMap(client => ofClient(client, evidence.nowMs))],
    gaps: unexamined(evidence),
    proof:
      all.length === 0
        ? 'etcd uses no certificates'
        : `${all.length} of members and clients, and their authority, are valid until ${dayOf(Math.min(...ends.flat()))} or longer`,
  };
};

function expiring(node: ExaminedNode, evidence: Evidence): readonly Finding[] {
  if (certificateObstacles(node, evidence).length > 0) return [];
  const { nowMs } = evidence;
  const found = certificatesOf(node).flatMap(({ label, certificate }): readonly Finding[] => {
    if (!certificate) return [];
    const leftMs = (certificate.authorityValidToMs ?? Number.POSITIVE_INFINITY) - nowMs;
    const shared = (nodes: readonly string[]) => ({
      text: `the certificates of etcd on ${nodes.join(', ')} expire within ${SOON_DAYS} days`,
    });
    const text = `${label} ${expiryText(certificate, nowMs)}`;
    return [
      ...(expiresWithin(certificate, SOON_DAYS, nowMs) ? [{ kind: 'certificate-expires' as const, text, shared }] : []),
      ...(leftMs < AUTHORITY_DAYS * DAY_MS ? [authority('authority-expires', node, certificate)] : []),
    ];
  });
  return [...new Map(found.map(finding => [finding.kind, finding])).values()];
}

function ofClient({ client, node, certificate }: ClientCertificate, nowMs: number): readonly Finding[] {
  const label = `the certificate with which ${client} on ${node} logs in to etcd (${certificate.file})`;
  const fault = certificateFault(certificate, [], nowMs);
  const hint = `Without the key of the authority, have a new one issued, then restart ${client} if it runs`;
  if (fault !== undefined) return [{ kind: 'client-certificate-wrong', text: `${label} ${fault}`, hint }];
  if (!expiresWithin(certificate, SOON_DAYS, nowMs)) return [];
  return [{ kind: 'client-certificate-expires', text: `${label} ${expiryText(certificate, nowMs)}`, hint }];
}
