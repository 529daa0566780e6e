// Compares the actual members of the cluster with the members that it should have.

import { isLeftOver } from '../../facts/host/node-report.ts';
import type { Finding } from '../finding.ts';
import type { NodeState, PlacedMember, Situation } from '../situation.ts';
import { type ClusterEvidence, possibleHosts } from './check.ts';
import { describeState, stateOf } from './node-states.ts';
import { describeLosingNode } from './split/histories.ts';

export function leftOverNodes(evidence: ClusterEvidence): readonly Finding[] {
  const { cluster, nodes } = evidence;
  const possible = possibleHosts(evidence);
  return nodes
    .filter(node => !cluster.members.some(member => member.node === node.name) && !possible.includes(node))
    .filter(({ role, report }) => role || (report && isLeftOver(report, cluster)))
    .map(node => (isLeftOut(node, evidence) ? aboutLeftOut(node) : aboutLeftOver(node, evidence)));
}

const isLeftOut = ({ name, report }: NodeState, { unsavedHosts = [] }: Situation): boolean =>
  !report && unsavedHosts.includes(name);

function aboutLeftOut({ name }: NodeState): Finding {
  const shared = (nodes: readonly string[]) => ({
    text: `${nodes.join(', ')} ${nodes.length > 1 ? 'do' : 'does'} not answer, and may have writes that the cluster lacks, if that was recovered by hand`,
    note: `Bring ${nodes.length > 1 ? 'them' : 'it'} back, so that quorate status can compare the data`,
  });
  return { kind: 'former-member-away', node: name, ...shared([name]), shared, isLast: true };
}

function aboutLeftOver(node: NodeState, evidence: ClusterEvidence): Finding {
  const { name, report } = node;
  const hook = report?.host?.conditions?.harmfulHook;
  const wasMember = stateOf(node, evidence).name === 'half removed' || evidence.lastHosts?.includes(name);
  const ofHistory = describeLosingNode(name, evidence);
  if (!wasMember && hook === undefined && ofHistory === undefined)
    return { kind: 'removed-member-runs', node: name, text: describeState(node, evidence) };
  return {
    kind: 'removed-member-runs',
    node: name,
    text: `${name} is not a member any more, but etcd is still started there`,
    evidence: [
      hook === undefined
        ? (ofHistory ??
          'if nobody meant to remove it, look for a script or a service on any host that removes members, and stop that first')
        : `on ${name}, ${hook}. Take that command out before the node is used again`,
    ],
  };
}

/**
 * Warns about a single voter or an even number of voters. With an even number, one more voter lets the cluster tolerate
 * another failure.
 */
export function tooFewVoters(members: readonly PlacedMember[], spares: readonly string[]): readonly Finding[] {
  const { length } = members;
  const isSettled = members.every(({ role, health }) => role === 'voter' && health === 'healthy');
  if (!isSettled || (length > 2 && (length % 2 === 1 || spares.length === 0))) return [];
  if (length > 2)
    return [
      { kind: 'voters-few', text: `${length} voters tolerate no more failures than ${length - 1}; ${length + 1} do` },
    ];
  return [
    {
      kind: 'voters-few',
      text: `${length === 1 ? 'there is a single voter' : 'there are two voters'}: if one fails, so does the cluster`,
      note: length + spares.length < 3 ? 'For three voters, another node must be up and free' : undefined,
    },
  ];
}
