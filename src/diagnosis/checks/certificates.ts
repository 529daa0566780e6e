// Checks the certificates of the members, their authorities and the clients.

import { joinAdvice } from '../../core/commands/advice.ts';
import { offer } from '../../core/commands/choice.ts';
import { onNode, shellCommand, shellQuote } from '../../core/manual-steps.ts';
import { CLOCK_LIMIT_MS } from '../../etcd/client/survey/member-data.ts';
import {
  type Certificate,
  certificateFault,
  dayOf,
  expiresWithin,
  expiryText,
  isValidFor,
} from '../../facts/certificate.ts';
import { hostsOf, type NodeReport } from '../../facts/host/node-report.ts';
import { platformOf, supports } from '../../platforms/registry.ts';
import { whereSettingsAre } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { ClientCertificate, NodeState } from '../situation.ts';
import { awaitsResume } from '../unfinished-run.ts';
import {
  type Check,
  type ClusterEvidence,
  describeUnexamined,
  type ExaminedNode,
  examinedMembers,
  memberReference,
} from './check.ts';
import { changedTraits } from './clues/changes.ts';
import { compareWithOthers, differencesOf } from './clues/differences.ts';
import { AUTHORITY_DAYS, SOON_DAYS, unreadKubernetesCertificates } from './control-plane.ts';

const URGENT_DAYS = 7;
const DAY_MS = 86_400_000;

interface Shown {
  readonly flag: string;
  readonly label: string;
  readonly certificate: Certificate | null;
  readonly hosts: readonly string[];
}

function certificatesOf(node: ExaminedNode): readonly Shown[] {
  const { name, report } = node;
  const { certificate, peerCertificate } = report;
  const hosts = hostsOf(node, report);
  // A separate server certificate is not checked against the peer addresses. Clients may use another network, and their
  // connections have just tested it.
  const server = { label: `the certificate of etcd on ${name}`, hosts: peerCertificate === undefined ? hosts : [] };
  const peer = { label: `the peer certificate of etcd on ${name}`, hosts };
  return [
    ...(certificate === undefined ? [] : [{ ...server, flag: '--cert-file', certificate }]),
    ...(peerCertificate === undefined ? [] : [{ ...peer, flag: '--peer-cert-file', certificate: peerCertificate }]),
  ];
}

/**
 * Reports why a member's certificates are rejected, or will be within days. Returns at most one finding, because a
 * renewal replaces all of them.
 */
export function certificateObstacles(node: ExaminedNode, evidence: ClusterEvidence): readonly Finding[] {
  const { nowMs } = evidence;
  const { report, clockOffsetMs } = node;
  const foreign = foreignAuthority(node, evidence);
  if (foreign) return [foreign];
  if (hasAuthorityForClients(report)) return distrustsItself(node, evidence);
  const faults = certificatesOf(node).flatMap((shown): readonly Finding[] => {
    const { label, certificate, hosts } = shown;
    // If the data are missing too, the node was reinstalled, so the missing certificate is not reported.
    if (!certificate) return report.data.owner ? [missingCertificate(shown, node, evidence)] : [];
    // A wrong clock has a finding of its own.
    const clockMs = Math.abs(clockOffsetMs) > CLOCK_LIMIT_MS ? nowMs : report.clockMs;
    if ((certificate.authorityValidToMs ?? clockMs) < clockMs)
      return [authority('authority-expired', node, certificate)];
    const isUrgent = expiresWithin(certificate, URGENT_DAYS, clockMs);
    const fault = certificateFault(certificate, hosts, clockMs) ?? (isUrgent && expiryText(certificate, clockMs));
    if (!fault) return [];
    const text = `${label} ${fault}`;
    const ofSetting = certificate.keyFits === false ? wrongFileSetting(text, node, evidence) : undefined;
    return [ofSetting ?? withOtherNames(text, certificate, node, evidence) ?? { kind: 'certificate-wrong', text }];
  });
  return faults.slice(0, 1);
}

/** Returns the files of a member's certificates that lack the address at which its peers are to reach it. */
export const certificatesForOthers = (node: ExaminedNode): readonly string[] =>
  certificatesOf(node).flatMap(({ certificate, hosts }) =>
    certificate?.file !== undefined && hosts.some(host => !isValidFor(certificate, host)) ? certificate.file : [],
  );

