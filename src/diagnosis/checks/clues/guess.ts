// Adds one possible cause to each finding for which no rule has found a cause. The candidates are leads: recent
// changes, and differences between a member and its peers. `finding.suspects` says where to search for them: on the
// finding's member, in the network, or anywhere.

import { type Advice, joinAdvice } from '../../../core/commands/advice.ts';
import { describeProperty, sourceOf } from '../../../etcd/model/properties.ts';
import { THEN_RESTART, whereSettingsAre } from '../../commands.ts';
import { type Finding, isErrorKind, KINDS, lacksCause, namesCause } from '../../finding.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers, isExamined, nodesWhere } from '../check.ts';
import { pendingSettings } from '../member/next-start.ts';
import { changedTraits } from './changes.ts';
import { differencesOf } from './differences.ts';
import { type Lead, leadsAround, leadsInMember, leadsInSettings, leadsOf, networkLeads, sortByRank } from './leads.ts';
import { errorsOf, mentionIn } from './mentions.ts';
import { changedSurroundings } from './surroundings.ts';

export function withGuesses(findings: readonly Finding[], evidence: ClusterEvidence): readonly Finding[] {
  // A cluster-wide symptom needs no guess if another finding already names a cause.
  const isExplained = findings.some(namesCause);
  return findings.map(finding => {
    const isSymptom = finding.suspects === undefined && lacksCause(finding);
    if (isSymptom && isExplained) return finding;
    return withGuess(isSymptom ? { ...finding, suspects: 'anywhere' } : finding, evidence);
  });
}

function withGuess(finding: Finding, evidence: ClusterEvidence): Finding {
  const node = evidence.nodes.filter(isExamined).find(({ name }) => name === finding.node);
  const changedAfterOnset = subjectsChangedAfterOnset(finding, evidence);
  const leads = sortByRank(leadsFor(finding, node, evidence)).filter(({ subject }) => !changedAfterOnset.has(subject));
  // If the rule has made a guess itself, a lead replaces it only if it is recent or an error mentions it.
  const lead = leads.find(({ isRecent, mention }) => isRecent || mention !== 'none' || finding.guess === undefined);
  const guess = lead ? adviceToUndo(lead, node, evidence) : joinAdvice(finding.guess);
  const possibleCause = { ...guess, note: guess.note && `Possible cause: ${guess.note}` };
  const restart = finding.suspects === 'anywhere' ? pendingRestart(evidence) : undefined;
  // The advice for a network fault rests on a measurement, so it precedes the guess. Other advice only points to the log.
  const isMeasured = finding.suspects === 'network';
  const advice = isMeasured ? joinAdvice(finding, possibleCause) : joinAdvice(restart, possibleCause, finding);
  if (!node || finding.suspects !== 'member') return { ...finding, ...advice };
  const details = [...(lead ? [] : settingsInErrors(node)), ...differencesOf(node, evidence)];
  return { ...finding, ...advice, evidence: [...(finding.evidence ?? []), ...details] };
}

function leadsFor(finding: Finding, node: ExaminedNode | undefined, evidence: ClusterEvidence): readonly Lead[] {
  switch (finding.suspects) {
    case 'member':
      return node ? leadsOf(node, evidence) : [];
    case 'network':
      return [...networkLeads(finding.concerns ?? [], evidence), ...(node ? leadsInMember(node, evidence) : [])];
    case 'anywhere':
      return recentLeads(finding, evidence);
    default:
      return [];
  }
}

function recentLeads({ kind }: Finding, evidence: ClusterEvidence): readonly Lead[] {
  const nodes = examinedMembers(evidence).map(({ node }) => node);
  const names = KINDS[kind].mayBeNetwork ? nodes.map(({ name }) => name) : [];
  const nodeLeads = nodes.flatMap(node => [...leadsInSettings(node, evidence), ...leadsAround(node, evidence)]);
  return [...networkLeads(names, evidence), ...nodeLeads].filter(lead => lead.isRecent && !movesData(lead));
}

/** True if a lead changed the location or the encryption of the data. Undoing it would lose later writes. */
const movesData = ({ subject, place }: Lead): boolean =>
  /^--(data|wal)-dir$|--encryption-provider|[.]mount$/.test(subject) ||
  sourceOf(subject) === 'volume' ||
  (place === 'host' && /^\/\S* \(|^\/etc\/fstab$/.test(subject));

/**
 * Returns the subjects of all changes since the first check that found the trouble. They cannot have caused it, and may
 * be the repairs that `status` has advised.
 */
function subjectsChangedAfterOnset({ sinceMs }: Finding, evidence: ClusterEvidence): ReadonlySet<string> {
  const { onset, firstSeen = [] } = evidence;
  const hasBegun = sinceMs !== undefined || firstSeen.some(({ kind }) => isErrorKind(kind));
  if (!onset || !hasBegun) return new Set();
  const subjects = examinedMembers(evidence).flatMap(({ node }) => {
    const files = [...(node.report.newestFiles ?? [])].filter(([, atMs]) => atMs - node.clockOffsetMs > onset.atMs);
    return [
      ...changedTraits(node, evidence, onset).map(({ trait }) => trait),
      ...changedSurroundings(node, evidence, onset).map(({ thing }) => thing.line),
      ...files.map(([path]) => path),
    ];
  });
  return new Set(subjects);
}

function adviceToUndo(lead: Lead, node: ExaminedNode | undefined, evidence: ClusterEvidence): Advice {
  const undo = lead.mention === 'exact' ? 'Its error refers to that, so undo it' : 'Undoing that would confirm it';
  return joinAdvice(lead.text, undo, node && lead.place === 'etcd' ? whereSettingsAre(node, evidence) : undefined);
}

function pendingRestart(evidence: ClusterEvidence): Advice | undefined {
  const pending = nodesWhere(node => pendingSettings(node).length > 0, evidence);
  if (!pending || !evidence.cluster.linearizable) return undefined;
  return {
    note: `etcd on ${pending} does not run with its present settings yet`,
    choices: [{ ...THEN_RESTART, purpose: 'If they are the repair' }],
  };
}

/** Shows the settings that the member's errors refer to. The comparison misses a wrong one that all members have. */
function settingsInErrors({ name, report }: ExaminedNode): readonly string[] {
  const errors = errorsOf({ ...report, complaints: [] });
  return [...report.traits]
    .filter(([trait]) => ['flag', 'file', 'directive'].includes(sourceOf(trait)))
    .filter(([trait, value]) => mentionIn(errors, trait, value) === 'exact')
    .slice(0, 2)
    .map(([trait, value]) => `the error on ${name} refers to ${describeProperty(trait)}: ${value}`);
}
