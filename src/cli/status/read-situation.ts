import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { clusterApart } from '../../diagnosis/apart.ts';
import { hostsWhereApiServerHangs } from '../../diagnosis/api-server.ts';
import { type BcmSite, readBcmSite } from '../../diagnosis/bcm-site.ts';
import { type Examined, examineNodes } from '../../diagnosis/examine.ts';
import { isNear, spaceOf } from '../../diagnosis/find-causes.ts';
import type { Situation } from '../../diagnosis/situation.ts';
import { readSchedule } from '../../diagnosis/snapshot-schedule.ts';
import type { Client } from '../../etcd/client/client.ts';
import { isCompacted } from '../../etcd/client/space.ts';
import { drift } from '../../etcd/guards/drift.ts';
import { viewOf } from '../../etcd/guards/view.ts';
import type { Cluster, ObservedMember } from '../../etcd/model/cluster.ts';
import { takesSshConnections } from '../../host/transports/ssh-port.ts';
import { hostsOfAnyEtcd } from '../../platforms/clusters.ts';
import { stoppedForBackup } from '../../runner/history/backed-up.ts';
import { unfinishedRun } from '../../runner/history/unfinished-run.ts';
import { earlierRuns } from '../history/recorded-runs.ts';
import { isAbandoned, runningRun, stateDirectory } from '../history/state.ts';
import type { Io } from '../io.ts';
import { findCmsh, type Roles } from '../load/hosts.ts';
import { foldersWithKeys } from './exposed-keys.ts';
import { blockedNodes, membersOn, nodeState, overlayIn, sparesAmong } from './node-states.ts';
import { readLastMembers, readMembers } from './read-members.ts';
import { COPIES, foldersGiven, newestSnapshot, SNAPSHOTS } from './shared-folders.ts';

/** The number of nodes to examine if nothing says which of them run etcd. */
const MANY_NODES = 32;
/** The time limit for all nodes together. */
const NODES_MS = 2000;
/**
 * The additional time for nodes whose member does not answer, because they know the reason. Only slow nodes take it: those that
 * are off are known by then.
 */
const SLOW_NODES_MS = 10_000;
/** BCM's name for the first etcd cluster. */
const DEFAULT_ETCD_CLUSTER = 'kube-default';

/** Everything that can be found out within seconds, and why the members could not be read. */
export interface SituationReport {
  readonly situation: Situation;
  /** The name of this etcd cluster in BCM. */
  readonly etcdCluster: string;
  /** The other etcd clusters in BCM. */
  readonly otherClusters: readonly string[];
  /** The version of BCM, if it could be asked. */
  readonly bcmVersion?: string;
  /** Folders on shared storage that contain private keys of etcd. */
  readonly exposedKeys: readonly string[];
  readonly failure?: Failure;
}

interface LookOptions {
  /** The etcd cluster that the user named. */
  readonly named?: string;
  /** The roles of the nodes, if they were just read from BCM. */
  readonly roles?: Roles;
}

