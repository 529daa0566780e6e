// Describes a cluster that is run by the systemd unit `etcd` alone, without a cluster manager. Everything is read from
// the hosts.

import { posix } from 'node:path';
import { CONTROL_PLANE_GROUP, type EtcdCluster } from '../../core/cluster.ts';
import { Failure, Unreachable } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing, rethrowUnlessFailure, unlessFailure } from '../../core/limits/or-nothing.ts';
import { valuesWithin } from '../../core/limits/within.ts';
import { isStopped } from '../../core/platform/service.ts';
import { reachableHosts } from '../../etcd/client/ask-hosts.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { readKnownCluster } from '../../etcd/client/survey/evidence.ts';
import { readStoredCluster } from '../../etcd/client/survey/survey.ts';
import type { Member } from '../../etcd/model/cluster.ts';
import { type EtcdSettings, effectiveSettings, separateWalDir } from '../../etcd/model/settings.ts';
import { WITHOUT_CMSH } from '../bcm/cluster.ts';
import { type Layout, type Overrides, repeatedInputs } from '../description.ts';
import type { SeenService } from '../platform.ts';
import { deriveUnit } from './derive.ts';
import { type EtcdHost, inventoryIdentity, readHost, readUnitFiles } from './read-host.ts';
import { type ReadHost, runsMember, surveyHosts, templateAmong } from './survey.ts';
import { settingsOf } from './unit-files.ts';

/** The available information about one host in the cluster's inventory group. */
interface Node {
  readonly name: string;
  /** Undefined if the host is unreachable. */
  readonly host: EtcdHost | undefined;
  /** The host's etcd settings, or those that it would get as a new member. */
  readonly settings: EtcdSettings | undefined;
  readonly member: Member | undefined;
}

/** The platform-specific functions for describing a cluster in which each host has its own settings. */
interface HostReader {
  readonly readHost: ReadHost;
  /** Returns a function that derives the settings of a new member from those of `template`. */
  deriver(template: EtcdHost): Promise<(identity: EtcdHost['identity']) => EtcdSettings | undefined>;
  noEtcd(cluster: EtcdCluster, hosts: Hosts): Failure;
}

export const describeUnits = (probe: Probe, cluster: EtcdCluster, overrides: Overrides): Promise<Layout> =>
  describeHosts(probe, cluster, overrides, { readHost, deriver, noEtcd });

export async function describeHosts(
  probe: Probe,
  cluster: EtcdCluster,
  overrides: Overrides,
  reader: HostReader,
): Promise<Layout> {
  const reading = readMembers(probe, cluster);
  const hosts = await readHosts(probe, probe.group(cluster.group), reading, reader.readHost);
  const answering = [...hosts.values()].filter(host => host !== undefined);
  if (hosts.size > 0 && answering.length === 0)
    throw new Unreachable([...hosts.keys()].join(', '), 'no host of etcd answers');
  refuseBcm(cluster, answering);
  const members = await reading;
  const template = templateAmong(answering);
  const isExternal =
    cluster.platform === 'external' || answering.length === 0 || isRunByOthers(answering.map(serviceOn));
  if (isExternal && !members && !answering.some(({ member }) => member)) throw reader.noEtcd(cluster, hosts);
  const derive = template && !isExternal ? await reader.deriver(template) : undefined;
  const nodes = [...hosts].map(([name, host]): Node => {
    const identity = host?.identity ?? inventoryIdentity(otherHost(probe, name));
    const member = members?.find(one => nodeOf(probe, one) === name);
    const own = member && host ? effectiveSettings(host.etcd) : undefined;
    return { name, host, member, settings: host?.member ?? derive?.(identity) ?? own };
  });
  const possible = members ? [] : await possibleMembers(probe, cluster, hosts);
  const runs = ({ name, host, member }: Node): boolean =>
    host && !isExternal
      ? runsMember(host) || (!template && member !== undefined)
      : member !== undefined || possible.includes(name);
  const running = nodes.filter(node => assumedToRun(probe, node) ?? runs(node)).map(({ name }) => name);
  return {
    ...layoutOf(nodes, template?.member ?? nodes.find(({ settings }) => settings)?.settings, overrides),
    etcd_cluster: cluster.name,
    platform: isExternal ? 'external' : cluster.platform,
    ...repeatedInputs(cluster),
    api_hosts: (overrides.api_hosts?.length ? overrides.api_hosts : probe.group(CONTROL_PLANE_GROUP)).filter(
      name => name !== 'none',
    ),
    nodes: running,
    configured_nodes: running,
    disabled_nodes: isExternal ? [] : running.filter(name => hosts.get(name)?.isEnabled === false),
    free_nodes: [...hosts.keys()].filter(name => !running.includes(name)),
    ...WITHOUT_BCM,
  };
}

