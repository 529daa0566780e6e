// Looks the examined nodes up in the table of node states.
import {
  describeNode,
  entryOf,
  factsOnHost,
  type NamedNodeRow,
  type NodeFacts,
  rowOf,
} from '../../etcd/model/node-table.ts';
import { platformOf } from '../../platforms/registry.ts';
import { type Finding, type FindingKind, inOrder } from '../finding.ts';
import type { NodeState } from '../situation.ts';
import type { ClusterEvidence } from './check.ts';

/** Only BCM has roles. Whether a unit starts at boot is a finding of its own. */
function roleOf({ role }: NodeState): NodeFacts['role'] {
  if (role === undefined) return 'unknown';
  if (role === null) return 'none';
  if (role.isForLearners) return 'learners';
  if (role.isTrial) return 'trial';
  return role.from === 'overlay' ? 'members' : 'other';
}

export function stateOf(node: NodeState, { cluster }: ClusterEvidence): NamedNodeRow {
  const { name, report } = node;
  const member = cluster.members.find(one => one.node === name);
  const settings = report?.host && (report.host.nextStart ?? report.host.running);
  const host = report && {
    owner: report.data.owner,
    runs: report.unit.hasProcess || member?.health === 'healthy',
    initialState: settings?.values.get('initial-cluster-state')?.value,
  };
  const onHost = factsOnHost(host, { clusterId: cluster.id, memberId: member?.id });
  const data = member?.health === 'healthy' ? 'own' : onHost.data;
  return rowOf({ role: roleOf(node), entry: entryOf(member), ...onHost, data });
}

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
export function withSlips(findings: readonly Finding[], evidence: ClusterEvidence): readonly Finding[] {
  const nodes = [...evidence.nodes, ...(evidence.strangers ?? []).flatMap(stranger => stranger.nodes)];
  const afterSlips = inOrder(findings.filter(({ kind }) => AFTER_SLIPS.includes(kind)));
  return findings.map(finding => {
    const node = nodes.find(({ name }) => name === finding.node);
    const isFirst = finding === afterSlips.find(other => other.node === finding.node);
    if (!node || !isFirst || stateOf(node, evidence).article === undefined) return finding;
    return { ...finding, evidence: [describeState(node, evidence), ...(finding.evidence ?? [])] };
  });
}
