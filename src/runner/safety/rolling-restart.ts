import type {
  ClusterAccess,
  LeadershipRisk,
  MembershipView,
  QuorumStatus,
  Risk,
  ServiceRisk,
  Verdict,
} from '../../core/guard.ts';
import { probeOf, withoutTaskOptions } from '../interpreter/hosts/host.ts';
import type { UpcomingTask } from '../interpreter/parts.ts';
import { clusterOn, memberOn, readMembership } from './membership.ts';
import type { GuardedAttempt, SafetyState } from './safety-state.ts';

/**
 * Returns the hosts on which a task restarts or stops etcd, such as a handler does, if they must run one at a time: the
 * leader comes last. Each change is then judged after those before it, in the dry run as in the real one.
 */
export async function restartOrder(
  { task, play, hosts, risksOn }: UpcomingTask,
  safety: SafetyState,
): Promise<readonly string[]> {
  // The guard catches the restarts that the known parameters do not show.
  const restarting = hosts.filter(host => clusterOn(host, safety) && risksOn(host).some(isRestart));
  const stopping = hosts.filter(host => clusterOn(host, safety) && risksOn(host).some(isStop));
  const affected = stopping.length > 1 ? [...new Set([...restarting, ...stopping])] : restarting;
  if (affected.length === 0) return [];
  const clusters = new Map(affected.map(host => clusterOn(host, safety)).map(one => [one?.access, one]));
  const assumed = safety.kind.predicts ? safety.dryRun.assumed : undefined;
  const views = await Promise.all(clusters.values().map(cluster => readMembership(safety, assumed, cluster)));
  const memberOf = (host: string) => views.map(view => view && memberOn(host, view, safety)).find(Boolean);
  if (play.hosts.filter(memberOf).length < 2) return [];
  safety.rollingRestarts.add(task.id);
  const isLeader = (host: string): number => Number(memberOf(host)?.leader === true);
  return affected.toSorted((a, b) => isLeader(a) - isLeader(b));
}

/** The voter that takes over leadership, and how to reach the cluster. */
interface LeadershipTransfer {
  /** The label shown in the planned changes. */
  readonly name: string;
  readonly verdict: Verdict;
  readonly risk: LeadershipRisk;
  readonly access: ClusterAccess;
}

/**
 * Plans to move leadership away from a leader that is about to restart, or to stop in a play that takes the leader
 * last. Undefined if a voter is down: then the guard refuses the change, and nothing should change before that.
 */
export async function planLeadershipTransfer(
  risks: readonly Risk[],
  { safety, where, play, task, connectionOptions }: GuardedAttempt,
): Promise<LeadershipTransfer | undefined> {
  const restart = risks.find(safety.rollingRestarts.has(task.id) ? isRestart : isIndirectRestart);
  const outage = restart ?? (play.needsMembers ? risks.find(takesOneMemberDown) : undefined);
  if (!outage) return undefined;
  const { access, hosts, effect } = outage;
  const view = await safety.deps.guard.membership(probeOf(where.on, withoutTaskOptions(connectionOptions)), access);
  if (!view || view.quorumStatus.healthy < view.quorumStatus.voters) return undefined;
  const leader = hosts.map(host => memberOn(host, view, safety)).find(member => member?.leader);
  const successor = view.members.find(member => member.role === 'voter' && !member.leader);
  if (!leader || !successor) return undefined;
  const risk = { kind: 'leadership', to: successor.id } as const;
  const reason = `${leader.name} is the leader: leadership moves to ${successor.name} before it ${effect}s`;
  const verdict = { kind: 'safe', risk, reason, before: view.quorumStatus, after: view.quorumStatus } as const;
  return { name: `Move leadership to ${successor.name}`, verdict, risk, access };
}

export const isRestart = (risk: Risk): risk is ServiceRisk => risk.kind === 'service' && risk.effect === 'restart';

/** Only the host shows that the restart of another unit reaches etcd, so the hosts of such a task are in no order. */
const isIndirectRestart = (risk: Risk): risk is ServiceRisk => isRestart(risk) && risk.through !== undefined;

const isStop = (risk: Risk): boolean => risk.kind === 'service' && risk.effect === 'stop';

const takesOneMemberDown = (risk: Risk): risk is ServiceRisk =>
  risk.kind === 'service' && ['stop', 'restart'].includes(risk.effect) && risk.hosts.length === 1 && !risk.anyHost;

/** True if a single member restarts, unlike the restarts by BCM, which affect several at once. */
export const isSingleRestart = (risks: readonly Risk[]): boolean =>
  risks.some(risk => isRestart(risk) && !risk.together);

/** True if as many voters are healthy as before a restart, and there is a leader. */
export const isAsHealthyAs = (before: QuorumStatus, now: MembershipView | undefined): boolean =>
  now !== undefined && now.quorumStatus.healthy >= before.healthy && now.members.some(({ leader }) => leader);
