// An etcd that starts on a copy of another member's data publishes its own name and client URLs under that member's ID.
// They stay in the member list until the real member starts again, even if the copy has exited at once.

import { isStopped } from '../../../core/platform/service.ts';
import { hasPeerUrl } from '../../../etcd/model/cluster.ts';
import { quorumStatusOf } from '../../../etcd/model/quorum-status.ts';
import { etcdCommands, manualSteps, onNode } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { NodeState, PlacedMember } from '../../situation.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers, isExamined } from '../check.ts';

export function impersonatedMember(evidence: ClusterEvidence): Finding | undefined {
  const { nodes, site, overlay, cluster } = evidence;
  const found = examinedMembers(evidence).find(({ member, node }) => isListedAsAnother(member, node));
  if (!found) return undefined;
  const { member, node } = found;
  const copy = nodes.filter(isExamined).find(other => other !== node && hasDataOf(member, other));
  const finding: Finding = {
    kind: 'member-impersonated',
    node: node.name,
    text: `etcd lists the member on ${node.name} as ${member.name} at ${member.clientUrls.join(', ')}, because a copy of its data was started on ${copy?.name ?? 'another host'}`,
    isLast: true,
  };
  if (copy && (copy.role || !isStopped(copy.report.unit.state))) {
    const note = `First keep the copy on ${copy.name} from running. Do not remove that member: it is the one on ${node.name}`;
    return { ...finding, command: manualSteps(site, overlay).stop(copy), note };
  }
  // An obstacle to the restart has a finding of its own, and must be removed first.
  if (node.nextStart?.obstacles.length) return undefined;
  const others = cluster.members.map(one => (one === member ? ({ ...one, health: 'unhealthy' } as const) : one));
  const cost = quorumStatusOf(others).spareVoters < 0 ? '. No voter is spare, so writes pause for some seconds' : '';
  const note = `Restart etcd on ${node.name}, which publishes its own name and URLs again${cost}`;
  return { ...finding, command: onNode(node, etcdCommands(site).restart), note };
}

const hasDataOf = ({ id }: PlacedMember, { report }: NodeState): boolean => report?.data.owner?.memberId === id;

/** True if the member runs on the node, but with another name and other client URLs than the member list has. */
function isListedAsAnother(member: PlacedMember, node: ExaminedNode): boolean {
  const running = node.report.host?.running;
  if (!running || member.clientUrls.length === 0 || !hasDataOf(member, node)) return false;
  // A process that has lost all its settings differs too, but then the list is right.
  if (!running.peerUrls.some(url => hasPeerUrl(member, url))) return false;
  return running.name !== member.name && !member.clientUrls.some(url => running.clientUrls.includes(url));
}
