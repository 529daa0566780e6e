// Defines the remedies that change the membership. A voter is removed only if its data are proven useless, or in the
// worst-case plan.

import { joinAdvice } from '../../core/commands/advice.ts';
import type { NextInputs } from '../../core/commands/next-command.ts';
import { learnersOf, votersOf } from '../../etcd/model/cluster.ts';
import type { NodeStateName } from '../../etcd/model/node-table.ts';
import { type ClusterEvidence, isExamined, labelOf, nodeOfMember } from '../checks/check.ts';
import { holdsCopyOfAnother } from '../checks/member/lost-data.ts';
import { stateOf } from '../checks/node-states.ts';
import { effectOf, type Finding, type FindingKind, nodesOf } from '../finding.ts';
import type { PlacedMember } from '../situation.ts';
import type { Proposal, Remedy } from './remedy.ts';
import { blockersOf, isLost, memberOf, type PlanState, settleState, withMembers, withVoters } from './state.ts';

const AWAY: readonly FindingKind[] = [
  'installation-failed',
  'node-off',
  'node-unreachable',
  'host-unknown',
  'storage-fault',
];

const aboutMember = ({ open }: PlanState, { id }: PlacedMember): readonly Finding[] =>
  open.filter(({ memberId }) => memberId === id);

/**
 * Returns the playbook inputs that identify a member. The ID comes from a member's response, so it is validated before
 * it goes into a command.
 */
function naming({ node, id }: PlacedMember): NextInputs | undefined {
  if (node !== undefined) return { node };
  return /^[0-9a-f]{1,16}$/.test(id) ? { id } : undefined;
}

/** True if the member's node can host a new member. */
function isReusable(member: PlacedMember, state: PlanState, evidence: ClusterEvidence): boolean {
  const isAway = blockersOf(state, member.id).some(finding => effectOf(finding) === 'away');
  return !isAway && isExamined(nodeOfMember(evidence, member));
}

/** The guard cannot tell a copy of another member's directory from that directory itself, but the examination can. */
const allowedForCopy = (member: PlacedMember, evidence: ClusterEvidence): readonly string[] =>
  holdsCopyOfAnother(member, evidence) ? ['shared-data'] : [];

function removal(
  member: PlacedMember,
  state: PlanState,
  evidence: ClusterEvidence,
  playbook: string,
): Proposal | undefined {
  const inputs = naming(member);
  if (!inputs || !state.cluster.linearizable) return undefined;
  const freed = isReusable(member, state, evidence) ? nodesOf([member]) : [];
  // The guard refuses to remove a healthy voter during an alarm. Here the removal is the fix, so the alarm is allowed.
  const isAlarmed = member.health === 'healthy' && member.role === 'voter' && state.cluster.alarms.length > 0;
  return {
    action: `remove ${labelOf(member)}`,
    run: { playbook, inputs, allow: [...(isAlarmed ? ['alarm'] : []), ...allowedForCopy(member, evidence)] },
    change: { kind: 'remove', id: member.id },
    cures: aboutMember(state, member),
    effect: now => {
      const others = now.cluster.members.filter(({ id }) => id !== member.id);
      return withMembers({ ...now, spares: [...freed, ...now.spares] }, others);
    },
  };
}

const replace: Remedy = {
  cures: ['data-corrupt', 'data-gone', ...AWAY],
  propose(finding, state, evidence) {
    const member = memberOf(state, finding);
    if (member?.node === undefined || !isLost(state, member) || !state.cluster.linearizable) return undefined;
    if (member.role === 'learner') return undefined;
    const { node } = member;
    const others = state.cluster.members.filter(other => other !== member);
    // A learner that serves has the data already, and no other member could be added beside it.
    const learners = learnersOf(others).filter(({ health }) => health === 'healthy');
    const [replacement] = [...nodesOf(learners), ...(isReusable(member, state, evidence) ? [node] : state.spares)];
    // etcd refuses to add a member while a voter is down.
    if (replacement === undefined || votersOf(others).some(({ health }) => health !== 'healthy')) return undefined;
    // The playbook refuses to replace a member that still has data. Here the data are known to be useless, so that
    // check is overridden.
    const hasData = finding.kind === 'data-corrupt' || nodeOfMember(evidence, member)?.report?.data.owner !== undefined;
    const inputs = { node, replacement: replacement !== node && replacement, despite_data: hasData };
    return {
      action:
        replacement === node ? `set up ${node} anew, with the data of the others` : `replace ${node} by ${replacement}`,
      run: { playbook: 'replace-failed-member', inputs, allow: allowedForCopy(member, evidence) },
      restartsVoters: true,
      cures: [member, ...learners].flatMap(one => aboutMember(state, one)),
      effect: now => withVoters(withMembers(now, others), [replacement]),
    };
  },
};

const removeLost: Remedy = {
  cures: ['data-corrupt', 'data-gone', 'voter-never-started', ...AWAY],
  propose(finding, state, evidence) {
    const member = memberOf(state, finding);
    return member?.role === 'voter' && isLost(state, member)
      ? removal(member, state, evidence, 'remove-member')
      : undefined;
  },
};

const SPOILT: readonly FindingKind[] = ['data-deleted', 'data-differ'];

