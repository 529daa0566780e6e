// A rule is one row of the table from which all findings come.

import type { CheckName } from '../checks/all.ts';
import { type ClusterEvidence, type ExaminedNode, isExamined } from '../checks/check.ts';
import type { Finding, FindingKind } from '../finding.ts';
import type { ClusterFact, HostFact, NodeState, PlacedMember } from '../situation.ts';

/** Selects the findings that follow from a cause. Only findings of later rows are selected. */
export interface Consequences {
  /** Their rules. An ID also stands for all IDs that continue it after a slash. */
  readonly rules?: readonly string[];
  readonly kinds?: readonly FindingKind[];
  /** Selects all findings except those of these kinds. */
  readonly allBut?: readonly FindingKind[];
  /** By default, a cause explains only findings about the member or the nodes that it concerns. */
  readonly anywhere?: true;
}

interface Row {
  readonly id: string;
  /** The check that the rule belongs to, if that is not what `checkOf` derives from the ID. */
  readonly check?: CheckName;
  /** The kinds of its findings, each with a sentence for the reference that says when it occurs. */
  readonly finds: Partial<Record<FindingKind, string>>;
  /** The facts without which the rule is skipped. Without any, it is always tried. */
  readonly needs?: readonly (ClusterFact | HostFact)[];
  /** The findings that are dropped beside one of this rule. */
  readonly explains?: Consequences;
  /** The rules whose findings keep their step in the plan beside one of this rule, but are not listed as causes. */
  readonly implies?: readonly string[];
}

export type RuleOutput = Finding | readonly Finding[] | undefined;

export interface ClusterRule extends Row {
  readonly applies?: (evidence: ClusterEvidence) => boolean;
  readonly find: (evidence: ClusterEvidence) => RuleOutput;
}

export interface Subject<Node = ExaminedNode> {
  readonly member: PlacedMember;
  readonly node: Node;
  readonly evidence: ClusterEvidence;
}

/** A rule that is tried for each voter. Its findings are about that member. */
export interface MemberRule extends Row {
  readonly findFor: (subject: Subject<NodeState | undefined>) => RuleOutput;
}

export type Rule = ClusterRule | MemberRule;

export interface HostRow extends Row {
  readonly applies?: (subject: Subject) => boolean;
  readonly find: (subject: Subject) => RuleOutput;
}

/** Makes a rule for the members whose hosts were examined. */
export const onHost = ({ applies, find, ...row }: HostRow): MemberRule => ({
  ...row,
  findFor({ member, node, evidence }) {
    if (!isExamined(node) || applies?.({ member, node, evidence }) === false) return undefined;
    return find({ member, node, evidence });
  },
});

export const listOf = (found: RuleOutput): readonly Finding[] => [found ?? []].flat();

export const serves = ({ member }: Subject<unknown>): boolean => member.health === 'healthy';
export const isDown = (subject: Subject<unknown>): boolean => !serves(subject);
export const withQuorum = ({ cluster }: ClusterEvidence): boolean => cluster.linearizable;
