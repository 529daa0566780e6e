import { addressesIn, hostOfMember, type MemberLocator } from '../../core/survey/placement.ts';
import type { Role } from '../../etcd/model/cluster.ts';
import { isStarted, type Member } from '../../etcd/model/cluster.ts';
import type { NodeState, PlacedCluster, PlacedMember, Situation } from '../situation.ts';
import { isJoining, twinOf } from './check.ts';

const isVacant = ({ role, report }: NodeState): boolean => role === null && !report?.data.owner;

/**
 * Infers the cluster when no member returns a member list. It uses the nodes that run etcd or should, and the members
 * named in their databases or logs.
 */
export function presumedCluster(
  nodes: readonly NodeState[],
  situation: Pick<Situation, 'lastHosts' | 'storedCluster'>,
): PlacedCluster {
  const { lastHosts = [] } = situation;
  const storedCluster = storedMembers({ ...situation, nodes });
  const locator = locatorOf(nodes);
  const peers = (storedCluster?.members ?? membersInLogs(nodes)).map(({ id, peerUrls }) => ({
    id,
    url: peerUrls[0] ?? '',
    node: hostOfMember(locator, id, peerUrls),
  }));
  const storedRole = (memberId: string | undefined): Role =>
    storedCluster?.members.find(({ id }) => id === memberId)?.role ?? 'voter';
  const peerOn = ({ name }: NodeState) => peers.find(({ node }) => node === name);
  const hasTrace = (node: NodeState) => !isVacant(node) || peerOn(node);
  // A log outlives the data. If nothing else is left of the cluster, only the previous status check shows its hosts.
  const isVanished = nodes.every(node => (node.report ? isVacant(node) : !hasTrace(node)));
  const known = nodes.flatMap((node): readonly PlacedMember[] => {
    const { name, role, report, status } = node;
    // The data of a cluster that the node has founded by mistake say nothing about its member in this one.
    const isForeign = storedCluster !== undefined && report?.data.owner?.clusterId !== storedCluster.id;
    // Neither does a copy of the data that another node's member has.
    const isCopy =
      storedCluster !== undefined &&
      twinOf(node, nodes) !== undefined &&
      peers.some(peer => peer.node === name && peer.id !== report?.data.owner?.memberId);
    const owner = isForeign || isCopy ? undefined : report?.data.owner;
    const { id: peerId, url: peerUrl } = peerOn(node) ?? {};
    if (!(isVanished ? lastHosts.includes(name) : hasTrace(node)) || wasRemoved(owner?.memberId ?? '', nodes))
      return [];
    // A node may be set up to run etcd without having been added, or have been added with an address that is not its own.
    const mayBeUnplaced = peers.some(({ id, node }) => node === undefined && !isStoredAsNew(id, storedCluster));
    if (isForeign && report && peerId === undefined && !mayBeUnplaced) return [];
    const isDropped = storedCluster?.members.every(({ id }) => id !== owner?.memberId) === true;
    const isStoredAsRemoved = nodes.some(({ database }) => owner && database?.removedIds?.includes(owner.memberId));
    if (owner && isDropped && (isStoredAsRemoved || report?.signs.has('removed'))) return [];
    const urls = report?.settings.get('initial-advertise-peer-urls')?.split(',');
    // Up to 3.5.19, etcd does not store that a member which joined later has started, and a blank host cannot show it.
    const wasReinstalled = report?.host?.conditions?.isBlank && lastHosts.includes(name);
    const mayBeNew = !wasReinstalled && isStoredAsNew(peerId, storedCluster);
    const isNew = role === null || isJoining(node) || mayBeNew;
    const neverStarted = isNew && report !== undefined && !owner && !isVanished;
    // If no list names the member, only the learners' overlay suggests its role.
    const seemsLearner = neverStarted && peerId === undefined && isJoining(node);
    return [
      {
        id: owner?.memberId ?? peerId ?? name,
        name: neverStarted ? '' : name,
        node: name,
        role: status?.role ?? (seemsLearner ? 'learner' : storedRole(peerId)),
        // The other members use the stored URLs, whatever this one advertises.
        peerUrls:
          storedCluster?.members.find(({ id }) => id === (owner?.memberId ?? peerId))?.peerUrls ??
          urls ??
          (peerUrl === undefined ? [] : [peerUrl]),
        clientUrls: [],
        health: status ? 'healthy' : 'unhealthy',
        status,
      },
    ];
  });
  const absent = peers.filter(({ id, node }) => node === undefined && !known.some(one => one.id === id));
  // An unreachable node is already counted as a member and may own one of the unmatched peer URLs, so avoid counting it
  // twice.
  const silent = known.filter(
    ({ peerUrls, node }) => peerUrls.length === 0 && !nodes.some(one => one.name === node && one.report),
  );
  const strangers = absent.slice(silent.length).map(
    ({ id, url }): PlacedMember => ({
      id,
      name: '',
      role: storedRole(id),
      peerUrls: [url],
      clientUrls: [],
      health: 'unhealthy',
    }),
  );
  const id = storedCluster?.id ?? nodes.map(({ report }) => report?.data.owner?.clusterId).find(Boolean) ?? '';
  return { id, members: [...known, ...strangers], alarms: [], linearizable: false };
}

