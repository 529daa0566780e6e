// Refuses to start an etcd that would bootstrap a new cluster although one already exists, or that would lose the only
// copy of the data.

import { posix } from 'node:path';
import { type Advice, joinAdvice } from '../../core/commands/advice.ts';
import { seeStatus } from '../../core/commands/choice.ts';
import type { Refusal, Risk, Verdict } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { isStopped } from '../../core/platform/service.ts';
import { assumedData, awaitsFirstStart } from '../client/assumed.ts';
import { otherHost } from '../client/client.ts';
import { readSettings } from '../client/read-settings.ts';
import { attempt } from '../client/reads.ts';
import { readInstallationWith, startSettings } from '../client/survey/member-data.ts';
import { describeForcing, forcingSettings, isTrue, removeForcing } from '../model/new-cluster.ts';
import { type HostSettings, parseOptions, type Setting } from '../model/settings.ts';
import type { Installation } from '../model/survey/host.ts';
import { nextStart } from '../model/survey/next-start.ts';
import { type ValueOrReason, valueIfRead } from '../model/value-or-reason.ts';
import { type StartContext, versionRefusals } from './comes-back.ts';
import { existingCluster } from './existing-cluster.ts';
import { quotaRefusals } from './learner-quota.ts';
import { survivorStartRefusals } from './only-copy.ts';

const NEW_CLUSTER = 'new-cluster';
const DELIBERATE = `Only if you really want a new cluster: --allow ${NEW_CLUSTER}`;

/** A start of etcd on one host. `roleOptions` is set if BCM rewrites the unit before the start. */
interface Start {
  readonly host: string;
  readonly roleOptions: readonly string[] | undefined;
  /**
   * False if an empty data directory should not cause a refusal, because the platform already keeps starting etcd
   * there, or because a dry run has skipped changes that may fill the directory. The real run checks again.
   */
  readonly checksData: boolean;
}

/** Returns the refusals for all hosts on which a change starts or restarts etcd. This check works without a quorum. */
export async function startRefusals(
  { risk, before }: Pick<Verdict, 'risk' | 'before'>,
  context: StartContext,
): Promise<readonly Refusal[]> {
  const { probe, hasSkippedChanges } = context;
  const roleOptions = 'roleOptions' in risk ? risk.roleOptions : undefined;
  const isKeptRunning = risk.kind === 'service' && roleOptions !== undefined;
  const named = startedHosts(risk, probe);
  const areSpared = await Promise.all(named.map(host => 'reboots' in risk && staysDownAtBoot(host, context)));
  const hosts = named.filter((_, i) => !areSpared[i]);
  const startOn = (host: string): Start => ({
    host,
    roleOptions: roleOptions?.[host],
    checksData: !isKeptRunning && !hasSkippedChanges?.(host),
  });
  // A restart starts a stopped member too.
  const mayBeStopped = !before || before.healthy < before.voters;
  const [survivorRefusals, ...hostRefusals] = await Promise.all([
    mayBeStopped ? survivorStartRefusals(probe, hosts) : [],
    ...hosts.map(host => refusalsOn(context, startOn(host))),
  ]);
  // A host that cannot be read fails both checks, and is reported once.
  const isUnread = hostRefusals.flat().some(({ name }) => name === 'unseen');
  return [...hostRefusals.flat(), ...survivorRefusals.filter(({ name }) => name !== 'unseen' || !isUnread)];
}

function startedHosts(risk: Risk, probe: Probe): readonly string[] {
  if (risk.kind === 'start') return risk.anyHost ? probe.group('etcd') : risk.hosts;
  if (risk.kind === 'configuration') return risk.starts ?? [];
  if (risk.kind !== 'service' || risk.effect !== 'restart' || risk.keepsProcess) return [];
  return risk.anyHost ? probe.group('etcd') : risk.hosts;
}

/** True only if the host shows that a reboot would not start etcd there. */
async function staysDownAtBoot(host: string, { probe, ownChanges = [] }: StartContext): Promise<boolean> {
  const { etcd, provisioner } = probe.platform;
  if (probe.hostAt(host) !== host) return false;
  if (provisioner) {
    // The inventory has the roles from before the run.
    const commits = ownChanges.filter(({ module }) => provisioner.serviceLog?.modules.includes(module));
    const stopsHost = (risk: Risk): boolean =>
      risk.kind === 'service' && risk.effect === 'stop' && risk.hosts.includes(host);
    const last = commits.findLast(({ risks, starts }) => starts.includes(host) || risks.some(stopsHost));
    const hadRole = probe.clusters.some(({ group }) => probe.group(group).includes(host));
    if (last ? last.starts.includes(host) : hadRole) return false;
  }
  const found = await orNothing(() => etcd.readProcess(otherHost(probe, host)));
  return found?.exists === true && !found.isEnabled && isStopped(found.state);
}

