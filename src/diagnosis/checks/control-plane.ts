// Checks what a control plane of kubeadm needs besides a working etcd.
import { type AdvisedNode, shellCommand } from '../../core/manual-steps.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';
import { dayOf, expiresWithin } from '../../facts/certificate.ts';
import { onNode } from '../commands.ts';
import type { KubernetesCertificate } from '../evidence/control-plane.ts';
import type { Finding, FindingKind } from '../finding.ts';
import { type ClusterEvidence, type ExaminedNode, nodeNamed } from './check.ts';

export const SOON_DAYS = 30;
/** The warning period for an expiring certificate authority is longer, because replacing one takes planning. */
export const AUTHORITY_DAYS = 90;

export function kubernetesCertificates({ provisions = [], nowMs }: ClusterEvidence): readonly Finding[] {
  return provisions.flatMap(({ node, certificates }) => {
    const all = (certificates && valueIfRead(certificates)) ?? [];
    const due = all.filter(one => expiresWithin(one, one.isAuthority ? AUTHORITY_DAYS : SOON_DAYS, nowMs));
    const [leaves, authorities] = [false, true].map(wanted => due.filter(({ isAuthority }) => isAuthority === wanted));
    return [...aboutLeaves(node, leaves ?? [], nowMs), ...aboutAuthorities(node, authorities ?? [], nowMs)];
  });
}

export const unreadKubernetesCertificates = ({ provisions = [] }: ClusterEvidence): readonly string[] =>
  provisions.flatMap(({ node, certificates }) =>
    certificates && 'why' in certificates
      ? [`the certificates of Kubernetes on ${node} were not read: ${certificates.why}`]
      : [],
  );

const firstEndOf = (certificates: readonly KubernetesCertificate[]): number =>
  Math.min(...certificates.map(({ validToMs }) => validToMs));

function describeEnd(certificates: readonly KubernetesCertificate[], nowMs: number): string {
  const endMs = firstEndOf(certificates);
  return `${endMs < nowMs ? 'expired' : 'expire'} on ${dayOf(endMs)}: ${certificates.map(({ name }) => name).join(', ')}`;
}

function aboutLeaves(node: string, due: readonly KubernetesCertificate[], nowMs: number): readonly Finding[] {
  if (due.length === 0) return [];
  const kind = firstEndOf(due) < nowMs ? 'kubernetes-certificate-expired' : 'kubernetes-certificate-expires';
  return [{ kind, node, text: `certificates of Kubernetes on ${node} ${describeEnd(due, nowMs)}` }];
}

function aboutAuthorities(node: string, due: readonly KubernetesCertificate[], nowMs: number): readonly Finding[] {
  if (due.length === 0) return [];
  const text = `authorities of Kubernetes on ${node} ${describeEnd(due, nowMs)}`;
  const note =
    'Neither kubeadm nor quorate renews these. Follow "Manual Rotation of CA Certificates" in the manual of Kubernetes';
  return [{ kind: 'kubernetes-authority-expires', node, text, note }];
}

export const manifestCopy = (kind: FindingKind, program: string, node: AdvisedNode, copy: string): Finding => ({
  kind,
  node: node.name,
  text: `the kubelet on ${node.name} may run ${program} from ${copy}, because it takes every file in that folder for a manifest`,
  command: onNode(node, shellCommand(['mv', copy, '/root/'])),
});

export function apiServerCopies(evidence: ClusterEvidence): readonly Finding[] {
  return (evidence.provisions ?? []).flatMap(({ node, manifestCopies = [] }) =>
    manifestCopies.map(copy => manifestCopy('manifest-copied', 'the API server', nodeNamed(node, evidence), copy)),
  );
}

export function missingRestoreTools({ provisions = [] }: ClusterEvidence): readonly Finding[] {
  return provisions.flatMap(({ node, missingRestoreTool: missing }): readonly Finding[] => {
    if (!missing) return [];
    const text = `a snapshot could not be restored on ${node} in an outage: ${missing.why}`;
    return [{ kind: 'restore-tool-missing', node, text, note: missing.hint }];
  });
}

/** Recognizes a member's host on which nothing is left of the member. Its kubelet exits, as on any node that has not joined. */
export function reinstalledHostFinding({ name, report }: ExaminedNode): Finding | undefined {
  const { owner, elsewhere, unmounted, covered, isDenied } = report.data;
  const mayHaveData = owner || elsewhere.size > 0 || unmounted !== undefined || covered || isDenied;
  if (!report.host?.conditions?.isBlank || mayHaveData) return undefined;
  return {
    kind: 'data-gone',
    text: `the member on ${name} is gone with its data and its manifest, as after a reinstallation or kubeadm reset`,
    evidence: [],
  };
}
