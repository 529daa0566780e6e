// Refuses to stop a healthy member that could not start again, and to start a member with a version change that etcd
// does not support. A login that may not inspect a host's files causes no refusal, but an inspection that fails does.

import { hintOf } from '../../core/commands/advice.ts';
import { seeStatus } from '../../core/commands/choice.ts';
import { callerOn } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import type { GuardContext, Refusal, ServiceRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import type { HostSettings } from '../../core/platform/settings.ts';
import { isDisabled } from '../../host/boot.ts';
import { otherHost } from '../client/client.ts';
import { nodeOf } from '../client/find-member.ts';
import { type ClusterView, readCluster } from '../client/read-cluster.ts';
import { readSettings } from '../client/read-settings.ts';
import { attempt } from '../client/reads.ts';
import { inspectStart, readNextStart } from '../client/restart/next-start.ts';
import {
  obstaclesOfVersion,
  readInstalledVersion,
  readVersionStep,
  type VersionStep,
} from '../client/restart/version-change.ts';
import { type Cluster, type ObservedMember, votersOf } from '../model/cluster.ts';
import type { StartObstacle } from '../model/restart/obstacles.ts';
import { valueIfRead } from '../model/value-or-reason.ts';
import { isNewerSeries } from '../model/version.ts';
import type { AssessedChange } from './explain-verdict.ts';
import { unreadRefusals } from './hosts.ts';
import { connectionRefusals } from './reconnects.ts';
import { UNPLANNED_UPDATE, updateRefusals } from './unplanned-update.ts';

export type StartContext = Pick<
  GuardContext,
  'probe' | 'hasSkippedChanges' | 'restoredClusters' | 'ownChanges' | 'warn'
>;

/** The cluster as it would be by the time of a change, and as it is now. */
type Clusters = Pick<ClusterView, 'cluster' | 'asRead'>;

/** Returns refusals for the healthy members that a change would stop or restart and that could not start again. */
export async function comeBackRefusals(
  risk: ServiceRisk,
  change: AssessedChange,
  context: GuardContext,
): Promise<readonly Refusal[]> {
  const { step, assessment } = change;
  if (risk.keepsProcess || (step.kind !== 'stop' && step.kind !== 'restart')) return [];
  // A stop that loses the quorum already has its own refusal. A restore makes such a stop in order to replace the
  // members.
  if (step.kind === 'stop' && assessment.after.spareVoters < 0) return [];
  return await refusalsOfVoters(step.ids, risk, change, context);
}

/**
 * In a dry run, checks the healthy voters whose restart is only possible. One that would not come back gets a warning,
 * and an update is refused, because nothing could repair it.
 */
export async function possibleRestartRefusals(
  { mayRestart, access }: ServiceRisk,
  clusters: Clusters,
  context: GuardContext,
): Promise<readonly Refusal[]> {
  const { probe } = context;
  if (!mayRestart || !probe.check || probe.frozen) return [];
  const { by, hosts } = mayRestart;
  const ids = clusters.cluster.members
    .filter(member => hosts.includes(nodeOf(probe, member) ?? ''))
    .map(({ id }) => id);
  const restart: ServiceRisk = { kind: 'service', effect: 'restart', hosts, together: true, access };
  const refusals = (await refusalsOfVoters(ids, restart, clusters, context)).map(refusal => ({
    ...refusal,
    reason: `${by} may restart the remaining voters, and ${refusal.reason}`,
  }));
  for (const refusal of refusals.filter(({ name }) => name !== UNPLANNED_UPDATE))
    context.warn?.(`${refusal.reason}; ${hintOf(refusal, callerOn(context.probe))}`);
  return refusals.filter(({ name }) => name === UNPLANNED_UPDATE);
}

async function refusalsOfVoters(
  ids: readonly string[],
  risk: ServiceRisk,
  { cluster, asRead = cluster }: Clusters,
  context: GuardContext,
): Promise<readonly Refusal[]> {
  const { probe, hasSkippedChanges, leavingHosts } = context;
  const healthy = votersOf(cluster.members).filter(({ health }) => health === 'healthy');
  const affected = healthy.filter(({ id }) => ids.includes(id));
  const refusals = affected.map(async member => {
    const host = nodeOf(probe, member);
    if (host === undefined) return [];
    if (risk.effect === 'stop' && leavingHosts?.has(host)) return [];
    const peers = healthy.flatMap(peer => (peer === member ? [] : (nodeOf(probe, peer) ?? [])));
    const [found, cutOff] = await Promise.all([
      attempt(async () => {
        const on = otherHost(probe, host);
        const { obstacles, installed } = await readOutlook(on, member, cluster);
        return { value: { installed, obstacles: [...obstacles, ...(risk.reboots ? await bootObstacles(on) : [])] } };
      }),
      connectionRefusals(risk, { host, peers }, context),
    ]);
    const [from, to] = [member.status?.version, valueIfRead(found)?.installed];
    const isUpdate =
      from !== undefined && to !== undefined && isNewerSeries(to, from) && !context.mayHaveInstalled?.(host);
    const refusalsOfUpdate = () =>
      isUpdate ? updateRefusals(`${host} would go from etcd ${from} to ${to}`, asRead, context) : [];
    // A change that the dry run skipped might fix the problem, so leave the decision to the real run. The host is still
    // read, because `plan --simulate` reuses the dry run's answers.
    if (hasSkippedChanges?.(host)) return refusalsOfUpdate();
    if ('why' in found) return await unreadRefusals(probe, host, `etcd on ${host} would start again`, found);
    const isRewritten = risk.roleOptions?.[host] !== undefined;
    const cannotStart = refusalsFor(
      host,
      found.value.obstacles.filter(({ kind }) => !isRewritten || kind !== 'settings'),
    );
    return cannotStart.length > 0 ? cannotStart : [...cutOff, ...refusalsOfUpdate()];
  });
  return (await Promise.all(refusals)).flat();
}

interface Outlook {
  readonly obstacles: readonly StartObstacle[];
  /** The version of the installed etcd, if that is another program than the running one. */
  readonly installed?: string;
}

async function readOutlook(probe: Probe, { status }: ObservedMember, { members }: Cluster): Promise<Outlook> {
  const host = await readSettings(probe);
  if (!host.running) return { obstacles: [] };
  const next = await readNextStart(probe, host);
  if ('why' in next) return { obstacles: [] };
  const { facts, whyUntried } = next.value;
  if (whyUntried !== undefined) throw new Failure('unknown-state', whyUntried);
  const certificates = [host.running.serverCertificate, host.running.peerCertificate];
  const reissued = probe.platform.reissuesCertificates ? certificates.flatMap(({ cert, key }) => [cert, key]) : [];
  const obstacles = next.value.obstacles.filter(({ path }) => path === undefined || !reissued.includes(path));
  const installed =
    facts.hasOtherProgram && facts.crashing.length === 0 ? await readInstalledVersion(probe, host) : undefined;
  if (installed === undefined) return { obstacles };
  const change = { installed, running: status?.version, readMembers: async () => members };
  return { installed, obstacles: [...obstacles, ...obstaclesOfVersion(await readVersionStep(probe, host, change))] };
}

async function bootObstacles(probe: Probe): Promise<readonly StartObstacle[]> {
  const { provisioner, bootUnit: unit } = probe.platform;
  if (provisioner) return (await provisioner.findBootObstacles(probe)).map(found => ({ kind: 'starter', ...found }));
  if (unit === undefined || !(await isDisabled(probe, unit))) return [];
  return [{ kind: 'starter', why: `the unit ${unit} is not enabled`, fix: 'enable it' }];
}

/**
 * Returns any refusals for starting a stopped member with an etcd version that differs from the version of its data.
 * A change that etcd supports is only named, because the start is a repair.
 */
export async function versionRefusals(
  name: string,
  host: HostSettings,
  context: StartContext,
): Promise<readonly Refusal[]> {
  if (host.running || !host.nextStart || context.hasSkippedChanges?.(name) || context.restoredClusters?.size) return [];
  const probe = otherHost(context.probe, name);
  const found = await attempt(async () => ({ value: await readVersionStepOfStopped(probe, host) }));
  if ('why' in found) return await unreadRefusals(context.probe, name, `the etcd on ${name} fits its data`, found);
  const step = found.value;
  if (step && step.problem === undefined) context.warn?.(`${name} would go from etcd ${step.from} to ${step.to}`);
  return refusalsFor(name, obstaclesOfVersion(step));
}

async function readVersionStepOfStopped(probe: Probe, host: HostSettings): Promise<VersionStep | undefined> {
  const next = valueIfRead(await inspectStart(probe, host));
  const installed = next?.hasOtherProgram ? await readInstalledVersion(probe, host) : undefined;
  if (installed === undefined) return undefined;
  const readMembers = async (): Promise<readonly ObservedMember[]> => {
    const view = await orNothing(() => readCluster(probe, probe.cluster.access));
    return view?.cluster.members ?? [];
  };
  return await readVersionStep(probe, host, { installed, running: undefined, readMembers });
}

function refusalsFor(host: string, obstacles: readonly StartObstacle[]): readonly Refusal[] {
  return obstacles.map(({ kind, why, fix }) => {
    const advice = { note: `first ${fix}`, choices: [seeStatus('To see how')] };
    if (kind === 'version')
      return { name: 'version-change', reason: `etcd on ${host} must not be started, because ${why}`, ...advice };
    return { name: 'cannot-start', reason: `etcd on ${host} would not start again, because ${why}`, ...advice };
  });
}
