// Detects a member that has split off into a cluster of its own. It keeps its member ID and cluster ID, and looks
// healthy. The survey notices the split only while both clusters serve, but the nodes' data show it at any time.

import { type ListingMember, lists, splitByMembership } from '../../etcd/model/survey/split.ts';
import type { NodeReport } from '../../facts/host/node-report.ts';
import { startsAtBoot } from '../../host/boot.ts';
import type { NodeState } from '../situation.ts';

interface WithData extends ListingMember {
  readonly node: NodeState;
  readonly report: NodeReport;
  readonly clusterId: string;
}

const isRunning = ({ report }: WithData): boolean =>
  report.unit.state === 'active' || report.unit.state === 'activating';

function isRetired(member: WithData): boolean {
  const { node, report } = member;
  return node.role === undefined
    ? !isRunning(member) && startsAtBoot(report.unit.atBoot) === false
    : node.role === null;
}

/**
 * Returns the members that `breakaway` has dropped from its database, while theirs still list it and each other. If
 * they are a majority, it was started with --force-new-cluster, because some would have recorded a proper removal.
 */
function forcedOutBy(breakaway: WithData, peers: readonly WithData[]): readonly WithData[] {
  if (!lists(breakaway, breakaway)) return [];
  const [, ...others] = splitByMembership([breakaway, ...peers.filter(peer => lists(peer, breakaway))]);
  return others.toSorted((a, b) => b.length - a.length)[0] ?? [];
}

/**
 * True if `breakaway` started without data and founded a single-member cluster, while `other`, which had joined the
 * original cluster, holds older data.
 */
function hasBegunAlone({ report }: WithData, other: WithData): boolean {
  const { isFounder, createdMs = 0 } = report.data;
  const isYounger = createdMs > (other.report.data.createdMs ?? createdMs);
  return isFounder && report.foundsAlone !== undefined && isYounger && !other.report.data.isFounder;
}

/**
 * Finds a member that has split off from a majority of the others into its own cluster. Members that the platform no
 * longer runs are ignored.
 */
function findBreakaway(nodes: readonly NodeState[]): WithData | undefined {
  const members = nodes.flatMap((node): WithData[] =>
    node.report?.data.owner
      ? [{ node, report: node.report, listedIds: node.database?.memberIds ?? [], ...node.report.data.owner }]
      : [],
  );
  for (const breakaway of members) {
    const peers = members.filter(
      peer => peer !== breakaway && peer.clusterId === breakaway.clusterId && !isRetired(peer),
    );
    const forcedOut = forcedOutBy(breakaway, peers);
    const others = peers.filter(peer => forcedOut.includes(peer) || hasBegunAlone(breakaway, peer));
    if (others.length > 1 && others.length * 2 > members.length) return breakaway;
  }
  return undefined;
}

/**
 * Returns the node of a running breakaway member. It answers in place of the real cluster, and may make the other
 * members exit.
 */
export function runningBreakaway(nodes: readonly NodeState[]): NodeState | undefined {
  const found = findBreakaway(nodes);
  return found && isRunning(found) ? found.node : undefined;
}

/**
 * Corrects the conclusions drawn from the logs after a breakaway. The breakaway member falsely tells the others that
 * they were removed, and they exit. In fact it is the breakaway's data that is no longer usable.
 */
export function withoutBreakawayClaims(nodes: readonly NodeState[]): readonly NodeState[] {
  const found = findBreakaway(nodes);
  if (!found) return nodes;
  return nodes.map(node => {
    const { report } = node;
    if (!report) return node;
    if (node === found.node) return { ...node, report: { ...report, data: { ...report.data, isSplitOff: true } } };
    const signs = new Set([...report.signs].filter(sign => sign !== 'removed'));
    return { ...node, report: { ...report, signs } };
  });
}
