// A member that has left its cluster for one of its own keeps the IDs of both, and looks healthy. The survey sees that only
// while both clusters serve. The logs and data of all nodes show it at any time.
import type { NodeReport } from '../node-report.ts';
import type { NodeState } from '../situation.ts';

interface WithData {
  readonly node: NodeState;
  readonly report: NodeReport;
  readonly memberId: string;
  readonly clusterId: string;
}

const isRunning = ({ report }: WithData): boolean =>
  report.unit.state === 'active' || report.unit.state === 'activating';

/**
 * True if `breakaway` was started with --force-new-cluster: its log removes `other`, which has never heard of that. etcd removes
 * nobody without a quorum, so a majority would know of a proper removal.
 */
const hasForcedOut = (breakaway: WithData, other: WithData): boolean =>
  breakaway.report.removed.sinceStart.has(other.memberId) && !other.report.removed.ever.has(other.memberId);

/** True if `breakaway` has begun alone and empty, although `other`, which it once added, had data already. */
function hasBegunAlone({ report }: WithData, other: WithData): boolean {
  const { isFounder, createdMs = 0 } = report.data;
  const isYounger = createdMs > (other.report.data.createdMs ?? createdMs);
  return isFounder && report.foundsAlone !== undefined && isYounger && !other.report.data.isFounder;
}

/** The node whose member has left a majority of the others. Members that the platform no longer runs don't count. */
function findBreakaway(
  nodes: readonly NodeState[],
): { readonly breakaway: WithData; readonly others: readonly WithData[] } | undefined {
  const members = nodes.flatMap((node): WithData[] =>
    node.report?.data.owner ? [{ node, report: node.report, ...node.report.data.owner }] : [],
  );
  for (const breakaway of members) {
    const others = members.filter(other => {
      if (other === breakaway || other.node.role === null) return false;
      return (
        other.clusterId === breakaway.clusterId && (hasForcedOut(breakaway, other) || hasBegunAlone(breakaway, other))
      );
    });
    if (others.length > 1 && others.length * 2 > members.length) return { breakaway, others };
  }
  return undefined;
}

/** The node whose member has broken away from the others and runs: it answers in their place, and may have them end. */
export function runningBreakaway(nodes: readonly NodeState[]): NodeState | undefined {
  const found = findBreakaway(nodes);
  return found && isRunning(found.breakaway) ? found.breakaway.node : undefined;
}

/**
 * The nodes, with what their logs say set right: one that has broken away tells the others that they were removed, and they end. Its own data
 * are those that are of no use any more.
 */
export function withoutHearsay(nodes: readonly NodeState[]): readonly NodeState[] {
  const found = findBreakaway(nodes);
  if (!found) return nodes;
  return nodes.map(node => {
    const { report } = node;
    if (!report) return node;
    const signs = new Set(report.signs);
    if (node === found.breakaway.node) signs.add('other-cluster');
    else signs.delete('removed');
    return { ...node, report: { ...report, signs } };
  });
}
