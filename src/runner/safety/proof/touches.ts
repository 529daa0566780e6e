// Decides which members a change touches, and holds it back until the members before them are proven.

import { type ClusterHosts, clusterKey } from '../../../core/cluster.ts';
import type { FileRisk, MembershipRisk, Risk } from '../../../core/guard.ts';
import { isWithin } from '../../../core/units/paths.ts';
import { isFresh } from '../../../host/cache-rules.ts';
import { longCachedRead } from '../../../host/read-cache.ts';
import { probeOf, withoutTaskOptions } from '../../interpreter/hosts/host.ts';
import { settle } from '../effects/settle.ts';
import { hasQuorum, touchedHosts } from '../life-cycle/cluster-record.ts';
import { clusterOn, clusterToProve, memberOn } from '../membership.ts';
import type { GuardedAttempt, SafetyState } from '../safety-state.ts';
import { examineBeforeChange, examineUntouched, recordExamination } from './examinations.ts';
import { proveMembers } from './prove-members.ts';

/** A change that may harm the members on some hosts. */
export interface Touch {
  readonly cluster: ClusterHosts;
  readonly hosts: readonly string[];
  /**
   * The expectation for the members after the change. A defragmentation leaves the process and its files as they are.
   */
  readonly expects: 'proof' | 'stop' | 'nothing';
  /** Set for a change whose effect on etcd is unknown. */
  readonly by?: 'command' | 'unit';
}

/** Returns the touches of a change. `endangered` has the members' hosts that it may harm in an unknown way. */
export function touchesOf(
  risks: readonly Risk[],
  endangered: readonly string[],
  { safety }: GuardedAttempt,
): readonly Touch[] {
  const known = risks.flatMap((risk): readonly Touch[] => {
    const fileCluster = risk.kind === 'file' ? clusterOn(risk.host, safety) : undefined;
    if (risk.kind === 'file' && fileCluster) return [{ cluster: fileCluster, hosts: [risk.host], expects: 'proof' }];
    if (risk.kind === 'unit') return risk.hosts.flatMap(host => unknownTouch(host, 'unit', safety));
    if (risk.kind !== 'service') return [];
    const cluster = clusterToProve(risk.access, safety);
    const hosts = risk.anyHost ? cluster.hosts : risk.hosts;
    if (risk.keepsProcess) return [{ cluster, hosts, expects: 'nothing' }];
    return [{ cluster, hosts, expects: risk.effect === 'restart' ? 'proof' : 'stop' }];
  });
  return [...endangered.flatMap(host => unknownTouch(host, 'command', safety)), ...known];
}

function unknownTouch(host: string, by: 'command' | 'unit', safety: SafetyState): readonly Touch[] {
  const cluster = clusterOn(host, safety);
  return cluster ? [{ cluster, hosts: [host], expects: 'proof', by }] : [];
}

/**
 * Proves the members that were touched before these. Throws `Refused` if one is harmed. `isGuarded` is true if a guard
 * will judge the change.
 */
export async function proveEarlierMembers(touch: Touch, isGuarded: boolean, { safety }: GuardedAttempt): Promise<void> {
  const { cluster, hosts } = touch;
  const { access } = cluster;
  const needsBaseline = mustWorkLater(touch, safety);
  await examineBeforeChange(cluster, safety, needsBaseline);
  // Whatever has happened to the others, a member that is down already has nothing to lose.
  if (healthyAmong(hosts, cluster, safety).length === 0) return;
  const unstopped = safety.history.stillServing(access).filter(host => !hosts.includes(host));
  await proveMembers(
    access,
    [...touchedExcept(hosts, cluster, safety), ...unstopped],
    safety,
    isGuarded ? 'guard' : 'touch',
  );
  if (needsBaseline) await examineUntouched(access, healthyAmong(hosts, cluster, safety), safety);
}

/** True if a later proof needs to know how the members worked before. A stopped member may be started again. */
const mustWorkLater = ({ hosts, expects }: Touch, { leavingHosts }: SafetyState): boolean =>
  expects === 'proof' || (expects === 'stop' && !hosts.every(host => leavingHosts.has(host)));

const touchedExcept = (hosts: readonly string[], { access }: ClusterHosts, { history }: SafetyState): string[] =>
  [...touchedHosts(history.at(access)).keys()].filter(host => !hosts.includes(host));

