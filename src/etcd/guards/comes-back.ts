// No healthy member is stopped that would not come back, and no start makes an update that etcd does not support.
// A host that cannot be inspected is no reason to refuse.

import type { GuardContext, Refusal, ServiceRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import type { HostSettings } from '../../core/platform/settings.ts';
import { isDisabled } from '../../host/boot.ts';
import { otherHost } from '../client/client.ts';
import { nodeOf } from '../client/find-member.ts';
import { readCluster } from '../client/read-cluster.ts';
import { readSettings } from '../client/read-settings.ts';
import { attempt } from '../client/reads.ts';
import { inspectStart, readNextStart } from '../client/restart/next-start.ts';
import { readInstalledVersion, versionObstacles } from '../client/restart/version-change.ts';
import { type Answer, valueIfRead } from '../model/answer.ts';
import { type Cluster, type ObservedMember, votersOf } from '../model/cluster.ts';
import type { StartObstacle } from '../model/restart/obstacles.ts';
import type { AssessedChange } from './explain-verdict.ts';
export type StartContext = Pick<GuardContext, 'probe' | 'hasSkippedChanges' | 'restoredClusters'>;

/** The refusals for the healthy members that a change stops or restarts. */
export async function comeBackRefusals(
  risk: ServiceRisk,
  { cluster, step, assessment }: AssessedChange,
  { probe, hasSkippedChanges, isReboot, leavingHosts }: GuardContext,
): Promise<readonly Refusal[]> {
  if (risk.keepsProcess || (step.kind !== 'stop' && step.kind !== 'restart')) return [];
  // Giving up the quorum is refused by itself. A restore does it to replace the members.
  if (step.kind === 'stop' && assessment.after.spareVoters < 0) return [];
  const affected = votersOf(cluster.members).filter(({ id, health }) => step.ids.includes(id) && health === 'healthy');
  const refusals = affected.map(async member => {
    const host = nodeOf(probe, member);
    if (host === undefined) return [];
    if (step.kind === 'stop' && leavingHosts?.has(host)) return [];
    const found = await attempt(() => obstaclesOf(otherHost(probe, host), member, cluster));
    // A change that the dry run has skipped may be the repair, so only the real run decides. The host is read all the
    // same, because `plan --simulate` works with the answers of the dry run.
    if (hasSkippedChanges?.(host)) return [];
    const isRewritten = risk.roleOptions?.[host] !== undefined;
    const lasting = (valueIfRead(found) ?? []).filter(({ kind }) => !isRewritten || kind !== 'settings');
    const atBoot = isReboot ? valueIfRead(await attempt(() => bootObstacles(otherHost(probe, host)))) : undefined;
    return refusalsFor(host, [...lasting, ...(atBoot ?? [])]);
  });
  return (await Promise.all(refusals)).flat();
}

async function obstaclesOf(
  probe: Probe,
  { status }: ObservedMember,
  { members }: Cluster,
): Promise<Answer<readonly StartObstacle[]>> {
  const host = await readSettings(probe);
  if (!host.running) return { value: [] };
  const next = await readNextStart(probe, host);
  if ('why' in next) return next;
  const { facts } = next.value;
  const certificates = [host.running.serverCertificate, host.running.peerCertificate];
  const reissued = probe.platform.reissuesCertificates ? certificates.flatMap(({ cert, key }) => [cert, key]) : [];
  const obstacles = next.value.obstacles.filter(({ path }) => path === undefined || !reissued.includes(path));
  const installed = facts.hasOtherProgram ? await readInstalledVersion(probe, host) : undefined;
  if (installed === undefined) return { value: obstacles };
  const change = { installed, running: status?.version, readMembers: async () => members };
  return { value: [...obstacles, ...(await versionObstacles(probe, host, change))] };
}

async function bootObstacles(probe: Probe): Promise<Answer<readonly StartObstacle[]>> {
  const unit = probe.platform.bootUnit;
  if (unit === undefined || !(await isDisabled(probe, unit))) return { value: [] };
  return { value: [{ kind: 'starter', why: `the unit ${unit} is not enabled`, fix: 'enable it' }] };
}

/** The refusals for the start of a stopped member with another version than its data are for. */
export async function versionRefusals(
  name: string,
  host: HostSettings,
  context: StartContext,
): Promise<readonly Refusal[]> {
  if (host.running || !host.nextStart || context.hasSkippedChanges?.(name) || context.restoredClusters?.size) return [];
  const probe = otherHost(context.probe, name);
  const next = valueIfRead(await attempt(() => inspectStart(probe, host)));
  const installed = next?.hasOtherProgram ? await readInstalledVersion(probe, host) : undefined;
  if (installed === undefined) return [];
  const readMembers = async (): Promise<readonly ObservedMember[]> => {
    const view = await attempt(async () => ({ value: await readCluster(probe, probe.cluster.access) }));
    return valueIfRead(view)?.cluster.members ?? [];
  };
  return refusalsFor(name, await versionObstacles(probe, host, { installed, running: undefined, readMembers }));
}

function refusalsFor(host: string, obstacles: readonly StartObstacle[]): readonly Refusal[] {
  return obstacles.map(({ kind, why, fix }) => {
    const next = `first ${fix}. For the steps: quorate status`;
    if (kind === 'version')
      return { name: 'version-change', reason: `etcd on ${host} must not be started, because ${why}`, next };
    return { name: 'cannot-start', reason: `etcd on ${host} would not start again, because ${why}`, next };
  });
}
