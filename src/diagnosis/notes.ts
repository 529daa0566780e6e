// Collects the observations that need no action, and decides which of them belong on the first screen.

import { describeExposedKeys } from './checks/backups.ts';
import type { CheckOutput, ClusterEvidence, HostNote } from './checks/check.ts';
import { changesSinceHealth } from './checks/clues/changes.ts';
import { otherPrograms } from './checks/clues/other-programs.ts';
import { nearbyData } from './checks/nearby-data.ts';
import { describeProtection } from './checks/split/unsaved-data.ts';
import { type Finding, isMalfunction, subjectsOf } from './finding.ts';

export interface Note {
  readonly text: string;
  /** True if it is about the part that fails. */
  readonly isRelevant: boolean;
}

export function notesOn(
  findings: readonly Finding[],
  outcomes: readonly CheckOutput[],
  evidence: ClusterEvidence,
): readonly Note[] {
  const malfunctions = findings.filter(isMalfunction);
  // Once a rule has named the cause, what else has happened on that host is a distraction.
  const failing = subjectsOf(malfunctions.filter(({ suspects = 'nothing' }) => suspects !== 'nothing'));
  const ofHosts = [...changesSinceHealth(evidence, malfunctions.length > 0), ...otherPrograms(evidence)];
  const isAboutFailing = ({ hosts }: HostNote): boolean => hosts.every(host => failing.includes(host));
  const news = [
    ...outcomes.flatMap(({ news = [] }) => news),
    ...nearbyData(findings, evidence),
    ...describeExposedKeys(evidence),
    ...describeProtection(evidence),
  ];
  return [
    ...outcomes.flatMap(({ remarks = [] }) => remarks).map(text => ({ text, isRelevant: false })),
    ...ofHosts.map(note => ({ text: note.text, isRelevant: isAboutFailing(note) })),
    ...news.map(text => ({ text, isRelevant: true })),
  ];
}