/**
 * Holds a change of the member list back until the run's earlier changes have taken effect and are proven. Afterwards
 * the members have other connections, which could not be compared. Throws `Refused` if a member is harmed.
 */
export async function proveBeforeMembershipChange(
  { access, change, member }: MembershipRisk,
  { safety }: GuardedAttempt,
): Promise<void> {
  const cluster = clusterToProve(access, safety);
  await examineBeforeChange(cluster, safety);
  if (change === 'promote' || change === 'update') return;
  const listed = change === 'remove' ? safety.history.at(access)?.latest?.members : undefined;
  const leaving = listed?.find(({ id, name }) => (member.id === undefined ? name === member.name : id === member.id));
  const rowOfLeaving = () => leaving && safety.history.at(access)?.members.find(({ id }) => id === leaving.id);
  if (leaving) await settle(safety, { cluster, until: ['stop'], leaving: rowOfLeaving()?.host });
  const row = rowOfLeaving();
  // The removal of a member that is down is a repair.
  if (row && !row.serves) return;
  const hosts = row ? [row.host] : [];
  await settle(safety, { cluster, except: hosts });
  await proveMembers(cluster.access, touchedExcept(hosts, cluster, safety), safety, 'guard');
}

/** Records a touch that the guards have permitted, just before it is made. Throws like `proveEarlierMembers`. */
export async function recordTouch(touch: Touch, { safety, where }: GuardedAttempt): Promise<void> {
  const { cluster, hosts, expects } = touch;
  const { access } = cluster;
  const healthy = healthyAmong(hosts, cluster, safety);
  // The guard's reading may be the first to show that a member serves again.
  const returned = healthyAmong(touchedExcept(hosts, cluster, safety), cluster, safety);
  if (healthy.length > 0) await proveMembers(access, returned, safety, 'guard');
  if (mustWorkLater(touch, safety)) await examineUntouched(access, healthy, safety);
  noteKindOfTouch(touch, healthy, safety);
  if (expects === 'proof') recordExamination(access, { touched: { hosts: healthy, task: where.name } }, safety);
  safety.examinations.latest.delete(clusterKey(access));
}

function noteKindOfTouch(
  { hosts, by }: Touch,
  healthy: readonly string[],
  { examinations, history }: SafetyState,
): void {
  for (const host of hosts) {
    if (by !== 'command' || !healthy.includes(host)) examinations.touchedOnlyByCommands.delete(host);
    else if (!history.isTouched(host)) examinations.touchedOnlyByCommands.add(host);
  }
}

/** Returns the hosts that have a healthy member, as far as the run knows. Without a quorum there is none to keep. */
function healthyAmong(hosts: readonly string[], { access }: ClusterHosts, safety: SafetyState): readonly string[] {
  const view = safety.history.at(access)?.latest;
  if (!view || !hasQuorum(view)) return [];
  return hosts.filter(host => memberOn(host, view, safety)?.health === 'healthy');
}

/** True if the run has just tested all connections between the member on `host` and its peers, and they work. */
export function hasProvenConnections(host: string, { examinations, deps }: SafetyState): boolean {
  return examinations.latest.values().some(latest => {
    const checks = latest.checks.filter(({ kind, subjects }) => kind === 'peer' && subjects.includes(host));
    const isRecent = isFresh('members', deps.clock.now() - latest.atMs);
    return isRecent && checks.length > 0 && checks.every(({ result }) => result === 'passed');
  });
}

/** True if a change of files concerns etcd. If its files cannot be determined, any file may be one of them. */
export async function concernsEtcd(
  { host, paths, isRead }: FileRisk,
  { safety, connectionOptions }: GuardedAttempt,
): Promise<boolean> {
  if (isRead) return true;
  if (!clusterOn(host, safety)) return false;
  const probe = probeOf(host, withoutTaskOptions(connectionOptions));
  // A restart can give etcd other files.
  const restarts = safety.history.changes.filter(({ risks, starts }) => risks.length + starts.length > 0).length;
  const files = await longCachedRead(probe, 'layout', `files of etcd ${restarts}`, () =>
    safety.deps.guard.filesOfEtcd(probe),
  );
  return files === undefined || files.some(file => paths.some(path => isWithin(path, file) || isWithin(file, path)));
}