/** `probe` can belong to any host; it reaches the others. */
export async function readSituation(
  io: Io,
  probe: Probe,
  inventory: Inventory,
  { named, roles }: LookOptions,
): Promise<SituationReport> {
  const etcd = inventory.groups.get('etcd') ?? [];
  const heads = new Set(['headnode', 'passive_headnode'].flatMap(name => inventory.groups.get(name) ?? []));
  const nodes = [...inventory.hosts.keys()].filter(name => !heads.has(name));
  const asked = etcd.length > 0 ? etcd : nodes.slice(0, MANY_NODES);
  const probeOf = (name: string): Probe => (name === probe.name ? probe : probe.peer(name));
  const state = stateDirectory(io);
  // Before the nodes are examined, because reading the members takes more steps.
  const early = readMembers(probe, named ?? DEFAULT_ETCD_CLUSTER);
  // It may be stopped when the command ends.
  early.catch(() => undefined);
  const takesConnections = async (name: string): Promise<boolean> => {
    const host = inventory.hosts.get(name);
    return host === undefined || (await takesSshConnections(host, { environment: io.env }));
  };
  const first = examineNodes(probeOf, asked, takesConnections);
  const [site, localRun] = await Promise.all([askBcm(io, inventory, probeOf, roles), runningRun(state)]);
  // Don't wait for a node that is off.
  const maybeOn = (name: string) => site.statuses.get(name) !== 'DOWN';
  const waited = first.wait(asked.filter(maybeOn), NODES_MS);
  const { etcdCluster, otherClusters } = whichCluster(site, named);
  const isForKubernetes = otherClusters.length === 0 || etcdCluster === DEFAULT_ETCD_CLUSTER;
  const [head] = heads;
  // The roles of head nodes were not read.
  const apiHosts = [...new Set([...(head === undefined ? [] : [head]), ...site.apiHosts])];
  const hangingApiServers = hostsWhereApiServerHangs(isForKubernetes ? apiHosts.map(probeOf) : []);
  // The result is used only if etcd answers.
  hangingApiServers.catch(() => undefined);
  const isForeign = (name: string): boolean => (site.clusters.get(name) ?? etcdCluster) !== etcdCluster;
  const own = asked.filter(name => !isForeign(name));
  await waited;
  // If BCM runs etcd on no node, the nodes with etcd data know the members.
  const running = etcd.length > 0 ? own : own.filter(name => first.found.get(name)?.report.data.owner);
  // A member that forms its own cluster would answer instead of the others.
  const apart = clusterApart(own.map(name => nodeState(name, inventory, [first], site)));
  const on = running.filter(name => name !== apart?.node);
  // Members of another cluster may have answered.
  const isOther = etcdCluster !== (named ?? DEFAULT_ETCD_CLUSTER) || on.length < asked.length;
  const again = () => readMembers(probe, etcdCluster, on);
  const runs = own.filter(name => first.found.get(name)?.report.unit.state === 'active');
  const ended = own.filter(name => !runs.includes(name) && (first.found.has(name) || first.unreachable.has(name)));
  const last = ended.length > own.length / 2 && runs.length > 0 ? readLastMembers(probe, etcdCluster, runs) : undefined;
  const once = (await last) ?? (await (isOther ? again() : early));
  // On a busy machine, members can take longer than the time limit.
  const isSilent = (member: ObservedMember) => isDown(member) && !member.isClosed && runs.includes(member.name);
  const isLost = 'failure' in once && runs.length > own.length / 2;
  const blocked = isLost ? await blockedNodes(runs, first.found, probeOf) : [];
  const isSure = 'failure' in once ? !isLost || blocked.length > 0 : !once.cluster.members.some(isSilent);
  const seen = isSure ? once : await again();
  if ('failure' in seen && seen.failure.code === 'task-failed') mustExist(named, site);
  const cluster = 'cluster' in seen ? seen.cluster : undefined;
  const members = membersOn(cluster?.members ?? [], probe);
  const others = members.filter(name => !asked.includes(name));
  const second = examineNodes(probeOf, others, takesConnections);
  const down = cluster ? membersOn(cluster.members.filter(isDown), probe) : own;
  const holder = 'lock' in seen ? seen.lock : undefined;
  const lock = holder && !(await isAbandoned(state, holder.run)) ? holder : localRun;
  const [exposedKeys, snapshot, compacted, hangs, run, snapshotSchedule] = await Promise.all([
    foldersGiven(state, 'copies_dir', COPIES).then(foldersWithKeys),
    foldersGiven(state, 'backup_dir', SNAPSHOTS).then(newestSnapshot),
    'client' in seen ? lacksHistory(seen.client, seen.cluster, first.found) : undefined,
    cluster?.linearizable === true ? hangingApiServers : [],
    lock ? undefined : unfinishedRun(earlierRuns(state), cluster && viewOf(cluster), drift),
    head === undefined ? undefined : readSchedule(probeOf(head), etcdCluster),
    second.wait(others, NODES_MS),
    ...[first, second].map(async one => await one.wait(down.filter(maybeOn), SLOW_NODES_MS)),
  ]);
  const relevant = [...new Set([...own, ...members])].filter(name => !heads.has(name));
  const situation: Situation = {
    ...(cluster ? { cluster } : {}),
    nodes: relevant
      .map(name => nodeState(name, inventory, [first, second], site))
      .map(node => (blocked.includes(node.name) ? { ...node, isBlocked: true } : node)),
    spares: sparesAmong(nodes, { members: [...members, ...etcd], taken: hostsOfAnyEtcd(inventory), inventory, site }),
    ...(lock ? { lock } : {}),
    ...('brokenLock' in seen && seen.brokenLock ? { brokenLock: seen.brokenLock } : {}),
    ...(run ? { unfinishedRun: run } : {}),
    ...(down.length > 0 ? { stoppedForBackup: await stoppedForBackup(earlierRuns(state)) } : {}),
    ...('hashes' in seen && seen.hashes ? { hashes: seen.hashes } : {}),
    ...(compacted === undefined ? {} : { isCompacted: compacted }),
    hangingApiServers: hangs,
    ...snapshot,
    ...(snapshotSchedule === undefined ? {} : { snapshotSchedule }),
    ...overlayIn(site, own),
  };
  return {
    situation,
    etcdCluster,
    otherClusters,
    exposedKeys,
    ...(site.version === undefined ? {} : { bcmVersion: site.version }),
    ...('failure' in seen ? { failure: seen.failure } : {}),
  };
}

