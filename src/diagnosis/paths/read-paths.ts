// Chooses the network paths to test.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { isLoopbackHost } from '../../core/survey/loopback.ts';
import { openClient, otherHost } from '../../etcd/client/client.ts';
import {
  followRoutes,
  isBroken,
  isUnconnected,
  isUndelivered,
  type Path,
  type Route,
} from '../../etcd/client/paths/follow.ts';
import { isStarted } from '../../etcd/model/cluster.ts';
import { readCommand } from '../../host/read-command.ts';
import { type ApiServer, etcdFilesOf, etcdServersOf } from '../../platforms/kubernetes/api-server.ts';
import { platformOf } from '../../platforms/registry.ts';
import { type ExaminedMember, type ExaminedNode, examinedMembers } from '../checks/check.ts';
import type { NodeState, PlacedCluster, PlacedMember } from '../situation.ts';

/**
 * Tests the connections from the running members to their peers, and each running member's client URLs from the host
 * of another one. `clientHost` chooses that host.
 */
export async function readMemberPaths(
  probe: Probe,
  cluster: PlacedCluster,
  nodes: readonly NodeState[],
  clientHost?: string,
): Promise<readonly Path[]> {
  const examined = examinedMembers({ cluster, nodes });
  const running = examined.filter(({ node }) => node.report.unit.hasProcess);
  const fromMembers = running.map(async (source, i) => {
    const host = otherHost(probe, source.node.name);
    const served = source.node.name === clientHost ? running : [running[(i + 1) % running.length] ?? source];
    const asClient = await Promise.all(served.map(target => clientRoutes(host, target)));
    return await followRoutes(host, [...peerRoutes(source, examined), ...asClient.flat()]);
  });
  const fromNewMembers = examined.filter(hasFailedToJoin).map(source => followFromNewMember(probe, source, running));
  const tried = (await Promise.all([...fromMembers, ...fromNewMembers])).flat().map(withoutOwnFiles);
  const isToRunning = (path: Path): boolean => running.some(({ member }) => member.id === path.memberId);
  const toRunning = tried
    .filter(isToRunning)
    .map((path): Path => (isOnlySlow(path, cluster.members) ? { ...path, end: 'open' } : path));
  const paths = await withEndedTargets(probe, withoutSpareUrls(toRunning), running);
  return [...paths, ...outOfReach(tried.filter(path => !isToRunning(path))), ...(await fromOutside(probe, paths))];
}

function peerRoutes(source: ExaminedMember, targets: readonly ExaminedMember[]): readonly Route[] {
  const files = source.node.report.peerFiles;
  return targets
    .filter(other => other !== source)
    .flatMap(({ member }) => member.peerUrls.map((url): Route => ({ user: 'peer', url, memberId: member.id, files })));
}

const hasFailedToJoin = ({ member, node: { report } }: ExaminedMember): boolean =>
  !isStarted(member) && !report.unit.hasProcess && report.lastFailure !== undefined;

/** A new member exits if it reaches no peer. Errors of TLS are left out, because it may not have its certificates yet. */
async function followFromNewMember(
  probe: Probe,
  source: ExaminedMember,
  peers: readonly ExaminedMember[],
): Promise<readonly Path[]> {
  const paths = await followRoutes(otherHost(probe, source.node.name), peerRoutes(source, peers));
  return paths.filter(path => path.end === 'open' || isUnconnected(path));
}

/** Keeps the paths to stopped members that would fail after a start too, for all URLs of the member. */
function outOfReach(paths: readonly Path[]): readonly Path[] {
  const groups = [...Map.groupBy(paths, ({ from, memberId }) => `${from} ${memberId}`).values()];
  return groups
    .filter(group => group.every(path => path.end === 'name' || isUndelivered(path)))
    .flatMap(group => group.slice(0, 1));
}

/** Marks the failed paths to members that have ended since their examination, which would look like a firewall's work. */
async function withEndedTargets(
  probe: Probe,
  paths: readonly Path[],
  running: readonly ExaminedMember[],
): Promise<readonly Path[]> {
  const closed = running.filter(({ member }) =>
    paths.some(({ memberId, end }) => memberId === member.id && end === 'connection'),
  );
  const ended = await Promise.all(
    closed.map(async ({ member, node }) => ((await hasEnded(probe, node)) ? member.id : undefined)),
  );
  return paths.map(path => (ended.includes(path.memberId) ? { ...path, hasEnded: true } : path));
}

