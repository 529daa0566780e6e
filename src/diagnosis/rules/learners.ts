// Decides whether a learner should be promoted or removed, with the rules that explain why a voter is down.

import { isStarted, learnersOf, votersOf } from '../../etcd/model/cluster.ts';
import { type ClusterEvidence, isExamined, labelOf, memberReference, nodeOfMember } from '../checks/check.ts';
import { misspeltOption } from '../checks/member/joining.ts';
import { mistypedEntry } from '../checks/member/mistyped-entry.ts';
import { effectOf, type Finding } from '../finding.ts';
import type { PlacedMember } from '../situation.ts';
import { awaitsResume } from '../unfinished-run.ts';
import { applyRules } from './apply.ts';
import { MEMBER_RULES } from './members.ts';
import { PATH_RULES } from './service.ts';

export const learnerFindings = (evidence: ClusterEvidence): readonly Finding[] =>
  learnersOf(evidence.cluster.members).flatMap(learner => aboutLearner(learner, evidence));

/**
 * Decides whether a learner should be promoted or removed. It is kept if it helps to reach three voters, unless it
 * would have to be set up from scratch.
 */
function aboutLearner(learner: PlacedMember, evidence: ClusterEvidence): readonly Finding[] {
  const mistyped = mistypedEntry(learner, evidence);
  if (mistyped !== undefined)
    return [{ kind: 'learner-unwanted', ...memberReference(learner), text: `${mistyped}, so that learner can't join` }];
  const misspelt = misspeltOption(nodeOfMember(evidence, learner), evidence);
  const common = { ...memberReference(learner), evidence: misspelt === undefined ? undefined : [misspelt] };
  const voters = votersOf(evidence.cluster.members).length;
  const faults = faultsOfLearner(learner, evidence);
  const isCurable = faults.every(fault => effectOf(fault) === 'stops' && fault.kind !== 'etcd-crashes');
  const leadsToThree = voters === 2 || (voters === 1 && evidence.spares.length > 0);
  const label = labelOf(learner);
  // The person has said no to the run that would promote it.
  const isDeclined = evidence.unfinishedRun?.setback === 'declined';
  if (leadsToThree && !isDeclined && isCurable && isExamined(nodeOfMember(evidence, learner))) {
    const text = `${label} is a learner; as a voter, it would bring the cluster ${voters === 2 ? 'to' : 'closer to'} three`;
    return [...faults, { kind: 'learner-wanted', ...common, text }];
  }
  const text = `${label} is a learner that ${isStarted(learner) ? 'was never promoted' : 'never started'}; it keeps other members from being added`;
  // Resuming the run that added it would wait for it in vain.
  const obstacles = awaitsResume(evidence) ? faults : [];
  return [...obstacles, { kind: 'learner-unwanted', ...common, text }];
}

function faultsOfLearner(learner: PlacedMember, evidence: ClusterEvidence): readonly Finding[] {
  if (learner.health === 'healthy') return [];
  const { kept } = applyRules([...PATH_RULES, ...MEMBER_RULES], [learner], evidence);
  return kept.filter(({ rule }) => 'findFor' in rule).map(({ finding }) => finding);
}
