// Detects the first member of a cluster after it has started without its data. Its settings still name no peer, so it founds
// a cluster of one with the old IDs, and looks healthy.

import { startsAtBoot } from '../../../host/boot.ts';
import type { NodeState } from '../../situation.ts';
import { type ExaminedNode, isExamined } from '../check.ts';

const isRunning = ({ report }: ExaminedNode): boolean =>
  report.unit.state === 'active' || report.unit.state === 'activating';

function isRetired(node: ExaminedNode): boolean {
  if (node.role !== undefined) return node.role === null;
  return !isRunning(node) && startsAtBoot(node.report.unit.atBoot) === false;
}

/** True if `founder` has begun a cluster of one, while `other` has older data of the cluster with the same ID. */
function hasBegunAlone(founder: ExaminedNode, other: ExaminedNode): boolean {
  const [own, others] = [founder.report.data, other.report.data];
  const isYounger = others.createdMs !== undefined && (own.createdMs ?? 0) > others.createdMs;
  const isAlone = own.isFounder && founder.report.foundsAlone !== undefined;
  return isAlone && isYounger && !others.isFounder && own.owner?.clusterId === others.owner?.clusterId;
}

/** Finds a member that has begun alone beside a majority of the others. Those that the platform no longer runs do not count. */
export function findLoneFounder(nodes: readonly NodeState[]): ExaminedNode | undefined {
  const holders = nodes.filter(isExamined).filter(({ report }) => report.data.owner);
  return holders.find(founder => {
    const older = holders.filter(other => !isRetired(other) && hasBegunAlone(founder, other));
    return older.length > 1 && older.length * 2 > holders.length;
  });
}

/** Returns such a member if it runs, because it then answers in place of the real cluster. */
export function runningLoneFounder(nodes: readonly NodeState[]): NodeState | undefined {
  const found = findLoneFounder(nodes);
  return found && isRunning(found) ? found : undefined;
}
