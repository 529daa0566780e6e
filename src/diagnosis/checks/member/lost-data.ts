import { isStarted } from '../../../etcd/model/cluster.ts';
import { dataFaultIn } from '../../../facts/host/log/node-log.ts';
import type { Finding } from '../../finding.ts';
import type { PlacedMember } from '../../situation.ts';
import {
  type ClusterEvidence,
  type ExaminedNode,
  examinedMembers,
  hasOnlyImageUnit,
  isExamined,
  nodeOfMember,
  twinOf,
} from '../check.ts';
import { differencesOf } from '../clues/differences.ts';
import { currentSymptoms } from '../obstacles.ts';
import { describeLosingNode } from '../split/histories.ts';

/** A wrong setting can look like a loss of data, so this shows how the member differs from the others. */
export function lostData(member: PlacedMember, node: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  const loss = lossIn(member, node, evidence);
  const copy = evidence.memberCopies?.find(one => one.node === node.name);
  const aboutCopy = copy?.whyStale ? [`the copy in ${copy.directory} cannot be put back: ${copy.whyStale}`] : [];
  const differences = loss && !hasOnlyImageUnit(node) ? differencesOf(node, evidence) : [];
  const ofHistory = describeLosingNode(node.name, evidence) ?? [];
  return loss && { ...loss, evidence: [ofHistory, aboutCopy, differences].flat() };
}

/**
 * Reports that a member's data are lost or damaged. Only positive evidence counts: a missing write-ahead log, the log
 * of another member, or an error from etcd itself.
 */
function lossIn(
  member: PlacedMember,
  { name, report, damage }: ExaminedNode,
  evidence: ClusterEvidence,
): Finding | undefined {
  const { directory, owner } = report.data;
  const signs = currentSymptoms(report);
  const fault = dataFaultIn(signs);
  if (fault === 'corrupt' || damage !== undefined)
    return {
      kind: 'data-corrupt',
      text: `the data of etcd on ${name} are damaged: ${damage ?? report.lastWords ?? ''}`,
    };
  if (!owner && !isStarted(member)) return undefined;
  if (!owner) return { kind: 'data-gone', text: `the data of the member on ${name} are gone from ${directory}` };
  // Both sides log a mismatch of cluster IDs, so the log alone does not show whose data are wrong.
  const isForeign = evidence.storedCluster !== undefined && owner.clusterId !== evidence.storedCluster.id;
  const isOther = evidence.isPresumed
    ? isForeign || (signs.has('other-cluster') && isOutvoted(owner.clusterId, evidence))
    : owner.memberId !== member.id || owner.clusterId !== evidence.cluster.id;
  if (!isOther && fault === 'data-gone')
    return {
      kind: 'data-gone',
      text: `${directory} on ${name} lacks data that the member had: it was emptied, or replaced by an older copy`,
    };
  if (isOther || report.data.isSplitOff)
    return {
      kind: 'data-gone',
      text: `${directory} on ${name} has data of another member, or of an earlier membership, so the member can't start`,
    };
  // A member that was removed is no loss, and only a node that is away may know of the removal.
  if (fault !== 'removed' || (evidence.isPresumed && !evidence.nodes.every(isExamined))) return undefined;
  return {
    kind: 'data-gone',
    text: `etcd on ${name} exits, because it is marked as removed; its data are still there`,
  };
}

/** True if more members have the data of one other cluster than of this one. */
function isOutvoted(clusterId: string, evidence: ClusterEvidence): boolean {
  const ids = examinedMembers(evidence).flatMap(({ node }) => node.report.data.owner?.clusterId ?? []);
  const count = (id: string): number => ids.filter(other => other === id).length;
  return ids.some(id => count(id) > count(clusterId));
}

const LOCAL_FILE_SYSTEM = /^(ext[234]|xfs|btrfs|zfs|overlay|tmpfs)/;

/** True if the member's node has the data of another member in files of its own, and not through shared storage. */
export function holdsCopyOfAnother(member: PlacedMember, evidence: ClusterEvidence): boolean {
  const node = nodeOfMember(evidence, member);
  if (!isExamined(node) || node.report.data.owner?.memberId === member.id) return false;
  const [disk, other] = [node.report.disk, twinOf(node, evidence.nodes)?.report.disk];
  if (!other || !LOCAL_FILE_SYSTEM.test(disk.type ?? '')) return false;
  // Two hosts can mount one disk of a storage network, but not as their root, and it would have the same size on both.
  return disk.mountPoint === '/' || disk.sizeBytes !== other.sizeBytes;
}