const WITHOUT_BCM = {
  overlay: '',
  learners_overlay: '',
  options: [],
  learner_options: [],
  joining_nodes: [],
  trial_nodes: [],
  differing_nodes: [],
  taken_nodes: [],
  taken_urls: [],
  bound_nodes: [],
  other_role_nodes: [],
} satisfies Partial<Layout>;

const serviceOn = ({ member, etcd }: EtcdHost): SeenService => ({
  exists: etcd.afterReload !== undefined,
  state: etcd.unit.state,
  hasProcess: member !== undefined && etcd.running !== undefined,
});

/**
 * True if no host has the unit, or a member runs although its unit does not, as under the kubelet or a container
 * runtime.
 */
export function isRunByOthers(services: readonly SeenService[]): boolean {
  const runsWithoutUnit = ({ state, hasProcess }: SeenService): boolean =>
    hasProcess && (isStopped(state) || state === 'unknown');
  return services.some(runsWithoutUnit) || (services.length > 0 && !services.some(({ exists }) => exists));
}

/** Throws if BCM manages etcd on a host, because CMDaemon would undo any change to the unit. */
function refuseBcm({ isPlatformAssumed, managedElsewhere }: EtcdCluster, hosts: readonly EtcdHost[]): void {
  const runsProgramOfBcm = hosts.some(({ member }) => member?.program?.startsWith('/cm/'));
  if (managedElsewhere || (isPlatformAssumed && runsProgramOfBcm))
    throw new Failure('task-failed', WITHOUT_CMSH.message, { note: WITHOUT_CMSH.hint });
}

function noEtcd({ group }: EtcdCluster, hosts: Hosts): Failure {
  const silent = [...hosts.keys()].filter(name => hosts.get(name) === undefined);
  if (silent.length > 0)
    return new Failure(
      'task-failed',
      `no host that answers has the settings of a member; no answer from ${silent.join(', ')}`,
      {
        note: 'switch one of these on. If all are lost, install the unit, the settings and the certificates of a member on a new host, without starting etcd there',
      },
    );
  return new Failure('task-failed', `no host of the group ${group} runs etcd: ${[...hosts.keys()].join(', ')}`, {
    note: 'list the hosts of the members there; for an etcd elsewhere, set etcdctl_endpoints in the inventory',
  });
}

/** Reads the member list. Returns undefined if no member responds. */
async function readMembers(probe: Probe, { access }: EtcdCluster): Promise<readonly Member[] | undefined> {
  return await orNothing(async () => (await readCluster(probe, access)).cluster.members);
}

export type Hosts = ReadonlyMap<string, EtcdHost | undefined>;

/** How long to wait for a previously unreachable host, in case it has come back. */
const GRACE_MS = 500;

/**
 * Reads all hosts, without waiting long for spare hosts that are known to be unreachable. An unreadable spare host
 * counts as unreachable.
 */
