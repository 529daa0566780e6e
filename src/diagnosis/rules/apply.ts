// Tries the rules in the order of their table, and drops each finding that an earlier one explains.

import { type ClusterEvidence, memberReference, nodeOfMember } from '../checks/check.ts';
import type { Finding } from '../finding.ts';
import type { NodeState, PlacedMember } from '../situation.ts';
import { listOf, type Rule } from './rule.ts';

export interface Match {
  readonly rule: Rule;
  readonly finding: Finding;
}

export interface RuleResults {
  /** The findings that no other one explains. */
  readonly kept: readonly Match[];
  readonly explained: readonly Match[];
}

export function applyRules(
  rules: readonly Rule[],
  members: readonly PlacedMember[],
  evidence: ClusterEvidence,
): RuleResults {
  const kept: Match[] = [];
  const explained: Match[] = [];
  for (const rule of rules) {
    const causes = [...kept];
    for (const finding of findingsOf(rule, members, evidence)) {
      const match = { rule, finding };
      const isImplied = causes.some(cause => isSameMember(finding, cause.finding) && isAmong(rule, cause.rule.implies));
      if (causes.some(cause => follows(match, cause))) explained.push(match);
      else kept.push(isImplied ? { rule, finding: { ...finding, isImplied } } : match);
    }
  }
  return { kept, explained };
}

function findingsOf(rule: Rule, members: readonly PlacedMember[], evidence: ClusterEvidence): readonly Finding[] {
  const lacksFact = (holder: Pick<NodeState, 'unread'> | ClusterEvidence | undefined): boolean =>
    holder?.unread?.some(fact => rule.needs?.includes(fact)) === true;
  if (lacksFact(evidence)) return [];
  if ('find' in rule) return rule.applies?.(evidence) === false ? [] : listOf(rule.find(evidence));
  return members.flatMap(member => {
    const node = nodeOfMember(evidence, member);
    const found = lacksFact(node) ? [] : listOf(rule.findFor({ member, node, evidence }));
    return found.map(finding => ({ ...finding, ...memberReference(member) }));
  });
}

export const isInRuleGroup = (id: string, group: string): boolean => `${id}/`.startsWith(`${group}/`);

const isAmong = ({ id }: Rule, groups: readonly string[] = []): boolean =>
  groups.some(group => isInRuleGroup(id, group));

const isSameMember = (a: Finding, b: Finding): boolean =>
  a.memberId !== undefined && a.memberId === b.memberId && a.node === b.node;

function follows({ rule, finding }: Match, cause: Match): boolean {
  const { rules, kinds = [], allBut, anywhere = false } = cause.rule.explains ?? {};
  const { kind, node, concerns = [] } = finding;
  const isSelected = allBut ? !allBut.includes(kind) : kinds.includes(kind) || isAmong(rule, rules);
  const sharesNode = [node ?? [], concerns].flat().some(one => cause.finding.concerns?.includes(one));
  return isSelected && (anywhere || sharesNode || isSameMember(finding, cause.finding));
}
