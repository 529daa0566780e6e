// Describes the findings of `quorate status` from the table of its rules, for `quorate doc` and the manual.

import { keysOf } from '../diagnosis/facts.ts';
import { actionFor, type FindingKind, KINDS } from '../diagnosis/finding.ts';
import { CONCLUSIONS, RULES } from '../diagnosis/rules/table.ts';
import { FINDING_DETAILS } from './finding-details.ts';

export const findingKinds = (): readonly FindingKind[] => keysOf(KINDS).toSorted();

/** Returns a sentence for each way in which a finding of this kind comes about. */
export function occasionsOf(kind: FindingKind): readonly string[] {
  const rules = RULES.filter(({ kinds }) => kinds.includes(kind));
  return [...rules.map(({ when }) => when), CONCLUSIONS[kind] ?? []].flat();
}

export function findingReference(kind: FindingKind, heading: string): string {
  const checks = [...new Set(RULES.filter(({ kinds }) => kinds.includes(kind)).map(({ check }) => `\`${check}\``))];
  const { severity } = KINDS[kind];
  const origin = checks.length > 0 ? ` of the check ${checks.join(' or ')}` : '';
  const step = `${severity === 'error' ? 'An error' : 'A warning'}${origin}. What helps: ${actionFor(kind, ['the node'])}.`;
  const occasions = occasionsOf(kind).map(sentence => `- ${sentence}`);
  return `${[heading, step, occasions.join('\n'), ...(FINDING_DETAILS[kind] ?? [])].join('\n\n')}\n`;
}
