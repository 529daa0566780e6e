// BCM starts etcd on an empty disk as if there had never been a cluster. Two such members of three form a cluster with the same IDs as
// before, which the member that still has the data can neither lead nor follow.
import { initialMemberId } from '../etcd/model/member-id.ts';
import { quorumOf } from '../etcd/model/quorum-status.ts';
import type { Cause, StartedEmpty } from './cause.ts';
import type { NodeReport } from './node-report.ts';
import type { Situation } from './situation.ts';

/** The members of a new cluster start within this time. */
const TOGETHER_MS = 10 * 60_000;

/** True for an initial member of a cluster. A member that was added later has another ID, and received the data of the others. */
function isInitial({ settings, data }: NodeReport): boolean {
  const [url] = settings.get('initial-advertise-peer-urls')?.split(',') ?? [];
  const token = settings.get('initial-cluster-token');
  return url !== undefined && token !== undefined && data.owner?.memberId === initialMemberId(url, token).toString(16);
}

interface MemberData {
  readonly name: string;
  /** When its data directory was created. */
  readonly createdMs: number;
  /** It started without data, as an initial member. */
  readonly isNew: boolean;
  /** 0 if it does not answer. */
  readonly revision: number;
  readonly writtenMs: number;
}

function membersWithData({ nodes, cluster }: Situation): readonly MemberData[] {
  return nodes.flatMap(({ name, role, report }) => {
    const { owner, createdMs, startedEmpty = false, writtenMs = 0 } = report?.data ?? {};
    if (!report || !owner || createdMs === undefined || role === null) return [];
    const member = cluster?.members.find(({ id }) => id === owner.memberId);
    const isNew = startedEmpty && isInitial(report);
    return [{ name, createdMs, isNew, revision: member?.status?.revision ?? 0, writtenMs }];
  });
}

function startedEmpty(situation: Situation): StartedEmpty | undefined {
  const members = membersWithData(situation);
  const lastMs = Math.max(...members.flatMap(member => (member.isNew ? [member.createdMs] : [])));
  const empty = members.filter(member => member.isNew && lastMs - member.createdMs < TOGETHER_MS);
  const formedMs = Math.min(...empty.map(({ createdMs }) => createdMs));
  const old = members.filter(member => !empty.includes(member) && member.createdMs < formedMs);
  const [newest, ...others] = old.toSorted((a, b) => b.revision - a.revision || b.writtenMs - a.writtenMs);
  if (!newest || empty.length < quorumOf(situation.nodes.length)) return undefined;
  const { snapshot } = situation;
  // An older snapshot may lack writes, and one of another member may hold the data of the new cluster.
  const isComplete = snapshot?.path.includes(`/etcd-${newest.name}-`) && snapshot.writtenMs > formedMs;
  const names = members.map(({ name }) => name);
  return {
    kind: 'started-empty',
    node: newest.name,
    others: others.map(({ name }) => name),
    nodes: names.length % 2 === 1 ? names : names.slice(0, -1),
    empty: empty.map(({ name }) => name),
    ...(snapshot && isComplete ? { snapshot: snapshot.path } : {}),
  };
}

/** What a member with the old data looks like then: as if its data were useless. */
const LOOKS_LOST: ReadonlySet<Cause['kind']> = new Set([
  ...(['etcd-hangs', 'etcd-crashes', 'data-gone', 'data-corrupt', 'data-differ', 'majority-lost'] as const),
  // If it was added later, the new cluster does not know it.
  'removed-member-runs',
  // Old and new members can also keep each other from electing a leader.
  'no-leader',
]);

/** True if nothing was written to the new cluster yet: compared at its revision, the data of all members are equally empty. */
function isStillEmpty({ cluster }: Situation, { node, empty }: StartedEmpty): boolean {
  const revisionOf = (name: string) => cluster?.members.find(member => member.name === name)?.status?.revision ?? 0;
  return revisionOf(node) > 1 && empty.every(name => revisionOf(name) === 1);
}

/** Replaces the causes that would discard the only copies of the old data. */
export function withSurvivor(causes: readonly Cause[], situation: Situation): readonly Cause[] {
  const found = startedEmpty(situation);
  if (!found) return causes;
  const old = [found.node, ...found.others];
  const isAboutOld = (cause: Cause) => {
    if (!LOOKS_LOST.has(cause.kind)) return false;
    if ('node' in cause && cause.node !== undefined) return old.includes(cause.node);
    return cause.kind === 'data-differ' || ('lost' in cause && old.some(name => cause.lost.includes(name)));
  };
  const hasQuorum = situation.cluster?.linearizable === true;
  const isSure = !hasQuorum || causes.some(isAboutOld) || isStillEmpty(situation, found);
  return isSure ? [found, ...causes.filter(cause => !LOOKS_LOST.has(cause.kind))] : causes;
}
