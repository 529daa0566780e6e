// A member that began a cluster of its own looks healthy, and so does that cluster of one. The data on all nodes tell who is apart.
import type { ManualSteps } from '../commands.ts';
import type { Finding } from '../finding.ts';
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
 * The node whose member is apart from a majority. Either it began with nothing, and its cluster has another ID than that of the others,
 * which run; or it was started with --force-new-cluster, and its log removes the others, of which none has heard. etcd removes nobody
 * without a quorum, so of members that were rightly removed a majority would know. Those that BCM does not run don't count.
 */
function whoIsApart(
  nodes: readonly NodeState[],
): { readonly apart: WithData; readonly others: readonly WithData[] } | undefined {
  const members = nodes.flatMap((node): WithData[] =>
    node.report?.data.owner ? [{ node, report: node.report, ...node.report.data.owner }] : [],
  );
  for (const apart of members) {
    const others = members.filter(other => {
      if (other === apart || other.node.role === null) return false;
      if (other.clusterId !== apart.clusterId) return isRunning(other);
      return apart.report.removed.sinceStart.has(other.memberId) && !other.report.removed.ever.has(other.memberId);
    });
    const isOneCluster = new Set(others.map(({ clusterId }) => clusterId)).size === 1;
    if (isOneCluster && others.length > 1 && others.length * 2 > members.length) return { apart, others };
  }
  return undefined;
}

/** The node whose member is apart from the others and runs: it answers in their place, and may have them end. */
export function nodeApart(nodes: readonly NodeState[]): NodeState | undefined {
  const found = whoIsApart(nodes);
  return found && isRunning(found.apart) ? found.apart.node : undefined;
}

export function clusterApart(nodes: readonly NodeState[], steps: ManualSteps): Finding | undefined {
  const node = nodeApart(nodes);
  const others = whoIsApart(nodes)?.others.map(other => other.node.name);
  if (!node || !others) return undefined;
  return {
    kind: 'cluster-apart',
    node: node.name,
    text: `the member on ${node.name} runs as a separate cluster, without ${others.join(', ')}, and answers clients in their place`,
    command: steps.stop(node),
    hint: `This stops it. Its data stay on ${node.name}: what was written only there is not in the cluster`,
  };
}

/**
 * The nodes, with what their logs say set right: one that is apart tells the others that they were removed, and they end. Its own data
 * are those that are of no use any more.
 */
export function withoutHearsay(nodes: readonly NodeState[]): readonly NodeState[] {
  const found = whoIsApart(nodes);
  if (!found) return nodes;
  return nodes.map(node => {
    const { report } = node;
    if (!report) return node;
    const signs = new Set(report.signs);
    if (node === found.apart.node) signs.add('other-cluster');
    else signs.delete('removed');
    return { ...node, report: { ...report, signs } };
  });
}
