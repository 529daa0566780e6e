// Decides which members a change touches, and holds it back until the members before them are proven.

import type { ClusterHosts } from '../../../core/cluster.ts';
import type { FileRisk, Risk } from '../../../core/guard.ts';
import { isFresh } from '../../../host/freshness.ts';
import { probeOf, withoutTaskOptions } from '../../interpreter/hosts/host.ts';
import { clusterOn, clusterToProve, memberOn } from '../membership.ts';
import type { GuardedAttempt, SafetyState } from '../safety-state.ts';
import { examineBeforeChange, examineNewMembers, proveMembers, recordProof } from './prove-members.ts';

/** A change that may harm the members on some hosts. */
export interface Touch {
  readonly cluster: ClusterHosts;
  readonly hosts: readonly string[];
  /** What is expected of the members afterwards. A defragmentation leaves the process and its files as they are. */
  readonly expects: 'proof' | 'stop' | 'nothing';
}

/** Returns the touches of a change. `endangered` is the cluster of its host, if the change has an unknown effect. */
export function touchesOf(
  risks: readonly Risk[],
  endangered: ClusterHosts | undefined,
  { safety, where }: GuardedAttempt,
): readonly Touch[] {
  const known = risks.flatMap((risk): readonly Touch[] => {
    const ofFile = risk.kind === 'file' ? clusterOn(risk.host, safety) : undefined;
    if (risk.kind === 'file' && ofFile) return [{ cluster: ofFile, hosts: [risk.host], expects: 'proof' }];
    if (risk.kind !== 'service') return [];
    const cluster = clusterToProve(risk.access, safety);
    const hosts = risk.anyHost ? cluster.hosts : risk.hosts;
    if (risk.keepsProcess) return [{ cluster, hosts, expects: 'nothing' }];
    return [{ cluster, hosts, expects: risk.effect === 'restart' ? 'proof' : 'stop' }];
  });
  return endangered ? [{ cluster: endangered, hosts: [where.on], expects: 'proof' }, ...known] : known;
}

/**
 * Proves the members that were touched before these. Throws `Refused` if one is harmed. `isGuarded` is true if a guard
 * will judge the change.
 */
export async function proveEarlierMembers(
  { cluster, hosts, expects }: Touch,
  isGuarded: boolean,
  { safety }: GuardedAttempt,
): Promise<void> {
  await examineBeforeChange(cluster, safety, expects === 'proof');
  const proof = safety.proofs.of(cluster.access);
  // Whatever has happened to the others, a member that is down already has nothing to lose.
  if (healthyAmong(hosts, cluster, safety).length === 0) return;
  const earlier = [...safety.members.touchedIn(cluster.access).keys()].filter(host => !hosts.includes(host));
  await proveMembers(proof, earlier, safety, isGuarded ? 'guard' : 'touch');
  if (expects === 'proof') await examineNewMembers(proof, healthyAmong(hosts, cluster, safety), safety);
}

/** Records a touch that the guards have permitted, just before it is made. */
export async function recordTouch(
  { cluster, hosts, expects }: Touch,
  { safety, where }: GuardedAttempt,
): Promise<void> {
  const proof = safety.proofs.of(cluster.access);
  const healthy = healthyAmong(hosts, cluster, safety);
  if (expects === 'proof') {
    await examineNewMembers(proof, healthy, safety);
    for (const host of healthy) safety.members.touch(cluster.access, host, where.name);
  }
  for (const host of expects === 'stop' ? hosts : []) {
    safety.members.untouch(cluster.access, host);
    proof.release(host);
  }
  proof.latest = undefined;
  recordProof(proof, safety);
}

/** Returns the hosts that have a healthy member, as far as the run knows. Without a quorum there is none to keep. */
function healthyAmong(hosts: readonly string[], { access }: ClusterHosts, safety: SafetyState): readonly string[] {
  const view = safety.history.at(access)?.latest;
  if (!view || view.quorumStatus.spareVoters < 0) return [];
  return hosts.filter(host => memberOn(host, view, safety)?.health === 'healthy');
}

/** True if the run has just tested all connections between the member on `host` and its peers, and they work. */
export function hasProvenConnections(host: string, { proofs, deps }: SafetyState): boolean {
  return proofs.clusters.some(({ latest }) => {
    const checks = latest?.checks.filter(({ kind, subjects }) => kind === 'peer' && subjects.includes(host)) ?? [];
    const stands = latest !== undefined && isFresh('members', deps.clock.now() - latest.atMs);
    return stands && checks.length > 0 && checks.every(({ result }) => result === 'passed');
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
  const files = await probe.memo(`files of etcd ${restarts}`, () => safety.deps.guard.filesOfEtcd(probe));
  return files === undefined || files.some(file => paths.some(path => isWithin(path, file) || isWithin(file, path)));
}

const isWithin = (path: string, folder: string): boolean =>
  `${path}/`.startsWith(folder.endsWith('/') ? folder : `${folder}/`);
