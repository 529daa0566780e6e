// Compares the actual members of the cluster with the members that it should have.

import { isStarted, learnersOf, votersOf } from '../../etcd/model/cluster.ts';
import { isLeftOver } from '../../facts/host/node-report.ts';
import { effectOf, type Finding } from '../finding.ts';
import type { NodeState, PlacedMember } from '../situation.ts';
import {
  about,
  type Check,
  type ClusterEvidence,
  isExamined,
  labelOf,
  nodeOfMember,
  possibleHosts,
  WITHOUT_QUORUM,
} from './check.ts';
import { failedJoin } from './member/joining.ts';
import { findingsOf } from './members.ts';

export const checkMembership: Check = evidence => {
  const { cluster, nodes, spares } = evidence;
  const proof = 'no learner is left over, and etcd runs on no other node';
  if (!cluster.linearizable) return { findings: [], gaps: [WITHOUT_QUORUM], proof };
  const others = nodes.filter(({ name }) => !cluster.members.some(({ node }) => node === name));
  const possible = possibleHosts(evidence);
  const leftOver = others.filter(
    node => (node.role || (node.report && isLeftOver(node.report, cluster))) && !possible.includes(node),
  );
  return {
    findings: [
      ...leftOver.map(aboutLeftOver),
      ...learnersOf(cluster.members).flatMap(learner => aboutLearner(learner, evidence)),
      ...tooFewVoters(cluster.members, spares),
    ],
    proof,
  };
};

function aboutLeftOver({ name, report }: NodeState): Finding {
  const hook = report?.host?.conditions?.harmfulHook;
  return {
    kind: 'removed-member-runs',
    node: name,
    text: `${name} is not a member any more, but etcd is still started there`,
    evidence: [
      hook === undefined
        ? 'if nobody meant to remove it, look for a script or a service on any host that removes members, and stop that first'
        : `on ${name}, ${hook}. Take that command out before the node is used again`,
    ],
  };
}

/**
 * Decides whether a learner should be promoted or removed. It is kept if it helps to reach three voters, unless it
 * would have to be set up from scratch.
 */
function aboutLearner(learner: PlacedMember, evidence: ClusterEvidence): readonly Finding[] {
  const voters = votersOf(evidence.cluster.members).length;
  const faults = faultsOfLearner(learner, evidence);
  const isCurable = faults.every(fault => effectOf(fault) === 'stops' && fault.kind !== 'etcd-crashes');
  const leadsToThree = voters === 2 || (voters === 1 && evidence.spares.length > 0);
  const label = labelOf(learner);
  if (leadsToThree && isCurable && isExamined(nodeOfMember(evidence, learner))) {
    const text = `${label} is a learner; as a voter, it would bring the cluster ${voters === 2 ? 'to' : 'closer to'} three`;
    return [...faults, { kind: 'learner-wanted', ...about(learner), text }];
  }
  const text = `${label} is a learner that ${isStarted(learner) ? 'was never promoted' : 'never started'}; it keeps other members from being added`;
  // Resuming the run that added it would wait for it in vain.
  const obstacles = evidence.unfinishedRun && !isStarted(learner) ? faults : [];
  return [...obstacles, { kind: 'learner-unwanted', ...about(learner), text }];
}

function faultsOfLearner(learner: PlacedMember, evidence: ClusterEvidence): readonly Finding[] {
  if (!isStarted(learner)) return failedJoin(learner, nodeOfMember(evidence, learner), evidence);
  return learner.health === 'healthy' ? [] : findingsOf(learner, evidence);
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
