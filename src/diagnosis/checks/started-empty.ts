// BCM starts etcd on an empty disk as if there had never been a cluster. Two such members of three form a cluster with the same IDs as
// before, which the member that still has the data can neither lead nor follow.
import { initialMemberId } from '../../etcd/model/member-id.ts';
import { quorumOf } from '../../etcd/model/quorum-status.ts';
import type { Finding, FindingKind } from '../finding.ts';
import type { NodeReport } from '../node-report.ts';
import type { Evidence } from './check.ts';

/** The members of a new cluster start within this time. */
const TOGETHER_MS = 10 * 60_000;

/** True if it started without data, as an initial member. One that was added later has another ID, and received the data of the others. */
export function isFounder({ settings, data }: NodeReport): boolean {
  const [url] = settings.get('initial-advertise-peer-urls')?.split(',') ?? [];
  const token = settings.get('initial-cluster-token');
  if (!data.startedEmpty || url === undefined || token === undefined) return false;
  return data.owner?.memberId === initialMemberId(url, token).toString(16);
}

interface MemberData {
  readonly name: string;
  /** When its data directory was created. */
  readonly createdMs: number;
  readonly isFounder: boolean;
  /** 0 if it does not answer. */
  readonly revision: number;
  readonly writtenMs: number;
}

/** A majority that has formed a new cluster, and the members that still have the old data, the newest first. */
export interface Split {
  readonly empty: readonly MemberData[];
  readonly old: readonly [MemberData, ...MemberData[]];
  readonly formedMs: number;
}

export function findSplit({ nodes, cluster }: Evidence): Split | undefined {
  const members = nodes.flatMap(({ name, role, report }): readonly MemberData[] => {
    const { owner, createdMs, writtenMs = 0 } = report?.data ?? {};
    if (!report || !owner || createdMs === undefined || role === null) return [];
    const revision = cluster.members.find(({ id }) => id === owner.memberId)?.status?.revision ?? 0;
    return [{ name, createdMs, isFounder: isFounder(report), revision, writtenMs }];
  });
  const lastMs = Math.max(...members.flatMap(member => (member.isFounder ? [member.createdMs] : [])));
  const empty = members.filter(member => member.isFounder && lastMs - member.createdMs < TOGETHER_MS);
  const formedMs = Math.min(...empty.map(({ createdMs }) => createdMs));
  const old = members.filter(member => !empty.includes(member) && member.createdMs < formedMs);
  const [newest, ...others] = old.toSorted((a, b) => b.revision - a.revision || b.writtenMs - a.writtenMs);
  return newest && empty.length >= quorumOf(nodes.length) ? { empty, old: [newest, ...others], formedMs } : undefined;
}

/** What a member with the old data looks like then: as if its data were useless. */
const LOOKS_LOST: ReadonlySet<FindingKind> = new Set([
  ...(['etcd-hangs', 'etcd-crashes', 'data-gone', 'data-corrupt', 'data-differ', 'cut-from-leader'] as const),
  // If it was added later, the new cluster does not know it.
  'removed-member-runs',
  // Old and new members can also keep each other from electing a leader.
  ...(['no-leader', 'cluster-reset', 'alarm-raised'] as const),
]);

/** Replaces the findings whose remedies would discard the only copies of the old data. */
export function withSurvivor(findings: readonly Finding[], evidence: Evidence): readonly Finding[] {
  const split = findSplit(evidence);
  if (!split) return findings;
  const { empty, old } = split;
  const names = old.map(({ name }) => name);
  const isAboutOld = ({ kind, node }: Finding): boolean => LOOKS_LOST.has(kind) && (!node || names.includes(node));
  // Compared at the revision of a new cluster to which nothing was written, the data of all members are equally empty.
  const isStillEmpty = old[0].revision > 1 && empty.every(({ revision }) => revision === 1);
  if (evidence.cluster.linearizable && !findings.some(isAboutOld) && !isStillEmpty) return findings;
  const text = `${empty.map(({ name }) => name).join(', ')} started with empty data directories and formed a new cluster; the old data are only on ${names.join(', ')}`;
  // Started, a member with the old data would be overwritten by the new leader.
  const remaining = findings.filter(
    ({ kind, node = '' }) => !LOOKS_LOST.has(kind) && !(kind === 'etcd-stopped' && names.includes(node)),
  );
  return [{ kind: 'started-empty', node: old[0].name, text }, ...remaining];
}
