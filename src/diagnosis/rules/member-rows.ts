// The groups of rules about a member that is down. The rules of a group have the same precedence.

import { isStarted } from '../../etcd/model/cluster.ts';
import { isExamined } from '../checks/check.ts';
import { isSetUp, keepsFailingToJoin } from '../checks/member/joining.ts';
import { cluesFor } from '../checks/member/quotes.ts';
import { isStopped } from '../checks/member/stopped.ts';
import type { NodeState } from '../situation.ts';
import { type HostRow, isDown, listOf, type MemberRule, onHost, type Subject, serves } from './rule.ts';

const all =
  (...conditions: readonly HostRow['applies'][]) =>
  (subject: Subject): boolean =>
    conditions.every(applies => applies?.(subject) !== false);

const onlyIf =
  (applies: (subject: Subject<NodeState | undefined>) => boolean) =>
  (rule: MemberRule): MemberRule => ({ ...rule, findFor: subject => (applies(subject) ? rule.findFor(subject) : []) });

const hasRun = ({ member, node, evidence }: Subject<NodeState | undefined>): boolean =>
  isStarted(member) || (node?.report?.unit.hasProcess === true && isSetUp(member, node, evidence));

/** Marks a rule about a member's data or process, of which a new member has neither before its first start. */
export const afterFirstStart = onlyIf(hasRun);

/** Marks a rule about settings or certificates. A new member gets them only while its platform tries to start it. */
export const afterSetUp = onlyIf(subject => {
  const { member, node, evidence } = subject;
  return hasRun(subject) || (isExamined(node) && isSetUp(member, node, evidence) && keepsFailingToJoin(node, evidence));
});

/** These rules speak only if nothing else explains why the member is down. */
export const LAST_RESORTS = ['member/stopped/cause', 'member/silent', 'member/unread'];

/** Makes a rule about something that keeps etcd from running. A stopped member still has to be started after it. */
export const obstacle = (row: HostRow): MemberRule =>
  onHost({
    ...row,
    explains: { rules: [...LAST_RESORTS, 'serving/unsteady', ...(row.explains?.rules ?? [])] },
    implies: ['member/stopped/state'],
    find(subject) {
      const { node, evidence } = subject;
      const found = listOf(row.find(subject));
      return isDown(subject) ? found.map(one => ({ evidence: cluesFor(one, node, evidence), ...one })) : found;
    },
  });

/** Makes a rule about something that keeps etcd from finding its data, which then must not count as lost. */
export const hidingData = (row: HostRow): MemberRule =>
  obstacle({
    ...row,
    applies: all(isDown, row.applies),
    explains: { rules: ['member/hidden', 'member/start', 'member/loss', ...(row.explains?.rules ?? [])] },
  });

/** Makes a rule about a member that has no process, or is about to lose it. */
export const stopped = (row: HostRow): MemberRule =>
  onHost({
    ...row,
    applies: all(isDown, ({ node, evidence }) => isStopped(node, evidence), row.applies),
    explains: { rules: [...LAST_RESORTS, ...(row.explains?.rules ?? [])] },
  });

/** Makes a rule about a member that runs and does not answer. The first such rule with a finding is the cause. */
export const silent = (row: HostRow): MemberRule =>
  onHost({
    ...row,
    applies: all(isDown, ({ node, evidence }) => !isStopped(node, evidence), row.applies),
    explains: { rules: LAST_RESORTS },
  });

/** Makes a rule about a member that serves. */
export const serving = (row: HostRow): MemberRule => onHost({ ...row, applies: all(serves, row.applies) });
