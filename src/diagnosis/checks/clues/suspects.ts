// Names the most likely cause of a failure that no measurement explains: a difference from the other members, a change
// since the last healthy check, or a setting that the error refers to.

import { manualSteps, onNode, runCommand } from '../../commands.ts';
import { type Finding, KINDS } from '../../finding.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers, nodesWhere } from '../check.ts';
import { pendingSettings } from '../member/next-start.ts';
import { differencesOf } from './differences.ts';
import {
  distinct,
  isTelling,
  isWeak,
  type Lead,
  leadsAround,
  leadsInSettings,
  leadsOf,
  networkLeads,
  ranked,
} from './leads.ts';
import { errorsOf, mentionIn } from './mentions.ts';

/** Undoing such a change on a guess could harm the node, so it is only named. */
const mayBeRelated = ({ text }: Lead): string =>
  `Nothing shows that this is related, but it happened since the last healthy check: ${text}`;

/** Advises undoing the first lead. The advice is a guess unless an error refers to that lead. */
function undo([first, ...others]: readonly Lead[]): readonly string[] {
  if (!first) return [];
  if (isWeak(first)) return [mayBeRelated(first)];
  const what = first.kind === 'change' ? 'a recent change' : 'a difference from the other members';
  const where = first.node === undefined ? [] : [`Change only ${first.node}`];
  if (first.isNamed) return [`Its error refers to ${what}. Undo it: ${first.text}`, ...where];
  // Things that were changed together may depend on each other, so they are undone together.
  const isRelated = ({ isRecent, place }: Lead): boolean => isRecent && first.isRecent && place === first.place;
  const together = others.filter(isRelated).slice(0, 2);
  const texts = [first, ...together].map(({ text }) => text).join('; ');
  const guess = `A guess is that this ${first.kind} is the cause, which undoing it would confirm: ${texts}`;
  return others.length > together.length
    ? [guess, ...where, 'If it is not, try the other differences and changes that are shown']
    : [guess, ...where];
}

const undoUnlessAdvised = (leads: readonly Lead[], { hint }: Finding): readonly string[] =>
  leads[0] && hint?.includes(leads[0].text) ? [] : undo(leads);

const joined = (...sentences: readonly (string | undefined)[]): string => sentences.filter(Boolean).join('. ');

/** Puts the advice to undo a lead before the finding's own hint if something connects the two, and after it otherwise. */
function hintWith(leads: readonly Lead[], finding: Finding): string {
  const advice = undoUnlessAdvised(leads, finding);
  return leads[0] && isTelling(leads[0]) ? joined(...advice, finding.hint) : joined(finding.hint, ...advice);
}

/**
 * Adds the member's differences to a finding that has no known cause. If one of them or a recent change could be the
 * cause, the hint begins with the advice to undo it.
 */
export function withSuspects(finding: Finding, node: ExaminedNode, evidence: ClusterEvidence): Finding {
  const lines = [...(finding.evidence ?? []), ...differencesOf(node, evidence)];
  const leads = leadsOf(node, evidence);
  const [first] = leads;
  if (!first || isWeak(first)) {
    return {
      ...finding,
      evidence: [...lines, ...settingsInErrors(node)],
      hint: hintWith(leads, finding) || undefined,
    };
  }
  const where = first.place === 'etcd' ? manualSteps(evidence.site, evidence.overlay).correctOptions(node) : undefined;
  return { ...finding, evidence: lines, hint: joined(...undoUnlessAdvised(leads, finding), where?.hint, finding.hint) };
}

/** Adds the member's differences to a finding about a broken connection, which one of them may have caused. */
export function withDifferences(finding: Finding, node: ExaminedNode, evidence: ClusterEvidence): Finding {
  const lines = [...(finding.evidence ?? []), ...differencesOf(node, evidence)];
  const leads = leadsOf(node, evidence).filter(({ place }) => place !== 'host');
  return { ...finding, evidence: lines, hint: hintWith(leads, finding) };
}

/** Adds the most suspect of the recent changes on any member to a finding that is only a symptom. */
export function withRecentChange(finding: Finding, evidence: ClusterEvidence): Finding {
  const nodes = examinedMembers(evidence).map(({ node }) => node);
  const names = nodes.map(({ name }) => name);
  const ofNodes = nodes.flatMap(node => [...leadsInSettings(node, evidence), ...leadsAround(node, evidence)]);
  const all = KINDS[finding.kind].mayBeNetwork ? [...networkLeads(names, evidence), ...ofNodes] : ofNodes;
  const leads = distinct(ranked(all.filter(lead => lead.isRecent && !movesData(lead))));
  const pending = nodesWhere(node => pendingSettings(node).length > 0, evidence);
  const restart =
    pending && evidence.cluster.linearizable
      ? `etcd on ${pending} does not run with its present settings yet. If they are the repair: ${runCommand(evidence.site, 'rolling-restart')}`
      : undefined;
  return { ...finding, hint: joined(restart, hintWith(leads, finding)) || undefined };
}

/** Data have been written to the present place and with the present keys, so going back would lose them. */
const movesData = ({ subject }: Lead): boolean =>
  /^--(data|wal)-dir$|^the mount |volume|^--encryption-provider|^\/etc\/fstab$|[.]mount$/i.test(subject);

const SHOW_NETWORK = 'nft list ruleset || iptables -S; ip rule; ip route; tc qdisc';

/**
 * Says what may be in the way of connections between the hosts: a recent change of their network, or something that
 * only one of them has. Without such a lead, it gives the command that shows the rules on the first host.
 */
export function networkAdvice(hosts: readonly string[], evidence: ClusterEvidence): string {
  const leads = networkLeads(hosts, evidence);
  const [name = ''] = hosts;
  const host = evidence.nodes.find(node => node.name === name) ?? { name };
  const show = `To see the rules: ${onNode(host, SHOW_NETWORK)}`;
  return leads[0]?.isRecent ? joined(...undo(leads)) : joined(...undo(leads.slice(0, 1)), show);
}

/** Shows the settings that the member's errors refer to. The comparison misses a wrong one that all members have. */
function settingsInErrors({ name, report }: ExaminedNode): readonly string[] {
  const errors = errorsOf({ ...report, complaints: [] });
  return [...report.traits]
    .filter(([trait, value]) => !trait.includes(' ') && mentionIn(errors, trait, value) === 'exact')
    .slice(0, 2)
    .map(([trait, value]) => `the error on ${name} refers to ${trait}: ${value}`);
}
