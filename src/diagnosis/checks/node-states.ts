// Looks the examined nodes up in the table of node states.
import { describeNode, type NamedNodeRow, rowOf } from '../../etcd/model/node-table.ts';
import { readNode } from '../../etcd/model/preconditions/node-states.ts';
import { platformOf } from '../../platforms/registry.ts';
import { type Finding, type FindingKind, inOrder } from '../finding.ts';
import type { NodeState } from '../situation.ts';
import type { ClusterEvidence } from './check.ts';
import { allNodes, startingStateOf } from './member/starting-state.ts';

export const stateOf = ({ name }: NodeState, evidence: ClusterEvidence): NamedNodeRow =>
  rowOf(readNode(name, startingStateOf(evidence)));

/** Describes the state of a node. If a slip leads to it, the sentence names the section of the vendor's article. */
export function describeState(node: NodeState, evidence: ClusterEvidence): string {
  return describeNode(node.name, stateOf(node, evidence), platformOf(evidence.site.cluster).traits.has_head_node);
}

/** The findings that a slip in a change of members can cause, and whose own text does not name it. */
const AFTER_SLIPS: readonly FindingKind[] = [
  'cluster-apart',
  'etcd-stopped',
  'overlay-emptied',
  'learner-wanted',
  'learner-unwanted',
  'voter-never-started',
  'voter-not-joined',
];

/** Names the slip on each node, as the first line of evidence of the first finding that it has led to. */
export function withOperatorMistakes(findings: readonly Finding[], evidence: ClusterEvidence): readonly Finding[] {
  const nodes = allNodes(evidence);
  const afterSlips = inOrder(findings.filter(({ kind }) => AFTER_SLIPS.includes(kind)));
  return findings.map(finding => {
    const node = nodes.find(({ name }) => name === finding.node);
    const isFirst = finding === afterSlips.find(other => other.node === finding.node);
    if (!node || !isFirst || stateOf(node, evidence).article === undefined) return finding;
    return { ...finding, evidence: [describeState(node, evidence), ...(finding.evidence ?? [])] };
  });
}
