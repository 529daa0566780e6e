// Gathers the evidence for a diagnosis. Each read starts as early as possible, and none waits for a node that is off.

import { CONTROL_PLANE_GROUP } from '../../core/cluster.ts';
import type { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { within } from '../../core/limits/within.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { withPlacedMembers } from '../../etcd/client/find-member.ts';
import { etcdctlOverSsh } from '../../etcd/client/manual-steps.ts';
import type { Path } from '../../etcd/client/paths/follow.ts';
import { compareIdentity } from '../../etcd/client/survey/identity.ts';
import type { ClusterView } from '../../etcd/client/survey/observe.ts';
import { viewOf } from '../../etcd/guards/view.ts';
import { problemsOf } from '../../etcd/model/problems.ts';
import { withoutSecrets } from '../../facts/host/secrets.ts';
import { disksOf } from '../../facts/snapshots/on-hosts.ts';
import { combineSchedules, readSchedule, withUnknownVoters } from '../../facts/snapshots/schedule.ts';
import type { SnapshotChecks } from '../../facts/snapshots/snapshot-checks.ts';
import { type FailedScript, reportingFailures } from '../../host/failed-scripts.ts';
import { LateReads } from '../../host/timeouts.ts';
import { describeCluster } from '../../platforms/describe.ts';
import type { ClusterDescription } from '../../platforms/description.ts';
import type { LoadedWithInventory, PlatformNodes } from '../../platforms/platform.ts';
import { platformOf, supports } from '../../platforms/registry.ts';
import { isExamined } from '../checks/check.ts';
import { whoIsLockedOut } from '../checks/network/clients.ts';
import { presumedCluster } from '../checks/presumed.ts';
import { runningLoneFounder } from '../checks/split/lone-founder.ts';
import { nodesOf } from '../finding.ts';
import type { PlacedCluster, Situation } from '../situation.ts';
import { futureMembers } from '../unfinished-run.ts';
import {
  absentApiServers,
  etcdctlCertificate,
  examineApiServers,
  findApiServer,
  isMovedAside,
  isOfMember,
  type PlacedApiServer,
  readAuthentication,
  whyCannotAsk,
} from './clients.ts';
import { withSurplus } from './compare-snapshot.ts';
import { readControlPlaneFacts } from './control-plane.ts';
import { type Records, readHistory } from './history.ts';
import { inBackground } from './in-background.ts';
import { withLags } from './lag.ts';
import { findRotation, readPaths, withNextStart } from './measure.ts';
import { readMemberCopies } from './member-copies.ts';
import { type MetricsReading, overWindow, readAllMetrics } from './metrics.ts';
import { overlayIn, relatedHosts, sparesAmong, withoutQuorum } from './node-states.ts';
import { Nodes } from './nodes.ts';
import { compareData, readContents, readLocks } from './read-data.ts';
import { type ClusterReading, lastKnownMembers, readAgreedMembers, readMembers } from './read-members.ts';
import { readOlderData, withStoppedCompared } from './recovery/older-data.ts';
import { readSurvivorSnapshots } from './recovery/survivor-snapshots.ts';
import { readUnsavedData, showsItsDisk } from './recovery/unsaved-data.ts';
import { checkSpares, withAbsentNodes } from './spares.ts';
import { findHangingStorage } from './storage.ts';
import {
  formerMembersWithData,
  hasSeveralSides,
  hostsOfFormerSides,
  hostsThatMayReturn,
  surveyNodes,
  withoutForeignNodes,
} from './survey-nodes.ts';
import { watchMembers } from './watch-members.ts';

/** How long to wait for the nodes. After that, the members are assessed without the nodes that have not answered. */
const NODES_MS = 2000;
/** A description takes up to this many consecutive calls of the platform. */
const DESCRIPTION_ROUNDS = 8;
/** Without the description, no command can put a copy back, so it is then worth a longer wait. */
const NEEDED_DESCRIPTION_MS = 20_000;

/** The inputs and callbacks needed to gather the evidence. */
export interface EvidenceSources extends LoadedWithInventory {
  readonly inventory: Inventory;
  readonly platformProblem?: string | undefined;
  readonly records: Promise<Records>;
  /** Checks whether ssh can connect to a host at all. This answer is available sooner than the reason for a failure. */
  readonly takesConnections: (host: string) => Promise<boolean>;
  /**
   * Called as soon as the cluster is known to have a quorum, which may be long before its unhealthy members are
   * diagnosed.
   */
  readonly onQuorum?: ((cluster: PlacedCluster) => void) | undefined;
}

export interface GatheredEvidence {
  readonly situation: Situation;
  readonly readings: readonly MetricsReading[];
  /** The search for API servers. Without a quorum, nothing has waited for its end yet. */
  readonly apiServers: Promise<readonly PlacedApiServer[]>;
  /** The hosts whose disks were read, including those that have turned out to be unrelated to the cluster. */
  readonly examinedHosts: readonly string[];
  /** Why the members could not be listed. */
  readonly failure?: Failure | undefined;
}

/** Gathers all evidence about the probe's cluster. The probe may be for any host. */
export async function readSituation(
  given: Probe,
  surroundings: EvidenceSources,
  checks: SnapshotChecks,
): Promise<GatheredEvidence> {
  const failedScripts: FailedScript[] = [];
  const lateReads = new LateReads();
  const probe = reportingFailures(lateReads.follow(given), failed => failedScripts.push(failed));
  const { inventory, platformProblem, takesConnections } = surroundings;
  const { name } = probe.cluster;
  const platform = platformOf(probe.cluster);
  const askedMs = probe.clock.now();

  // First, start the reads that depend on no other result.
  const early = inBackground(readMembers(probe));
  const nodes = new Nodes(probe, inventory, takesConnections);
  const [head] = nodes.heads;
  const schedules = inBackground(nodes.onEach(nodes.heads.slice(0, 1), host => readSchedule(host, name)));
  const ownCertificates = inBackground(nodes.onEach(nodes.listed, etcdctlCertificate));
  const site = await platform.readNodes(probe, inventory, surroundings);
  const platformMs = site.isIncomplete ? 0 : probe.clock.now() - askedMs;
  const allApiServers = nodes.onEach(site.apiHosts, findApiServer);
  const apiServers = inBackground(allApiServers.then(all => all.filter(one => !isMovedAside(one))));
  const apiStates = inBackground(apiServers.then(examineApiServers));
  await nodes.wait(site, NODES_MS);
  // The limits for further questions follow the pace that the platform and the hosts have shown so far.
  const areHostsSlow = nodes.states(site).every(({ report, isLocal }) => isLocal || !report);
  const extraMs = DESCRIPTION_ROUNDS * platformMs + (areHostsSlow ? LIMITS.examination.ms : 0);
  const askPlatform = (limitMs: number = LIMITS.description.ms, urlsOf: readonly string[] = []) =>
    platformProblem
      ? undefined
      : inBackground(describe(otherHost(probe, head ?? probe.name), limitMs + extraMs, urlsOf));
  const describing = nodes.states(site).every(({ report }) => report) ? undefined : askPlatform();
  const seen = await readRealMembers(probe, nodes, site, early);
  const view = 'failure' in seen ? undefined : seen;
  const failure = 'failure' in seen ? seen.failure : undefined;
  const cluster = view && (await withLags(view.client, withPlacedMembers(view.cluster, probe)));
  const quorate = view?.cluster.linearizable ? view : undefined;
  const examinedFirst = nodes.states(site).filter(isExamined).length;
  const firstPaths = inBackground(
    cluster ? readPaths(probe, cluster, nodes.states(site), apiServers) : Promise.resolve([]),
  );
  const announceQuorum = async (serving: PlacedCluster): Promise<void> => {
    await nodes.readDatabases(site, serving);
    const mayBeSplit = await hasSeveralSides(serving, nodes.states(site), nodes.databases);
    const isLockedOut = whoIsLockedOut(await firstPaths) !== undefined;
    if (!mayBeSplit && !isLockedOut) surroundings.onQuorum?.(serving);
  };
  if (cluster?.linearizable) void inBackground(announceQuorum(cluster));

  // Next come the reads that need the member list.
  const records = await surroundings.records;
  const memberNodes = nodesOf(cluster?.members ?? lastKnownMembers(nodes.states(site), records.memory, probe));
  const formerSides = hostsOfFormerSides(records.memory, cluster).filter(name => probe.hostAt(name) === name);
  nodes.add([...memberNodes, ...formerSides]);
  if (!cluster && memberNodes.length === 0) nodes.addFreeIfAllAreEmpty(site);
  const { memory } = records;
  const isInDoubt = memory.dispute !== undefined || memory.loss !== undefined;
  const nodesRead = nodes
    .wait(
      site,
      LIMITS.examination.ms,
      memberNodes.length > 0 ? [...memberNodes, ...formerSides, ...nodes.listed] : undefined,
    )
    .then(() => nodes.readDatabases(site, cluster, formerSides));
  const [description, compared, locks, identity, liveReadings, others] = await Promise.all([
    needsNoPlaybook(cluster) ? undefined : (describing ?? askPlatform()),
    quorate && unlessClosed(firstPaths, quorate, compareData(quorate, !needsNoPlaybook(cluster) || isInDoubt)),
    quorate && readLocks(quorate, records),
    quorate && compareIdentity(quorate.client, memory.identity),
    view && cluster ? readAllMetrics(view.client.probe, cluster, nodes.states(site)) : [],
    nodesRead.then(() => surveyNodes(probe, cluster, nodes.states(site), nodes.databases)),
  ]);
  const { storedCluster, strangers, undecided, histories } = others;
  const unsavedData = inBackground(readUnsavedData(probe, others, cluster, memory));
  const readings = storedCluster ? await readAllMetrics(probe, storedCluster, others.nodes) : liveReadings;
  // Without a member list, the platform cannot distinguish a spare host from the host of a member that is down. The
  // logs and the previous status check can.
  const described = !cluster && memberNodes.length > 0 ? undefined : description?.configured_nodes;
  const configured = platform.traits.has_head_node ? nodes.listed : (described ?? []);
  const ownNodes = storedCluster ? nodesOf(storedCluster.members) : memberNodes;
  const states = await withoutQuorum(
    relatedHosts(
      withoutForeignNodes(others, ownNodes),
      [...ownNodes, ...configured, ...formerMembersWithData(others.nodes, memory), ...hostsThatMayReturn(others)],
      cluster,
    ),
    cluster,
    probe,
  );

  // Last come the reads that need the results of examining the nodes.
  const measured = cluster ?? presumedCluster(states, { storedCluster });
  const hasAllPaths = cluster && nodes.states(site).filter(isExamined).length === examinedFirst;
  const measuring = inBackground(
    Promise.all([
      hasAllPaths ? firstPaths : readPaths(probe, measured, states, apiServers),
      Promise.all(states.map(node => withNextStart(probe, node, measured.members))),
      platform.traits.writes_settings ? undefined : findRotation(probe, nodes.states(site)),
      watchMembers(view?.client.probe ?? probe, measured, states, { readings, samples: memory.samples }),
    ]),
  );
  const versionOn = (host: Probe) => cluster?.members.find(({ node }) => node === host.name)?.status?.version;
  const voters = nodesOf(measured.members).filter(node => states.some(one => one.name === node && one.report));
  const provisions = inBackground(nodes.onEach(voters, host => readControlPlaneFacts(host, versionOn(host))));
  const hangingOnVoters = inBackground(nodes.onEach(voters, findHangingStorage));
  const lock = locks?.lock ?? records.runningRun;
  const keepers = states.filter(node => node.report && ownNodes.includes(node.name)).map(node => node.name);
  const readOnMember = async (host: Probe) => [host.name, await readSchedule(host, name)] as const;
  const keptByMembers = !platform.traits.has_head_node && supports(probe.cluster, 'schedule-snapshots');
  const snapshotSchedule = keptByMembers
    ? combineSchedules(new Map(await nodes.onEach(keepers, readOnMember)))
    : withUnknownVoters((await schedules)[0], quorate?.cluster.members ?? [], probe);
  const examined = nodes.states(site).flatMap(node => (node.report ? [node.name] : []));
  const disks = platform.traits.has_head_node
    ? undefined
    : disksOf(probe, [...new Set([...examined, ...platform.controlHosts(probe)])]);
  const historyHosts = others.nodes.filter(node => histories?.some(one => one.cluster.hosts.includes(node.name)));
  const [history, contents, unfinishedRun, servers] = await Promise.all([
    readHistory(
      records,
      { name, cluster, nodes: states, historyHosts, schedule: snapshotSchedule, disks, askedMs },
      checks,
    ),
    quorate && readContents(quorate, states),
    lock ? undefined : records.unfinishedRun(cluster && viewOf(cluster)),
    quorate ? apiStates : [],
  ]);
  const hangingApiServers = servers.filter(({ hangs }) => hangs).map(({ host }) => host);
  const waiting = quorate ? (await apiServers).filter(({ host }) => hangingApiServers.includes(host.name)) : [];
  const authentication = quorate && (await readAuthentication(quorate.client, waiting));
  const certificates = [...(await ownCertificates), ...servers.flatMap(({ certificate }) => certificate ?? [])];
  const names = states.map(node => node.name);
  const reachable = await nodes.onEach(nodes.listed, async host => host.name);
  const isReachable = (node: string): boolean => reachable.includes(node) || !nodes.listed.includes(node);
  // The cluster description may be missing, because a host that is off can make it time out. As there, a host
  // is ruled out if neither the databases nor the last check have a member on it.
  const knowsMembers =
    storedCluster && memory.hosts.length > 0 && !platform.traits.has_head_node && !platform.traits.local_api_servers;
  const possibleHosts = knowsMembers
    ? [...ownNodes, ...memory.hosts.map(host => host.name), ...probe.group(CONTROL_PLANE_GROUP)]
    : site.apiHosts;
  const neededHosts = description ? [...description.nodes, ...description.api_hosts] : possibleHosts;
  const withApiServer = platform.traits.local_api_servers ? voters : (site.assignedApiHosts ?? []);
  const [paths, inspected, rotation, workloads] = await measuring;
  const memberCopies = await readMemberCopies(probe, nodes.states(site), quorate, records.stoppedForBackup);
  const asksAgain = !description && !quorate && memberCopies.length > 0;
  const gathered: Situation = {
    cluster,
    storedCluster,
    strangers,
    undecided,
    histories,
    failedScripts,
    hangingStorage: [...(records.storage?.hanging ?? []).map(path => ({ path })), ...(await hangingOnVoters)],
    identity,
    nodes: inspected.map(node => ({ ...node, report: node.report && withoutSecrets(node.report) })),
    paths,
    rotation,
    provisions: await provisions,
    workloads,
    platformProblem,
    description: asksAgain ? await askPlatform(NEEDED_DESCRIPTION_MS) : description,
    ...compared,
    dispute: records.memory.dispute,
    ...contents,
    hangingApiServers,
    apiServers: servers,
    ...(quorate
      ? await absentApiServers(nodes, withApiServer, await allApiServers)
      : { apiServersAside: [], apiServersMissing: [], apiServersSilent: [] }),
    snapshotSchedule,
    authentication,
    ...locks,
    lock,
    unfinishedRun,
    stoppedForBackup: records.stoppedForBackup,
    shutdowns: memory.shutdowns,
    memberCopies,
    ...history,
    silentHosts: neededHosts.filter(host => !names.includes(host) && !isReachable(host)),
    ...(await unsavedData),
    lastHealthy: memory.lastHealthy,
    onset: memory.onset,
    firstSeen: memory.firstSeen,
    failedRun: records.failedRun,
    exposedKeys: records.exposedKeys,
    fullPlaces: records.fullPlaces,
    withoutRoot: records.withoutRoot,
    bcmVersion: site.version,
    otherClusters: probe.clusters.slice(1).map(other => other.name),
    lastHosts: records.memory.hosts.map(host => host.name),
    cannotAsk: failure && whyCannotAsk(failure, certificates, askedMs),
    overlay: description?.overlay || overlayIn(site, names),
    spares: sparesAmong((description?.free_nodes ?? nodes.free).filter(isReachable), {
      members: [...names, ...strangers.flatMap(one => one.cluster.hosts), ...((await unsavedData).emptiedHosts ?? [])],
      chosen: unfinishedRun ? futureMembers(unfinishedRun) : [],
      former: memory.hosts.map(host => host.name),
      inventory,
      site,
    }),
    disarmCommand: quorate && etcdctlOverSsh(quorate.client, probe.cluster.access, 'alarm disarm'),
    metrics: new Map(readings.map(reading => [reading.memberId, overWindow(reading, records.memory.samples)])),
    clientCertificates: certificates.filter(one => !isOfMember(one, states)),
  };
  const situation = await withStoppedCompared(probe, gathered, nodes.databases, quorate);
  const [survivorSnapshots, withData, olderData, spares, awaitingRun] = await Promise.all([
    readSurvivorSnapshots(probe, situation, others.nodes),
    withSurplus(probe, situation),
    readOlderData(probe, situation, site),
    checkSpares(probe, situation, LIMITS.description.ms + extraMs, wanted =>
      askPlatform(LIMITS.description.ms, wanted),
    ),
    quorate ? withAbsentNodes(unfinishedRun, { nodes, site, inventory, memberNodes }) : unfinishedRun,
  ]);
  return {
    situation: {
      ...situation,
      ...spares,
      nodes: withData,
      survivorSnapshots,
      olderData,
      unfinishedRun: awaitingRun,
      lateReads: lateReads.all,
    },
    readings,
    apiServers: allApiServers,
    examinedHosts: others.nodes.filter(showsItsDisk).map(node => node.name),
    failure,
  };
}

/**
 * Reads the members, and makes sure that they were not listed by a member that has begun alone. That is possible only
 * if the list leaves out more nodes with data than it has members.
 */
async function readRealMembers(
  probe: Probe,
  nodes: Nodes,
  site: PlatformNodes,
  early: Promise<ClusterReading>,
): Promise<ClusterReading> {
  const read = (): Promise<ClusterReading> => readAgreedMembers(probe, nodes.states(site), nodes.listed, early);
  const seen = await read();
  if ('failure' in seen) return seen;
  const cluster = withPlacedMembers(seen.cluster, probe);
  const mayHaveData = nodes.states(site).filter(({ report, isSlow }) => isSlow || report?.data.owner);
  if (mayHaveData.length <= 2 * cluster.members.length) return seen;
  await nodes.wait(site, LIMITS.examination.ms);
  await nodes.readDatabases(site, cluster);
  return runningLoneFounder(nodes.states(site)) ? await read() : seen;
}

/**
 * Awaits `work`, which queries all healthy members from one host. Gives up and returns undefined if the client port of
 * one of them turns out to be closed.
 */
async function unlessClosed<T>(
  paths: Promise<readonly Path[]>,
  { cluster }: ClusterView,
  work: Promise<T>,
): Promise<T | undefined> {
  void inBackground(work);
  const closed = (await paths).filter(({ user, end }) => user === 'client' && end === 'connection');
  const isInVain = cluster.members.some(
    ({ id, health }) => health === 'healthy' && closed.some(path => path.memberId === id),
  );
  return isInVain ? undefined : await work;
}

/**
 * True if the cluster is healthy and has an odd number of voters, at least three. In this usual case, the platform
 * need not be queried.
 */
function needsNoPlaybook(cluster: PlacedCluster | undefined): boolean {
  const count = cluster?.members.length ?? 0;
  if (cluster?.members.some(({ role }) => role === 'learner')) return false;
  return cluster !== undefined && problemsOf(cluster).length === 0 && count > 1 && count % 2 === 1;
}

/**
 * Asks the platform to describe the cluster. There is a time limit, because the platform may wait a long time for a
 * host that is off.
 */
async function describe(
  head: Probe,
  limitMs: number,
  urls_of: readonly string[],
): Promise<ClusterDescription | undefined> {
  // Like a dry run, this changes nothing, so it takes the answers that the inventory was made from.
  const described = orNothing(() => describeCluster({ ...head, readPolicy: 'dry-run' }, { urls_of }));
  return await within(head, limitMs, described);
}