async function hasEnded(probe: Probe, { name, report }: ExaminedNode): Promise<boolean> {
  const pid = report.host?.conditions?.pid;
  if (!pid) return false;
  const command = readCommand(['test', '-d', `/proc/${pid}`]);
  return (await orNothing(() => otherHost(probe, name).read(command)))?.code === 1;
}

/**
 * True if the probe timed out although the connection is known to work: its target has just served a read, and so has
 * its source if that is a peer. The latency check reports slow members.
 */
function isOnlySlow({ end, user, from, memberId }: Path, members: readonly PlacedMember[]): boolean {
  const healthy = members.filter(({ health }) => health === 'healthy');
  if (end !== 'answer' || !healthy.some(({ id }) => id === memberId)) return false;
  return user !== 'peer' || healthy.some(({ node }) => node === from);
}

/**
 * A running process has loaded its certificates, so files that curl cannot load prove nothing about its connections.
 */
const withoutOwnFiles = (path: Path): Path => (path.end === 'own-files' ? { ...path, end: 'unknown' } : path);

async function clientRoutes(host: Probe, { member, node }: ExaminedMember): Promise<readonly Route[]> {
  const tls = (await orNothing(() => openClient(host, host.cluster.access)))?.tls;
  // A learner serves no clients, but it must answer before it is promoted.
  if (!tls || (member.role === 'learner' && !isStarted(member))) return [];
  const configured = node.report.settings.get('advertise-client-urls')?.split(',') ?? [];
  const urls = member.clientUrls.length > 0 ? member.clientUrls : configured;
  return urls.map(url => ({
    user: 'client',
    url,
    memberId: member.id,
    files: { authority: tls.cacert, cert: tls.cert, key: tls.key },
  }));
}

/**
 * Keeps one result per source and member, preferring a successful one, because a member with several URLs needs only
 * one that works.
 */
function withoutSpareUrls(paths: readonly Path[]): readonly Path[] {
  const groups = Map.groupBy(paths, ({ from, user, memberId }) => `${from} ${user} ${memberId}`);
  return [...groups.values()].flatMap(group => {
    const open = group.find(({ end }) => end === 'open');
    return open ? { ...open, deadUrls: group.filter(isBroken).map(({ url }) => url) } : group.slice(0, 1);
  });
}

/**
 * Retries blocked client ports from this machine, because a site may block them only between members. Only a successful
 * connection is conclusive.
 */
async function fromOutside(probe: Probe, paths: readonly Path[]): Promise<readonly Path[]> {
  const [control] = probe.platform.controlHosts(probe);
  if (control === undefined || paths.some(({ from }) => from === control)) return [];
  const closed = paths.filter(({ user, end }) => user === 'client' && end === 'connection');
  const tried = await followRoutes(
    otherHost(probe, control),
    closed.map(({ url, memberId }) => ({ user: 'outside', url, memberId })),
  );
  return tried.filter(({ end }) => end === 'open' || end === 'client-rejected').map(path => ({ ...path, end: 'open' }));
}

/** Tests the connections from an API server to its etcd endpoints, skipping the endpoints on the `silent` hosts. */
export async function readApiServerPaths(
  host: Probe,
  server: ApiServer,
  { members }: PlacedCluster,
  silent: readonly string[],
): Promise<readonly Path[]> {
  const routes = etcdServersOf(server).flatMap((url): Route[] => {
    const name = URL.parse(url)?.hostname ?? '';
    const node = isLoopbackHost(name) ? host.name : host.hostAt(name);
    const member = members.find(one => one.clientUrls.includes(url) || (node !== undefined && one.node === node));
    // An API server that uses only the member on its own node has no etcd until that node is a voter again.
    if (isLoopbackHost(name) && member?.role !== 'voter' && platformOf(host.cluster).traits.local_api_servers)
      return [];
    return silent.includes(member?.node ?? '')
      ? []
      : [{ user: 'api-server', url, memberId: member?.id, files: etcdFilesOf(server) }];
  });
  const paths = await followRoutes(host, routes);
  return server.pid === undefined ? paths : paths.map(withoutOwnFiles);
}