/** If a renewal keeps the names of a certificate, one that lacks the member's address must be created anew. */
function withOtherNames(
  text: string,
  certificate: Certificate,
  node: ExaminedNode,
  { site }: ClusterEvidence,
): Finding | undefined {
  const address = hostsOf(node, node.report).find(host => !isValidFor(certificate, host));
  const create = address && platformOf(site.cluster).advice.createCertificates?.(address);
  if (!create) return undefined;
  return { kind: 'cannot-start', text, command: onNode(node, create), note: 'A renewal would keep the old names' };
}

/**
 * True if quorate can issue certificates on this platform. It cannot if the platform issues them itself, because the
 * platform then also keeps the CA's key.
 */
export function issuesCertificates({ site }: Pick<ClusterEvidence, 'site'>): boolean {
  return supports(site.cluster, 'rotate-authority');
}

/** True if clients have an authority of their own, and the server certificate comes from the one that the peers trust. */
function hasAuthorityForClients({ certificate, peerCertificate, clockMs }: NodeReport): boolean {
  if (!certificate?.wanted || !peerCertificate || peerCertificate.file !== certificate.file) return false;
  return !certificateFault(peerCertificate, [], clockMs) && !expiresWithin(peerCertificate, URGENT_DAYS, clockMs);
}

function distrustsItself({ name, report }: ExaminedNode, { cluster }: ClusterEvidence): readonly Finding[] {
  if (cluster.members.some(({ node, health }) => node === name && health === 'healthy')) return [];
  return [
    {
      kind: 'clients-blocked',
      text: `etcd on ${name} trusts only ${report.certificate?.wanted} for clients, so it refuses its own certificate, which its gateway and quorate's etcdctl use`,
      note: `Append ${report.peerCertificate?.authorityFile} to ${report.certificate?.authorityFile} and restart etcd, on one member at a time; or give quorate a client's certificate with etcdctl_cert and etcdctl_key`,
    },
  ];
}

const FILE_FLAG = /^--(peer-)?(cert|key)-file$/;

/**
 * Blames the setting instead of a missing or unfitting certificate, if the member was given other files since the last
 * healthy check, or has other ones than the others. A renewal would move good files aside, and not help.
 */
function wrongFileSetting(text: string, node: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  const odd = compareWithOthers(node, evidence).filter(({ agreeing }) => agreeing > 1);
  const suspect = [...changedTraits(node, evidence), ...odd].find(({ trait }) => FILE_FLAG.test(trait));
  if (!suspect) return undefined;
  const note = `Unless you meant that file and can put the right one there, correct this setting first: ${suspect.text}`;
  const advice = joinAdvice(note, whereSettingsAre(node, evidence));
  return { kind: 'option-wrong', text, evidence: differencesOf(node, evidence), ...advice };
}

function missingCertificate({ label, flag }: Shown, node: ExaminedNode, evidence: ClusterEvidence): Finding {
  const text = `${label} is missing, or is no certificate`;
  const [address = node.address] = hostsOf(node, node.report);
  const create = platformOf(evidence.site.cluster).advice.createCertificate?.(
    node.report.traits.get(flag) ?? '',
    address,
  );
  const byPlatform: Finding = create
    ? { kind: 'cannot-start', text, command: onNode(node, create), note: 'If you have a copy, put that back instead' }
    : { kind: 'certificate-wrong', text };
  return wrongFileSetting(text, node, evidence) ?? byPlatform;
}

/** Returns a finding if a member trusts none of the certificate authorities that most members trust. */
function foreignAuthority(node: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  const nodes = examinedMembers(evidence).map(one => one.node);
  for (const use of ['certificate', 'peerCertificate'] as const) {
    const trustedOn = ({ report }: ExaminedNode): readonly string[] => report[use]?.trusted ?? [];
    const agree = (a: ExaminedNode, b: ExaminedNode): boolean => trustedOn(a).some(one => trustedOn(b).includes(one));
    const model = nodes.find(
      one => nodes.filter(other => agree(one, other)).length * 2 > evidence.cluster.members.length,
    );
    const [source, file] = [model, node].map(one => one?.report[use]?.authorityFile);
    if (!model || agree(node, model) || source === undefined || file === undefined) continue;
    const replace = `new=$(mktemp) && cat > $new && test -s $new && install -b -m 644 $new ${shellQuote(file)}`;
    return {
      kind: 'authority-differs',
      text: `${file} on ${node.name} does not have the certificate authority of the other members`,
      evidence: [node, model].map(one => `${one.name} trusts ${trustedOn(one).join(', ') || 'nobody'}`),
      command: `${onNode(model, shellCommand(['cat', source]))} | ${onNode(node, replace)}`,
      note: `Copy that file from ${model.name}. The old one is kept as ${file}~`,
    };
  }
  return undefined;
}

