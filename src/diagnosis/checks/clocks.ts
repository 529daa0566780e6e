import { CLOCK_LIMIT_MS } from '../../etcd/client/survey/member-data.ts';
import { onNode } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { NodeState } from '../situation.ts';
import {
  type Check,
  type ClusterEvidence,
  describeUnexamined,
  examinedMembers,
  isExamined,
  memberReference,
} from './check.ts';

/**
 * Returns how far this machine's clock is ahead. The local clock counts as wrong if several nodes agree with each other
 * but not with it.
 */
export function ownClockOffset(nodes: readonly NodeState[]): number {
  const offsets = nodes.filter(isExamined).map(({ clockOffsetMs }) => clockOffsetMs);
  const [first = 0] = offsets;
  const agree = offsets.length > 1 && offsets.every(offset => Math.abs(offset - first) < CLOCK_LIMIT_MS);
  return agree && offsets.every(offset => Math.abs(offset) > CLOCK_LIMIT_MS) ? -first : 0;
}

const errorOf = (offsetMs: number): string =>
  `${Math.round(Math.abs(offsetMs) / 1000)} s ${offsetMs > 0 ? 'ahead' : 'behind'}`;

export function wrongClocks(evidence: ClusterEvidence): readonly Finding[] {
  const ownMs = ownClockOffset(evidence.nodes);
  const wrong = examinedMembers(evidence).filter(({ node }) => Math.abs(node.clockOffsetMs) > CLOCK_LIMIT_MS);
  const ofNodes = wrong.map(
    ({ member, node }): Finding => ({
      kind: 'clock-wrong',
      ...memberReference(member),
      text: `the clock of ${node.name} is ${errorOf(node.clockOffsetMs)}`,
      command: onNode(node, 'chronyc makestep'),
    }),
  );
  const own: Finding = {
    kind: 'own-clock-wrong',
    text: `the clock of this machine is ${errorOf(ownMs)}`,
    command: 'chronyc makestep',
  };
  return ownMs === 0 ? ofNodes : [own];
}

export const checkClocks: Check = evidence => ({
  gaps: describeUnexamined(evidence),
  proof: `the clocks agree within ${CLOCK_LIMIT_MS / 1000} s`,
});