async function readHosts(
  probe: Probe,
  names: readonly string[],
  reading: Promise<readonly Member[] | undefined>,
  readOne: ReadHost,
): Promise<Hosts> {
  const isSpare = async (name: string): Promise<boolean> =>
    (await reading)?.every(member => nodeOf(probe, member) !== name) ?? false;
  const read = async (name: string): Promise<EtcdHost | undefined> => {
    const wasSilent = reachableHosts(probe, [name]).length === 0;
    const survey = surveyHosts(probe, [name], readOne).catch(async error => {
      rethrowUnlessFailure(error);
      if (!(await isSpare(name))) throw error;
      return undefined;
    });
    if (!wasSilent) return (await survey)?.get(name);
    const early = await valuesWithin(probe, GRACE_MS, new Map([[name, survey]]));
    return ((await isSpare(name)) ? early.get(name) : await survey)?.get(name);
  };
  const [found] = await Promise.all([Promise.all(names.map(async name => [name, await read(name)] as const)), reading]);
  return new Map(found);
}

/**
 * Returns the hosts that may run a member when no member list is available. A host is ruled out only if neither the
 * databases nor the last known membership include it.
 */
async function possibleMembers(probe: Probe, { access }: EtcdCluster, hosts: Hosts): Promise<readonly string[]> {
  const known = await readKnownCluster(probe, access);
  const isDecidable = known.hosts.length > 0 && [...hosts.values()].includes(undefined);
  const stored = isDecidable ? await readStoredCluster(probe, access) : undefined;
  if (!stored) return [...hosts.keys()];
  return [...known.hosts.map(({ name }) => name), ...stored.members.flatMap(member => nodeOf(probe, member) ?? [])];
}

/**
 * Returns a function that derives the settings that a host would get as a new member. It yields undefined if they
 * cannot be derived; `etcd_unit` explains why when that matters.
 */
async function deriver(template: EtcdHost) {
  const unit = await readUnitFiles(template);
  return (identity: EtcdHost['identity']): EtcdSettings | undefined =>
    unlessFailure(() => settingsOf(deriveUnit(unit, template.identity, identity).unit));
}

/** Returns whether the changes planned in a dry run leave etcd running on a host, or undefined if none affects it. */
function assumedToRun({ assumed }: Probe, { name, settings }: Node): boolean | undefined {
  const outcomes = assumed.flatMap(risk => {
    // A new member whose files are not written yet has no `start` risk, so its promotion counts instead.
    if (risk.kind === 'membership')
      return risk.change === 'promote' && risk.member.peerUrl === settings?.peerUrls[0] ? [true] : [];
    if (risk.kind === 'start') return risk.hosts.includes(name) ? [true] : [];
    return risk.kind === 'service' && risk.effect === 'stop' && risk.hosts.includes(name) ? [false] : [];
  });
  return outcomes.at(-1);
}

function layoutOf(nodes: readonly Node[], usual: EtcdSettings | undefined, overrides: Overrides) {
  const byNode = <T>(value: (node: Node) => T): Record<string, T> =>
    Object.fromEntries(nodes.map(node => [node.name, value(node)]));
  // For an unreachable host, prefer the member list, because derived settings are only a guess.
  const known = ({ host, settings, member }: Node) => (host ? (settings ?? member) : (member ?? settings));
  const dataDir = (settings: EtcdSettings | undefined): string =>
    overrides.data_dir || (settings ?? usual)?.dataDir || '/var/lib/etcd';
  const walDir = (settings: EtcdSettings | undefined): string => separateWalDir(settings, dataDir(settings));
  const certificate = usual?.peerCertificate.cert ?? usual?.serverCertificate.cert;
  return {
    data_dir: dataDir(usual),
    wal_dir: walDir(usual),
    data_dirs: byNode(({ settings }) => dataDir(settings)),
    wal_dirs: byNode(({ settings }) => walDir(settings)),
    certificate_dir: overrides.certificate_dir || (certificate ? posix.dirname(certificate) : ''),
    member_names: byNode(node => known(node)?.name || node.name),
    peer_urls: byNode(node => known(node)?.peerUrls[0] ?? ''),
    all_peer_urls: byNode(node => [...(known(node)?.peerUrls ?? [])]),
    client_urls: byNode(node => known(node)?.clientUrls[0] ?? ''),
  };
}