async function refusalsOn(context: StartContext, start: Start): Promise<readonly Refusal[]> {
  const { probe } = context;
  const { host, roleOptions } = start;
  const refusal = (why: string, advice: Advice): readonly Refusal[] => [
    {
      name: NEW_CLUSTER,
      reason: `etcd on ${host} would bootstrap a new cluster, because ${why}`,
      ...joinAdvice(advice, { note: DELIBERATE }),
    },
  ];
  if (isTrue(parseOptions(roleOptions ?? []).get('force-new-cluster')))
    return refusal('its role has the option --force-new-cluster', { note: 'remove it from the options of the role' });
  if (
    roleOptions &&
    awaitsFirstStart(probe, host) &&
    parseOptions(roleOptions).get('initial-cluster-state') !== 'existing'
  )
    return refusal('its role lacks --initial-cluster-state=existing', {
      note: 'add that option to the role of the learner',
    });
  // A host that appears only in a command, and not in the inventory, cannot be queried.
  if (probe.hostAt(host) !== host) return [];

  const unseen = (why: string): readonly Refusal[] => [
    {
      name: 'unseen',
      reason: `cannot determine which settings and data etcd would start with on ${host}: ${why}`,
      choices: [seeStatus('To see what is wrong with that host')],
    },
  ];
  const result = await attempt(async () => ({ value: await readSettings(otherHost(probe, host)) }));
  // Nothing starts on a host that is off.
  if ('why' in result) return result.isUnreachable ? [] : unseen(result.why);
  const settings = result.value;
  // In a dry run, a node that would have joined by now still has the unit of its former member.
  const hasNewUnit = probe.platform.provisioner !== undefined && assumedData(probe, host) === true;
  const isRewritten = roleOptions !== undefined || hasNewUnit;
  const forcing = forcingSettings(settings).find(one => !isRewritten || !isWrittenByBcm(one, settings));
  if (forcing) return refusal(`of ${describeForcing(forcing)}`, { choices: [removeForcing(host, forcing)] });
  const smallQuotaRefusals = (await mayBeJoining(context, start, settings))
    ? await quotaRefusals(probe, host, optionAt(start, settings, 'quota-backend-bytes'))
    : [];
  if (!bootstrapsIfEmpty(probe, start, settings))
    return [...smallQuotaRefusals, ...(await versionRefusals(host, settings, context))];

  const found = await readStartDirectory(probe, start, settings);
  if ('why' in found) return unseen(found.why);
  const { data, dataDir, unmounted } = found.value;
  const existing = data ? undefined : await existingCluster(probe, host, startSettings(settings));
  if (existing === undefined) return await versionRefusals(host, settings, context);
  const cause = unmounted === undefined ? '' : ` (${unmounted} is not mounted)`;
  return refusal(`${dataDir} has no data${cause}, although ${existing}`, {
    choices: [seeStatus('To see how to recover this member or create a new cluster')],
  });
}

/** True for a setting in the files that BCM writes. */
function isWrittenByBcm({ file }: Setting, { unit }: HostSettings): boolean {
  return file !== undefined && (file === unit.file || posix.basename(file) === 'cm-etcd.conf');
}

/** Returns the value that an option has at this start. A role replaces only the settings that BCM has written. */
function optionAt({ roleOptions }: Start, found: HostSettings, name: string): string | undefined {
  const written = startSettings(found)?.values.get(name);
  if (!roleOptions) return written?.value;
  return (
    parseOptions(roleOptions).get(name) ?? (written && !isWrittenByBcm(written, found) ? written.value : undefined)
  );
}

/**
 * True if this may be the start of a new member. Members that have their data are told apart without reading the
 * cluster, because they are often started while there is no quorum.
 */
async function mayBeJoining({ probe }: StartContext, start: Start, found: HostSettings): Promise<boolean> {
  if (optionAt(start, found, 'initial-cluster-state') !== 'existing') return false;
  if (start.roleOptions) return true;
  return start.checksData && !found.running && !valueIfRead(await readStartDirectory(probe, start, found))?.data;
}

/** True if this start would bootstrap a new cluster, should the data directory turn out to be empty. */
function bootstrapsIfEmpty(probe: Probe, { host, roleOptions, checksData }: Start, found: HostSettings): boolean {
  const settings = startSettings(found);
  if (!checksData || (!settings && !roleOptions)) return false;
  const state = roleOptions
    ? parseOptions(roleOptions).get('initial-cluster-state')
    : settings?.values.get('initial-cluster-state')?.value;
  return nextStart(state, assumedData(probe, host) === true) === 'found';
}

/**
 * Reads the data directory that etcd would start with. If the platform has not written the member's settings yet, the
 * path comes from the platform itself.
 */
async function readStartDirectory(
  probe: Probe,
  { host, roleOptions }: Start,
  settings: HostSettings,
): Promise<ValueOrReason<Installation>> {
  const found = await readInstallationWith(otherHost(probe, host), settings);
  // A node that was just installed may have the unit of the distribution's package, or one whose settings file is
  // missing. BCM replaces both.
  const directory = startSettings(settings)?.values.get('data-dir');
  const isReplaced = roleOptions !== undefined && (directory === undefined || isWrittenByBcm(directory, settings));
  if ((startSettings(settings) && !isReplaced) || valueIfRead(found)?.data) return found;
  return await readInstallationWith(otherHost(probe, host), settings, await probe.dataPathsOn?.(host));
}