export function unfinishedRotation(evidence: ClusterEvidence): readonly Finding[] {
  const { rotation, lock } = evidence;
  if (!rotation || lock || awaitsResume(evidence)) return [];
  const text = `a change of the certificate authority was begun and not completed: ${rotation.host} still has ${rotation.path}`;
  const { inputs } = rotation;
  const playbook = 'rotate-authority';
  if (inputs?.extend) return [{ kind: 'rotation-unfinished', text, command: { playbook, inputs } }];
  // Dropping the old authority locks out the clients that quorate cannot see, so a person has to decide when.
  const choices = [
    offer('If its first run did not end, repeat it', { playbook, inputs }),
    offer('Once all other clients have new certificates', { playbook, inputs: { ...inputs, drop_old: true } }),
  ];
  return [{ kind: 'rotation-unfinished', text, choices }];
}

function authority(kind: 'authority-expired' | 'authority-expires', node: NodeState, of: Certificate): Finding {
  const when = `${kind === 'authority-expired' ? 'expired' : 'expires'} on ${dayOf(of.authorityValidToMs ?? 0)}`;
  const shared = (nodes: readonly string[]) => ({
    text: `the certificate authority of etcd (${of.issuer}) ${when}: ${of.authorityFile ?? 'its file'} on ${nodes.join(', ')}`,
    note: 'Issue its certificate again with the same key and subject, so that all other certificates stay valid. Put it in place on every member and client, and restart them',
  });
  return { kind, ...shared([node.name]), shared };
}

export const checkCertificates: Check = evidence => {
  const members = examinedMembers(evidence);
  const clients = evidence.clientCertificates ?? [];
  const all = [...members.flatMap(({ node }) => certificatesOf(node)), ...clients];
  const ends = all.flatMap(({ certificate }) =>
    [certificate?.validToMs ?? [], certificate?.authorityValidToMs ?? []].flat(),
  );
  return {
    gaps: [...describeUnexamined(evidence), ...unreadKubernetesCertificates(evidence)],
    proof:
      ends.length === 0
        ? 'etcd uses no certificates'
        : `${all.length} certificates of members and clients, and their authority, are valid until ${dayOf(Math.min(...ends))} or longer`,
  };
};

export const expiringCertificates = (evidence: ClusterEvidence): readonly Finding[] =>
  examinedMembers(evidence).flatMap(({ member, node }) =>
    expiring(node, evidence).map(one => ({ ...one, ...memberReference(member) })),
  );

export const clientCertificateFaults = (evidence: ClusterEvidence): readonly Finding[] =>
  (evidence.clientCertificates ?? []).flatMap(client => ofClient(client, evidence));

function expiring(node: ExaminedNode, evidence: ClusterEvidence): readonly Finding[] {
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

function ofClient(
  { client, node, certificate }: ClientCertificate,
  { nowMs, site }: ClusterEvidence,
): readonly Finding[] {
  const label = `the certificate with which ${client} on ${node} logs in to etcd (${certificate.file})`;
  const fault = certificateFault(certificate, [], nowMs);
  // If the playbook turns out to lack the key of the authority, it says so itself.
  const note = issuesCertificates({ site }) ? undefined : `Have a new one issued, then restart ${client} if it runs`;
  if (fault !== undefined) return [{ kind: 'client-certificate-wrong', text: `${label} ${fault}`, note }];
  if (!expiresWithin(certificate, SOON_DAYS, nowMs)) return [];
  return [{ kind: 'client-certificate-expires', text: `${label} ${expiryText(certificate, nowMs)}`, note }];
}
