// Describes the findings of `quorate status` from the table of its rules, for `quorate doc` and the manual.

import { keysOf } from '../diagnosis/facts.ts';
import { actionFor, type FindingKind, KINDS } from '../diagnosis/finding.ts';
import { CONCLUSIONS, checkOf, RULES } from '../diagnosis/rules/table.ts';
import { FINDING_DETAILS, USUAL_PLAYBOOKS } from './finding-details.ts';

export const findingKinds = (): readonly FindingKind[] => keysOf(KINDS).toSorted();

/** Returns a sentence for each way in which a finding of this kind comes about. */
export function causesOf(kind: FindingKind): readonly string[] {
  return [...RULES.map(({ finds }) => finds), CONCLUSIONS].flatMap(sentences => sentences[kind] ?? []);
}

export function findingReference(kind: FindingKind, heading: string): string {
  const checks = [...new Set(RULES.filter(({ finds }) => kind in finds).map(rule => `\`${checkOf(rule)}\``))];
  const { severity } = KINDS[kind];
  const origin = checks.length > 0 ? ` of the check ${checks.join(' or ')}` : '';
  const playbook = keysOf(USUAL_PLAYBOOKS).find(name => USUAL_PLAYBOOKS[name].some(one => one === kind));
  const means = playbook === undefined ? '' : `, usually with the playbook \`${playbook}\``;
  const step = `${severity === 'error' ? 'An error' : 'A warning'}${origin}. What helps: ${actionFor(kind, ['the node'])}${means}.`;
  const occasions = causesOf(kind).map(sentence => `- ${sentence}`);
  return `${[heading, step, occasions.join('\n'), ...(FINDING_DETAILS[kind] ?? [])].join('\n\n')}\n`;
}
