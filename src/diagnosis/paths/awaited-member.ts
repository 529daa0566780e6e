// Tests the connections from and to a member that holds up a wait, in the same way as `status`.

import type { Probe } from '../../core/host.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { isBroken, type Path } from '../../etcd/client/paths/follow.ts';
import type { ObservedMember } from '../../etcd/model/cluster.ts';
import { examineNode } from '../../facts/host/examine.ts';
import { listensAt } from '../../facts/host/listeners.ts';
import { type ClusterEvidence, type ExaminedNode, nodeOfMember } from '../checks/check.ts';
import { withSurroundings } from '../evidence/survey-surroundings.ts';
import type { NodeState, PlacedMember } from '../situation.ts';
import { explainPath } from './explain.ts';
import { meetsFullQueue, targetOfPath } from './faults.ts';
import { readMemberPaths } from './read-paths.ts';

/** The connections that a wait needs, besides those without which etcd itself cannot work. */
export interface NeededPaths {
  /** The host from which the wait asks the member, and gets no answer. */
  readonly clientHost?: string | undefined;
  /** True if the wait goes on because the leader reports no connection to the member. */
  readonly fromLeader?: boolean;
}

/** Describes a failed connection of the member on `node`, preferring one that the wait needs. */
export async function findFailedPath(
  host: Probe,
  node: ExaminedNode,
  observed: readonly ObservedMember[],
  needs: NeededPaths = {},
): Promise<{ readonly why: string; readonly isNeeded: boolean } | undefined> {
  const members = observed.map(one => ({ ...one, node: nodeOf(host, one) }));
  const member = members.find(one => one.node === node.name);
  const peers = members.flatMap(one => (one !== member && one.health === 'healthy' ? (one.node ?? []) : []));
  if (!member || peers.length === 0) return undefined;
  const nodes = [node, ...(await Promise.all(peers.map(name => examinePeer(otherHost(host, name)))))];
  const cluster = { id: '', members, alarms: [], linearizable: true };
  const tested = await readMemberPaths(host, cluster, nodes, needs.clientHost);
  const paths = tested.filter(
    ({ memberId, user, from }) => memberId === member.id || (user === 'peer' && from === node.name),
  );
  const evidence = {
    cluster,
    nodes,
    paths,
    spares: [],
    isPresumed: false,
    site: { cluster: host.cluster },
    nowMs: host.clock.now(),
  };

  const failed = paths.filter(path => failsAtListener(path, evidence));
  const needed = failed.find(path => isNeeded(path, member, needs, evidence));
  const path = needed ?? failed[0];
  if (!path) return undefined;
  const why = describePath(path, { ...evidence, nodes: await withSurroundings(host, nodes) });
  const otherPort = failed.find(({ memberId, user }) => memberId === path.memberId && user !== path.user);
  return { why: otherPort ? `${why}; connections to ${otherPort.url} fail too` : why, isNeeded: needed !== undefined };
}

async function examinePeer(peer: Probe): Promise<NodeState> {
  return { name: peer.name, address: peer.name, clockOffsetMs: 0, ...(await examineNode(peer)) };
}

/** A starting member has closed ports at first, and then accepts connections without answering. Neither is a fault. */
function failsAtListener(path: Path, evidence: ClusterEvidence): boolean {
  const node = targetOfPath(path, evidence)?.node;
  if (!node?.report.unit.hasProcess || path.hasEnded || !isBroken(path)) return false;
  if (path.end === 'answer' || meetsFullQueue(path, node)) return false;
  if (path.end === 'client-rejected' && path.files?.cert === undefined) return false;
  return listensAt(node.report.listeners, Number(new URL(path.url).port));
}

/**
 * Peers exchange raft messages as long as either can connect to the other. But a new member must fetch the member list
 * itself, and only the leader can open the connection for a snapshot.
 */
function isNeeded(path: Path, member: PlacedMember, needs: NeededPaths, evidence: ClusterEvidence): boolean {
  if (path.user !== 'peer') return path.from === needs.clientHost;
  if (path.from === member.node) {
    const hasData = nodeOfMember(evidence, member)?.report?.data.owner !== undefined;
    const useful = (evidence.paths ?? []).filter(
      ({ user, from }) => user === 'peer' && (hasData || from === member.node),
    );
    return useful.every(one => failsAtListener(one, evidence));
  }
  const leader = evidence.cluster.members.find(({ id, status }) => id === status?.leaderId);
  if (leader?.node !== path.from) return false;
  const complaints = nodeOfMember(evidence, leader)?.report?.complaints ?? [];
  // The member list is no evidence, because a member publishes its name before it has received anything.
  const lacksSnapshot = complaints.some(line => line.includes(member.id) && /snapshot/.test(line));
  return needs.fromLeader === true || lacksSnapshot;
}

function describePath(path: Path, evidence: ClusterEvidence): string {
  const { layer, why, rule } = explainPath(path, targetOfPath(path, evidence)?.node, evidence);
  const cause = rule?.text ?? (layer === 'connection' ? `${why} (${path.message})` : why);
  return `${path.from} cannot connect to the ${path.user} port at ${path.url}: ${cause}`;
}
