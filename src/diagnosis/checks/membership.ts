// Compares the actual members of the cluster with the members that it should have.

import { isLeftOver } from '../../facts/host/node-report.ts';
import type { Finding } from '../finding.ts';
import type { NodeState, PlacedMember } from '../situation.ts';
import { type ClusterEvidence, possibleHosts } from './check.ts';
import { describeState, stateOf } from './node-states.ts';
import { describeLosingNode } from './split/histories.ts';

export function leftOverNodes(evidence: ClusterEvidence): readonly Finding[] {
  const { cluster, nodes } = evidence;
  const possible = possibleHosts(evidence);
  return nodes
    .filter(node => !cluster.members.some(member => member.node === node.name) && !possible.includes(node))
    .filter(({ role, report }) => role || (report && isLeftOver(report, cluster)))
    .map(node => withUncomparedData(aboutLeftOver(node, evidence), node));
}

/** After a recovery by hand, a former member that is off may have the only copy of some writes. */
function withUncomparedData(finding: Finding, { name, role, report }: NodeState): Finding {
  if (report || !role) return finding;
  const warning = `${name} does not answer, and without its role its next boot deletes its data. If the cluster was recovered without it, bring it back first if you can: it may have writes that the cluster lacks`;
  return { ...finding, evidence: [warning, ...(finding.evidence ?? [])] };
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
      hint: length + spares.length < 3 ? 'For three voters, another node must be up and free' : undefined,
    },
  ];
}