/** True if a voter is known to hold all data in files that would outlast it. */
function hasSoundVoter(finding: Finding, { open }: PlanState, evidence: ClusterEvidence): boolean {
  const doubts = open.filter(({ kind }) => SPOILT.includes(kind));
  if (doubts.some(({ memberId }) => memberId === undefined)) return false;
  // A voter that an earlier step brings back lacks the newest writes, so only those count that serve now.
  const serving = votersOf(evidence.cluster.members).filter(({ health }) => health === 'healthy');
  // Whatever has deleted the files of one member may have deleted those of a member that could not be inspected.
  const isKnown = (voter: PlacedMember): boolean =>
    finding.kind !== 'data-deleted' || nodeOfMember(evidence, voter)?.nextStart !== undefined;
  return serving.some(voter => isKnown(voter) && !doubts.some(({ memberId }) => memberId === voter.id));
}

/** True if the newest data exist only in files that were deleted. They are gone with the processes that have them open. */
export const isLastOpenCopy = (finding: Finding, state: PlanState, evidence: ClusterEvidence): boolean =>
  finding.kind === 'data-deleted' && !hasSoundVoter(finding, state, evidence);

const removeSpoilt: Remedy = {
  cures: SPOILT,
  propose(finding, state, evidence) {
    const isVoterDown = votersOf(state.cluster.members).some(({ health }) => health !== 'healthy');
    if (isVoterDown && !isLastOpenCopy(finding, state, evidence)) return undefined;
    const member = memberOf(state, finding);
    if (!member || !hasSoundVoter(finding, state, evidence)) {
      const undecided = state.open.find(({ kind, memberId }) => SPOILT.includes(kind) && memberId === undefined);
      return {
        action: 'decide how to save the data',
        ...joinAdvice(undecided ?? finding),
        cures: [finding],
        isLast: true,
      };
    }
    const proposal = removal(member, state, evidence, 'remove-member');
    return (
      proposal && { ...proposal, note: 'Remove the member; a later step adds it again, with the data of the others' }
    );
  },
};

const cancelAdd: Remedy = {
  cures: ['learner-unwanted'],
  propose(finding, state, evidence) {
    const member = memberOf(state, finding);
    return member && removal(member, state, evidence, 'cancel-add');
  },
};

const finishRemoval: Remedy = {
  cures: ['removed-member-runs', 'former-member-away'],
  propose(finding, _state, { nodes }) {
    const freed = nodes.filter(node => node.name === finding.node && isExamined(node)).map(({ name }) => name);
    return {
      action: `take etcd off ${finding.node}`,
      run: { playbook: 'remove-member', inputs: { node: finding.node } },
      cures: [finding],
      effect: now => ({ ...now, spares: [...freed, ...now.spares] }),
    };
  },
};

const grow: Remedy = {
  cures: ['voters-few', 'learner-wanted'],
  propose(finding, { cluster: { members }, spares }) {
    const present = nodesOf([...votersOf(members), ...learnersOf(members)]);
    const wanted = members.length > 3 ? members.length + 1 : 3;
    const nodes = [...present, ...spares].slice(0, wanted).toSorted();
    if (present.length < members.length || nodes.length < wanted) return undefined;
    const added = nodes.filter(node => !votersOf(members).some(voter => voter.node === node));
    const run =
      wanted === 3
        ? { playbook: 'extend-to-three', inputs: { nodes } }
        : { playbook: 'add-member', inputs: { node: added } };
    return {
      action: `add ${added.join(' and ')}`,
      run,
      change: { kind: 'add-learner' },
      restartsVoters: true,
      cures: [finding],
      effect: now => withVoters(now, nodes),
    };
  },
};

/** The states that a failed addition leaves, and that the playbooks which add a member clean up themselves. */
const FAILED_ADDITIONS: readonly NodeStateName[] = ['started as new', 'not added'];

/** Makes one run of a node's removal and its addition, if the cluster would need that node again. */
const addAgain: Remedy = {
  cures: ['learner-unwanted', 'voter-never-started', 'removed-member-runs'],
  propose(finding, state, evidence) {
    const node = evidence.nodes.find(({ name }) => name === finding.node);
    if (!isExamined(node) || !FAILED_ADDITIONS.includes(stateOf(node, evidence).name)) return undefined;
    const [freeing] = [cancelAdd, removeLost, finishRemoval]
      .filter(({ cures }) => cures.includes(finding.kind))
      .map(remedy => remedy.propose(finding, state, evidence));
    const free = freeing?.effect;
    if (!free) return undefined;
    const freed = settleState(free(state));
    const few = freed.open.find(({ kind }) => kind === 'voters-few');
    const adding = few && freed.spares[0] === node.name ? grow.propose(few, freed, evidence) : undefined;
    const add = adding?.effect;
    if (!add) return undefined;
    const { change: _, ...step } = adding;
    return { ...step, cures: [...freeing.cures, ...adding.cures], effect: now => add(free(now)) };
  },
};

const configure: Remedy = {
  cures: ['outside-overlay'],
  propose: finding => ({
    action: `put ${finding.node} into the members' overlay`,
    run: { playbook: 'add-member', inputs: { node: finding.node } },
    change: { kind: 'add-learner' },
    restartsVoters: true,
    cures: [finding],
  }),
};

/** The remedies in order of preference. If two apply to a finding, the first reaches the same result in fewer steps. */
export const MEMBERSHIP_CHANGES: readonly Remedy[] = [
  ...[replace, addAgain, removeLost, removeSpoilt, cancelAdd, finishRemoval, grow, configure],
];