/** Without a choice by the user: the first one, or else the one with most nodes. */
function whichCluster(
  { clusters }: BcmSite,
  named: string | undefined,
): Pick<SituationReport, 'etcdCluster' | 'otherClusters'> {
  const counts = [...Map.groupBy(clusters.values(), name => name)].toSorted(([, a], [, b]) => b.length - a.length);
  const names = counts.map(([name]) => name);
  const usual = names.includes(DEFAULT_ETCD_CLUSTER) ? DEFAULT_ETCD_CLUSTER : names[0];
  const etcdCluster = named ?? usual ?? DEFAULT_ETCD_CLUSTER;
  return { etcdCluster, otherClusters: names.filter(name => name !== etcdCluster) };
}

/** Throws Failure `no-hosts` if BCM runs etcd clusters, but not the one that the user named. */
function mustExist(named: string | undefined, { clusters }: BcmSite): void {
  const names = [...new Set(clusters.values())];
  if (named === undefined || names.length === 0 || names.includes(named)) return;
  throw new Failure('no-hosts', `BCM runs no member of an etcd cluster ${named}`, {
    hint: names.map(name => shellCommand(['quorate', 'status', '--etcd-cluster', name])).join('; '),
  });
}

const isDown = ({ health }: ObservedMember): boolean => health !== 'healthy';

/** Asks BCM if cmsh is on this machine and the inventory contains this machine. */
async function askBcm(
  io: Io,
  { hosts, groups }: Inventory,
  probeOf: (name: string) => Probe,
  roles: Roles | undefined,
): Promise<BcmSite> {
  const here = [...hosts.values()].find(host => host.connection === 'local')?.name;
  const cmsh = await findCmsh(io);
  if (here === undefined || cmsh === undefined)
    return { statuses: new Map(), roles: new Map(), clusters: new Map(), apiHosts: [] };
  const heads = groups.get('headnode') ?? [];
  const nodes = [...hosts.keys()].filter(name => !heads.includes(name));
  return await readBcmSite(probeOf(here), cmsh, nodes, roles);
}

/** Checked only if the answer matters: if the databases are near their quota. */
async function lacksHistory(
  client: Client,
  { members, alarms, linearizable }: Cluster,
  examined: ReadonlyMap<string, Examined>,
): Promise<boolean | undefined> {
  const { sizeBytes, quotaBytes } = spaceOf(members, [...examined.values()]);
  if (!linearizable || !isNear(sizeBytes, quotaBytes)) return undefined;
  const revision = Math.max(0, ...members.map(({ status }) => status?.revision ?? 0));
  return await isCompacted(
    client,
    revision,
    alarms.some(({ kind }) => kind === 'NOSPACE'),
  );
}
