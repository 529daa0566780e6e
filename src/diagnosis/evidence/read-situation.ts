// Gathers the evidence. Everything that can begin at once does, and nothing waits for a node that is off.
import type { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import { openClient, otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { etcdctlOverSsh } from '../../etcd/client/manual-steps.ts';
import type { ClusterView } from '../../etcd/client/read-cluster.ts';
import { viewOf } from '../../etcd/guards/view.ts';
import { isStarted } from '../../etcd/model/cluster.ts';
import { problemsOf } from '../../etcd/model/problems.ts';
import type { EffectiveRole } from '../../platforms/bcm/devices.ts';
import { describeCluster } from '../../platforms/describe.ts';
import type { ClusterDescription } from '../../platforms/description.ts';
import { disksOf } from '../backups/on-hosts.ts';
import { type BcmSite, readBcmSite } from '../bcm-site.ts';
import { certificateFault } from '../certificate.ts';
import { nodeApart } from '../checks/apart.ts';
import { nodesOf } from '../finding.ts';
import type { ClientCertificate, NodeState, PlacedCluster, Situation } from '../situation.ts';
import { readSchedule } from '../snapshot-schedule.ts';
import { etcdctlCertificate, examineApiServer } from './clients.ts';
import { type Records, readHistory } from './history.ts';
import type { Memory } from './memory.ts';
import { overWindow, type Reading, readMetrics } from './metrics.ts';
import { overlayIn, sparesAmong, withOwnAnswer, withRevision } from './node-states.ts';
import { Nodes } from './nodes.ts';
import { inBackground, orNothing } from './or-nothing.ts';
import { compareData, lacksHistory, readAuthentication, readLocks } from './read-data.ts';
import { readLastMembers, readMembers, type Seen } from './read-members.ts';

/** After this time, the members are judged without the nodes that have not answered yet. */
const NODES_MS = 2000;
/** The additional time for nodes that are there and slow. Those that are off are known by then. */
const SLOW_NODES_MS = 10_000;
const DESCRIPTION_MS = 4000;

/** What the evidence is gathered with. */
export interface Surroundings {
  readonly inventory: Inventory;
  /** The path of cmsh on this machine, if BCM is to be asked. */
  readonly cmsh?: string | undefined;
  /** The roles of the nodes, if they were just read from BCM. */
  readonly roles?: ReadonlyMap<string, readonly EffectiveRole[]> | undefined;
  readonly platformProblem?: string | undefined;
  readonly records: Promise<Records>;
  /** Whether ssh can connect to a host at all, which is known earlier than why it can't. */
  readonly takesConnections: (host: string) => Promise<boolean>;
  /** Called as soon as a quorum is known, which may be long before it is known what is wrong with the other members. */
  readonly onQuorum?: ((cluster: PlacedCluster) => void) | undefined;
}

export interface Gathered {
  readonly situation: Situation;
  readonly readings: readonly Reading[];
  readonly bcmVersion?: string | undefined;
  /** Why the members could not be listed. */
  readonly failure?: Failure | undefined;
}

/** About the cluster of `probe`, which can belong to any host. */
export async function readSituation(probe: Probe, surroundings: Surroundings): Promise<Gathered> {
  const { inventory, platformProblem, takesConnections } = surroundings;
  const { name, platform } = probe.cluster;
  const askedMs = probe.clock.now();

  // What needs no answer of anybody else.
  const early = inBackground(readMembers(probe));
  const nodes = new Nodes(probe, inventory, takesConnections);
  const [head] = nodes.heads;
  const schedules = inBackground(nodes.onEach(nodes.heads.slice(0, 1), host => readSchedule(host, name)));
  const ownCertificates = inBackground(nodes.onEach(nodes.listed, etcdctlCertificate));
  const site = await askBcm(probe, surroundings);
  const apiHosts = platform === 'bcm' ? [...nodes.heads.slice(0, 1), ...site.apiHosts] : nodes.listed;
  const apiServers = inBackground(nodes.onEach(apiHosts, examineApiServer));
  await nodes.wait(site, NODES_MS);
  const askPlatform = () =>
    platformProblem ? undefined : inBackground(describe(otherHost(probe, head ?? probe.name)));
  const describing = nodes.states(site).every(({ report }) => report) ? undefined : askPlatform();
  const seen = await readAgreedMembers(probe, nodes.states(site), nodes.listed, early);
  const view = 'failure' in seen ? undefined : seen;
  const failure = 'failure' in seen ? seen.failure : undefined;
  const cluster = view && placed(view, probe, nodes.states(site));
  const quorate = view?.cluster.linearizable ? view : undefined;
  if (cluster?.linearizable) surroundings.onQuorum?.(cluster);

  // What needs the members.
  const records = await surroundings.records;
  const memberNodes = nodesOf(cluster?.members ?? lastKnownMembers(nodes.states(site), records.memory, probe));
  nodes.add(memberNodes);
  const [description, compared, locks, readings] = await Promise.all([
    needsNoPlaybook(cluster) ? undefined : (describing ?? askPlatform()),
    quorate && compareData(quorate, !needsNoPlaybook(cluster) || records.memory.dispute !== undefined),
    quorate && readLocks(quorate, records),
    view && cluster ? readAllMetrics(view, cluster, nodes.states(site)) : [],
    nodes.wait(site, SLOW_NODES_MS, memberNodes.length > 0 ? memberNodes : undefined),
  ]);
  // Without a list of members, the platform cannot tell a spare host from that of a member that is down. Logs and the last look can.
  const described = !cluster && memberNodes.length > 0 ? undefined : description?.configured_nodes;
  const configured = platform === 'bcm' ? nodes.listed : (described ?? []);
  const states = await withoutQuorum(
    involved(nodes.states(site), [...memberNodes, ...configured], cluster),
    cluster,
    probe,
  );

  // What needs the nodes.
  const lock = locks?.lock ?? records.runningRun;
  const [snapshotSchedule] = await schedules;
  const examined = nodes.states(site).flatMap(node => (node.report ? [node.name] : []));
  const disks =
    platform === 'bcm'
      ? undefined
      : disksOf(probe, [...new Set([...examined, ...[probe.hostAt('localhost') ?? []].flat()])]);
  const [history, isCompacted, unfinishedRun, servers] = await Promise.all([
    readHistory(records, { name, cluster, nodes: states, schedule: snapshotSchedule, disks, askedMs }),
    quorate && lacksHistory(quorate, states),
    lock ? undefined : records.unfinishedRun(cluster && viewOf(cluster)),
    quorate ? apiServers : [],
  ]);
  const hangingApiServers = servers.filter(({ hangs }) => hangs).map(({ host }) => host);
  const authentication = quorate && hangingApiServers.length > 0 ? await readAuthentication(quorate.client) : undefined;
  const certificates = [...(await ownCertificates), ...servers.flatMap(({ certificate }) => certificate ?? [])];
  const names = states.map(node => node.name);
  const situation: Situation = {
    ...{
      cluster,
      nodes: states,
      platformProblem,
      description,
      ...compared,
      dispute: records.memory.dispute,
      isCompacted,
      hangingApiServers,
      snapshotSchedule,
    },
    ...{ authentication, ...locks, lock, unfinishedRun, stoppedForBackup: records.stoppedForBackup },
    ...history,
    lastHosts: records.memory.hosts.map(host => host.name),
    cannotAsk: failure && whyCannotAsk(failure, certificates, askedMs),
    overlay: description?.overlay || overlayIn(site, names).overlay,
    spares: sparesAmong(description?.free_nodes ?? nodes.free, { members: names, inventory, site }),
    disarmCommand: quorate && etcdctlOverSsh(quorate.client, probe.cluster.access, 'alarm disarm'),
    metrics: new Map(readings.map(reading => [reading.memberId, overWindow(reading, records.memory.samples)])),
    clientCertificates: certificates.filter(one => !isOfMember(one, states)),
  };
  return { situation, readings, bcmVersion: site.version, failure };
}

/** Spares the platform a question in the usual case. */
function needsNoPlaybook(cluster: PlacedCluster | undefined): boolean {
  const count = cluster?.members.length ?? 0;
  return cluster !== undefined && problemsOf(cluster).length === 0 && count > 1 && count % 2 === 1;
}

/** Without the hosts that have nothing to do with the cluster. If none is known to, any that does not answer may. */
function involved(
  nodes: readonly NodeState[],
  known: readonly string[],
  cluster: PlacedCluster | undefined,
): readonly NodeState[] {
  const isUnplaced = cluster?.members.some(member => isStarted(member) && member.node === undefined);
  const found = nodes.filter(({ name, report }) => {
    if (known.includes(name)) return true;
    return report ? report.unit.hasProcess || (!cluster && report.data.owner) : isUnplaced;
  });
  return found.length > 0 || cluster ? found : nodes.filter(({ report }) => !report);
}

async function askBcm(probe: Probe, { inventory: { hosts }, cmsh, roles }: Surroundings): Promise<BcmSite> {
  const here = [...hosts.values()].find(({ connection }) => connection === 'local')?.name ?? probe.group('headnode')[0];
  if (here === undefined || cmsh === undefined)
    return { statuses: new Map(), roles: new Map(), clusters: new Map(), apiHosts: [] };
  return await readBcmSite(otherHost(probe, here), cmsh, [...hosts.keys()], roles);
}

/** A platform that asks its hosts may wait long for one that is off. */
async function describe(head: Probe): Promise<ClusterDescription | undefined> {
  const enough = new AbortController();
  const limit = head.clock.sleep(DESCRIPTION_MS, AbortSignal.any([head.signal, enough.signal])).then(() => undefined);
  const described = inBackground(orNothing(() => describeCluster(head)));
  return await Promise.race([described, inBackground(limit)]).finally(() => enough.abort());
}

/** The members as those tell them that are the cluster. `early` has asked all hosts, before anything was known of them. */
async function readAgreedMembers(
  probe: Probe,
  nodes: readonly NodeState[],
  listed: readonly string[],
  early: Promise<Seen>,
): Promise<Seen> {
  const namesOf = (isMeant: (node: NodeState) => unknown): readonly string[] =>
    nodes.filter(isMeant).map(({ name }) => name);
  // A member that forms its own cluster would answer instead of the others. If no node is set up to run etcd, those with data know the members.
  const apart = nodeApart(nodes);
  const mayRun = ({ report }: NodeState) =>
    listed.length > 0 ? !report || report.unit.exists || report.unit.hasProcess : report?.data.owner;
  const via = namesOf(node => node !== apart && mayRun(node));
  const running = namesOf(({ name, report }) => via.includes(name) && report?.unit.state === 'active');
  const ended = namesOf(
    ({ name, report, isSlow, loginProblem }) =>
      via.includes(name) && (report ? !running.includes(name) : !isSlow && !loginProblem),
  );
  const last = ended.length > via.length / 2 && running.length > 0 ? await readLastMembers(probe, running) : undefined;
  const seen = last ?? (await (apart || listed.length === 0 ? readMembers(probe, via) : early));
  // On a busy machine, members can take longer than the time limit.
  const isInDoubt =
    'failure' in seen
      ? running.length > via.length / 2
      : seen.cluster.members.some(
          member => !member.status && !member.isClosed && running.includes(nodeOf(probe, member) ?? ''),
        );
  return isInDoubt ? await readMembers(probe, via) : seen;
}

/** If etcd uses another network than the inventory, only the data on a node may tell whose it is. */
const placed = ({ cluster }: ClusterView, probe: Probe, nodes: readonly NodeState[]): PlacedCluster => ({
  ...cluster,
  members: cluster.members.map(member => ({
    ...member,
    node: nodeOf(probe, member) ?? nodes.find(({ report }) => report?.data.owner?.memberId === member.id)?.name,
  })),
});

/** Whom the logs of the nodes name; without any, the members of the last look. */
function lastKnownMembers(
  nodes: readonly NodeState[],
  memory: Memory,
  probe: Probe,
): readonly { node: string | undefined }[] {
  const urls = nodes.flatMap(({ report }) => [...(report?.peers.values() ?? [])]);
  const named = urls.map(url => nodeOf(probe, { id: '', name: '', role: 'voter', peerUrls: [url], clientUrls: [] }));
  return (named.length > 0 ? named : memory.hosts.map(({ name }) => probe.hostAt(name))).map(node => ({ node }));
}

/** On its own node where that is possible: the way from another one may be what is broken. */
async function readAllMetrics(
  { client }: ClusterView,
  { members }: PlacedCluster,
  nodes: readonly NodeState[],
): Promise<readonly Reading[]> {
  const readings = members.map(async ({ id, node, status, clientUrls: [url] }) => {
    if (!status || url === undefined) return undefined;
    const own = nodes.find(({ name, report }) => name === node && report);
    return await orNothing(async () => {
      const { probe } = client;
      return await readMetrics(
        own ? await openClient(otherHost(probe, own.name), probe.cluster.access) : client,
        id,
        url,
      );
    });
  });
  return (await Promise.all(readings)).filter(reading => reading !== undefined);
}

/** Adds what only matters if there is no quorum. */
async function withoutQuorum(
  nodes: readonly NodeState[],
  cluster: PlacedCluster | undefined,
  probe: Probe,
): Promise<readonly NodeState[]> {
  if (cluster?.linearizable) return nodes;
  const running = nodes.filter(({ report }) => report?.unit.hasProcess).map(({ name }) => name);
  const mayBeLost = nodes.some(({ report }) => !report?.data.owner || !report.unit.hasProcess);
  const completed = nodes.map(async node => {
    const status = cluster?.members.find(member => member.node === node.name)?.status;
    const asked = cluster ? { ...node, ...(status && { status }) } : await withOwnAnswer(node, running, probe);
    return mayBeLost ? await withRevision(asked, probe) : asked;
  });
  return await Promise.all(completed);
}

function whyCannotAsk(failure: Failure, certificates: readonly ClientCertificate[], nowMs: number): string | undefined {
  const isTurnedAway =
    certificates.length > 0 && certificates.every(({ certificate }) => certificateFault(certificate, [], nowMs));
  if (isTurnedAway) return 'etcd does not accept the certificate of etcdctl';
  return failure.code === 'no-quorum' ? undefined : failure.message;
}

/** etcdctl may use a certificate of the member, which is checked as such. */
function isOfMember({ node, certificate: { file } }: ClientCertificate, nodes: readonly NodeState[]): boolean {
  const report = nodes.find(({ name }) => name === node)?.report;
  return [report?.certificate, report?.peerCertificate].some(one => one && one.file === file);
}