/**
 * Returns the members in the databases, without those from before a restore, which etcd 3.4 leaves there. Two members
 * with one peer URL give that away. Then only those count that have their data, or that the last check has seen.
 */
export function storedMembers(
  situation: Pick<Situation, 'nodes' | 'lastHosts' | 'storedCluster'>,
): PlacedCluster | undefined {
  const { nodes, storedCluster, lastHosts = [] } = situation;
  const hasLeftovers = nodes.some(({ database }) => {
    const urls = database?.members?.flatMap(({ peerUrls }) => peerUrls) ?? [];
    return new Set(urls).size < urls.length;
  });
  if (!storedCluster || !hasLeftovers || lastHosts.length === 0) return storedCluster;
  const isPresent = ({ id, node = '' }: PlacedMember): boolean =>
    lastHosts.includes(node) || nodes.some(({ report }) => report?.data.owner?.memberId === id);
  return { ...storedCluster, members: storedCluster.members.filter(isPresent) };
}

/**
 * True if the database shows that every member but this one has published its client URLs, as each does at its start.
 * Some versions store these for no member. The second of two can then count as new, because it may join empty either way.
 */
function isStoredAsNew(memberId: string | undefined, stored: PlacedCluster | undefined): boolean {
  if (stored?.members.length === 2) return stored.members.some(member => member.id === memberId && !isStarted(member));
  const [only, ...others] = stored?.members.filter(({ clientUrls }) => clientUrls.length === 0) ?? [];
  return only !== undefined && others.length === 0 && only.id === memberId && !isStarted(only);
}

/**
 * True if at least two nodes have logged the member's removal. One is not enough, because a member started with
 * --force-new-cluster logs the removal of all others.
 */
const wasRemoved = (memberId: string, nodes: readonly NodeState[]): boolean =>
  nodes.filter(({ report }) => report?.removed.has(memberId)).length > 1;

/** Returns the members that the logs of these nodes name. */
export function membersInLogs(nodes: readonly NodeState[]): readonly Pick<Member, 'id' | 'peerUrls'>[] {
  const peers = new Map(nodes.flatMap(({ report }) => [...(report?.peers ?? [])]));
  return [...peers].map(([id, url]) => ({ id, peerUrls: [url] }));
}

/** Gives the rule that places members what a survey would have noted about these nodes. */
function locatorOf(nodes: readonly NodeState[]): MemberLocator {
  const actual = ({ name, address, report }: NodeState) => [name, address, ...(report?.addresses ?? [])];
  const advertised = ({ report }: NodeState) =>
    addressesIn(report?.settings.get('initial-advertise-peer-urls')?.split(',') ?? []);
  const owners = nodes.flatMap(({ name, report }) =>
    report?.data.owner ? [[report.data.owner.memberId, name] as const] : [],
  );
  return {
    hostAt: address =>
      (nodes.find(node => actual(node).includes(address)) ?? nodes.find(node => advertised(node).includes(address)))
        ?.name,
    clusterCache: { memberHosts: new Map(owners) },
  };
}
