// The preconditions of the procedures that change the membership.

import { type Choice, seeStatus } from '../../../core/commands/choice.ts';
import { learnersOf, votersOf } from '../cluster.ts';
import { isFinishedVoter, isPartlyRemoved, stateOf } from './node-states.ts';
import { needsNamedNode, needsRemovableRole } from './roles.ts';
import {
  needsAnotherVoter,
  needsEqualData,
  needsFreeNodes,
  needsHealthyVoters,
  needsMember,
  needsMembersOptions,
  needsNewVoter,
  needsNoAlarm,
  needsOddNumber,
  needsQuorum,
  needsRoomFor,
} from './rules.ts';
import {
  type Inputs,
  isHealthyVoter,
  isSilent,
  isVoter,
  labelOf,
  listOf,
  memberLabels,
  memberOn,
  NO_INPUTS,
  nodeOfMember,
  type PlacedMember,
  type Refusals,
  refusal,
  run,
  SEE_STATUS,
  type StartingState,
  spareNodes,
  type UnmetPrecondition,
} from './situation.ts';

/** The inputs that name a member by its node or by its ID. */
type MemberInputs = Pick<Inputs, 'node' | 'id'>;

function* needsSoundCluster(nodes: readonly string[], situation: StartingState): Refusals {
  yield* needsFreeNodes(nodes, situation);
  yield* needsQuorum(situation);
  yield* needsNoAlarm(situation);
  const neverStarted = nodes.filter(node => memberOn(node, situation)?.name === '');
  yield* needsHealthyVoters(situation, neverStarted);
  yield* needsEqualData(situation);
  yield* needsMembersOptions(nodes, situation);
  const silent = nodes.filter(node => isSilent(node, situation) && !isVoter(node, situation));
  if (silent.length > 0) yield refusal(`no answer from ${listOf(silent)}`, SEE_STATUS);
}

export function* addMember({ node, even }: Pick<Inputs, 'node' | 'even'>, situation: StartingState): Refusals {
  yield* needsSoundCluster([node], situation);
  const voters = votersOf(situation.members).length;
  if (!even && !isVoter(node, situation) && voters % 2 === 1) {
    const nodes = [
      ...new Set([...memberLabels(situation), node, ...spareNodes(situation, [node]).slice(0, 1)]),
    ].toSorted();
    yield refusal(
      `${voters + 1} voters tolerate no more failures than ${voters}`,
      nodes.length % 2 === 1 ? run('To add two members', 'extend-to-three', { nodes }) : undefined,
      run('To accept an even number', 'add-member', { node, even: true }),
    );
  }
  yield* needsRoomFor([node], situation);
}

function* needsNoOtherMembers(nodes: readonly string[], situation: StartingState): Refusals {
  const others = situation.members.filter(member => member.name !== '' && !nodes.includes(labelOf(member, situation)));
  const [first] = others;
  if (!first) return;
  const labels = others.map(member => labelOf(member, situation));
  const all = [...new Set([...labels, ...nodes])].toSorted();
  const canKeep = all.length % 2 === 1 && labels.every(label => Object.hasOwn(situation.site.peer_urls, label));
  const [noun, pronoun] = others.length === 1 ? ['a member', 'it'] : ['members', 'them'];
  yield refusal(
    `${listOf(labels)} would still be ${noun}, in addition to ${listOf(nodes)}; add ${pronoun} to \`nodes\`, or remove ${pronoun} first`,
    canKeep ? run(`To keep ${pronoun}`, 'extend-to-three', { nodes: all }) : undefined,
    nodes.length % 2 === 1 ? suggestRemoval(first, nodes, situation) : undefined,
  );
}

/** Suggests how a member can leave. If one of the `wanted` nodes can take its place, the cluster loses no voter. */
function suggestRemoval(member: PlacedMember, wanted: readonly string[], situation: StartingState): Choice {
  const node = nodeOfMember(member, situation);
  const to = wanted.find(one => !isVoter(one, situation));
  if (member.role === 'voter' && node !== undefined && to !== undefined)
    return run(`To move the member on ${node} to ${to}`, 'migrate-member', { from: node, to });
  const playbook = member.role === 'voter' ? 'remove-member' : 'cancel-add';
  return run(`To remove ${labelOf(member, situation)}`, playbook, node === undefined ? { id: member.id } : { node });
}

export function* extendCluster({ nodes }: Pick<Inputs, 'nodes'>, situation: StartingState): Refusals {
  yield* needsSoundCluster(nodes, situation);
  yield* needsNoOtherMembers(nodes, situation);
  yield* needsOddNumber(nodes);
  yield* needsRoomFor(nodes, situation);
}

/** Returns the members that match the input `node` or `id`. */
export function targetMembers({ node, id }: MemberInputs, situation: StartingState): readonly PlacedMember[] {
  return situation.members.filter(member =>
    id === '' ? member.name === node || nodeOfMember(member, situation) === node : member.id === id.toLowerCase(),
  );
}

/**
 * Returns the node from which to remove etcd, even if its member is already gone. Returns undefined if the member's
 * host is not in the inventory.
 */
export function targetNode(inputs: MemberInputs, situation: StartingState): string | undefined {
  const [member] = targetMembers(inputs, situation);
  return inputs.node || (member && nodeOfMember(member, situation));
}

function* needsOneMember(playbook: string, inputs: MemberInputs, situation: StartingState): Refusals {
  const { node, id } = inputs;
  if ((node === '') === (id === ''))
    yield refusal(
      'name the member with -e node=NODE, or with -e id=ID if its host is unknown',
      seeStatus('To list the nodes and IDs'),
    );
  yield* needsQuorum(situation);
  const matches = targetMembers(inputs, situation);
  if (id !== '' && matches.length === 0 && !situation.isRepeated)
    yield refusal(
      `no member has the ID ${id}; members are ${listOf(situation.members.map(member => member.id))}`,
      seeStatus('To list the nodes and IDs'),
    );
  const isElsewhere = (member: PlacedMember): boolean =>
    id === '' && (nodeOfMember(member, situation) ?? node) !== node;
  if (matches.length > 1 || matches.some(isElsewhere))
    yield refusal(
      `${node} could refer to the member at ${matches.map(({ peerUrls }) => peerUrls[0]).join(' or at ')}, so name it by its ID`,
      ...matches.map(member => run(`For the one at ${member.peerUrls[0]}`, playbook, { id: member.id })),
    );
}

export function* removeMember(inputs: MemberInputs, situation: StartingState): Refusals {
  yield* needsOneMember('remove-member', inputs, situation);
  yield* needsAnotherVoter(targetMembers(inputs, situation)[0], situation);
  yield* needsRemovableRole(targetNode(inputs, situation) ?? '', situation);
}

export function* cancelAdd(inputs: MemberInputs, situation: StartingState): Refusals {
  yield* needsOneMember('cancel-add', inputs, situation);
  const [voter] = votersOf(targetMembers(inputs, situation));
  const { node, id } = inputs;
  const learners = learnersOf(situation.members).map(learner => labelOf(learner, situation));
  if (voter && learners.length > 0)
    yield refusal(`${labelOf(voter, situation)} is already a voter; the learner is ${listOf(learners)}`, SEE_STATUS);
  if (voter)
    yield refusal(
      `${labelOf(voter, situation)} is already a voter`,
      run('To remove it', 'remove-member', { node, id }),
    );
  yield* needsRemovableRole(targetNode(inputs, situation) ?? '', situation);
}

/** True for a node without a member whose state shows that it had one, or was about to get one. */
const isHalfDone = (node: string, situation: StartingState): boolean =>
  isPartlyRemoved(node, situation) || stateOf(node, situation).toFree.includes('stop');

/** The user has probably named the wrong node, so a member that is down is the first suggestion. */
function nothingToReplace(node: string, replacement: string, situation: StartingState): UnmetPrecondition {
  const down = votersOf(situation.members).filter(({ health }) => health !== 'healthy');
  const [failed] = down;
  if (!failed) {
    const move = run('To move it to another node', 'migrate-member', { from: node, to: replacement });
    return refusal(
      `${node} is healthy, so there is nothing to replace`,
      SEE_STATUS,
      node === replacement ? undefined : move,
    );
  }
  const names = listOf(down.map(member => labelOf(member, situation)));
  const failedNode = nodeOfMember(failed, situation);
  // A node that answers may only need a start, which `status` finds out.
  const isGone = down.length === 1 && failedNode !== undefined && isSilent(failedNode, situation);
  const canReplace = isGone && spareNodes(situation).includes(replacement);
  return refusal(
    `${node} is healthy, but ${names} ${down.length === 1 ? 'is' : 'are'} down`,
    seeStatus(`If ${names} may come back, see what it needs`),
    canReplace ? run(`To replace ${names}`, 'replace-failed-member', { node: failedNode, replacement }) : undefined,
  );
}

export function* replaceFailedMember(
  inputs: Pick<Inputs, 'node' | 'replacement' | 'despite_data'>,
  situation: StartingState,
): Refusals {
  const { node, despite_data } = inputs;
  const replacement = inputs.replacement || node;
  const isSameNode = replacement === node;
  const onSpare = (spare: string) =>
    run(`To use ${spare}`, 'replace-failed-member', { node, replacement: spare, despite_data });
  yield* needsFreeNodes([replacement], situation);
  yield* needsRemovableRole(node, situation);
  yield* needsQuorum(situation);
  yield* needsNoAlarm(situation);
  if (!isHalfDone(node, situation)) yield* needsMember(node, situation, replacement);
  const isReplacement = isSameNode && (situation.isRepeated || !isFinishedVoter(node, situation));
  if (isHealthyVoter(node, situation) && !isReplacement) yield nothingToReplace(node, replacement, situation);
  if (!isSameNode) yield* needsNewVoter(replacement, node, situation, onSpare);
  yield* needsEqualData(situation);
  yield* needsMembersOptions([replacement], situation);
  yield* needsRoomFor([node, replacement], situation);
  const [spare] = spareNodes(situation, [replacement]);
  if (isSilent(replacement, situation))
    yield refusal(
      `${replacement} does not answer${situation.site.traits?.writes_settings ? ', or only from its installer' : ''}`,
      spare === undefined ? undefined : onSpare(spare),
      run('To remove the failed member without replacing it', 'remove-member', { node }),
    );
  const isStartable = situation.startableNodes?.includes(node) && stateOf(node, situation).toVoter.includes('start');
  if (isStartable && !despite_data && !situation.isRepeated)
    yield refusal(
      `etcd is stopped on ${node}, and its data are intact`,
      run('To start it', 'start-member', { node }),
      run('If that does not help', 'replace-failed-member', {
        node,
        replacement: isSameNode ? '' : replacement,
        despite_data: true,
      }),
    );
}

export function* migrateMember({ from, to }: Pick<Inputs, 'from' | 'to'>, situation: StartingState): Refusals {
  if (from === to)
    yield refusal(`\`from\` and \`to\` are both ${from}; name the node that is to take its place as \`to\``);
  yield* needsFreeNodes([to], situation);
  yield* needsRemovableRole(from, situation);
  yield* needsQuorum(situation);
  const isUnderWay = situation.isRepeated || isPartlyRemoved(from, situation);
  if (!memberOn(from, situation) && memberOn(to, situation) && !isUnderWay)
    yield refusal(
      `${from} is not a member, but ${to} is`,
      run('If you swapped the two', 'migrate-member', { from: to, to: from }),
    );
  if (!isUnderWay) yield* needsMember(from, situation, to);
  // etcd adds no member beside a voter that is down, so that one has to be removed first.
  const isDown = isVoter(from, situation) && !isHealthyVoter(from, situation);
  yield* needsNewVoter(to, from, situation, spare =>
    isDown
      ? run(`To use ${spare}`, 'replace-failed-member', { node: from, replacement: spare, despite_data: true })
      : run(`To use ${spare}`, 'migrate-member', { from, to: spare }),
  );
  yield* needsEqualData(situation);
  yield* needsMembersOptions([to], situation);
  yield* needsRoomFor([to], situation, memberOn(from, situation) ? '' : from);
}

/** The length of a boot ID, which is a UUID. */
const BOOT_ID_LENGTH = 36;

/** True for a voter that the platform no longer runs, because an earlier run has stopped it and copied its data. */
export const isStoppedVoter = (node: string, situation: StartingState): boolean =>
  isVoter(node, situation) && !situation.site.configured_nodes.includes(node);

export function* replaceOnlineMember(
  { node, boot, way }: Pick<Inputs, 'node' | 'boot' | 'way'>,
  situation: StartingState,
): Refusals {
  const current = situation.bootIds?.[node] ?? boot;
  const again = (purpose: string) =>
    run(purpose, 'replace-online-member', { node, boot: current, way: way !== NO_INPUTS.way && way });
  yield* needsNamedNode(node, situation);
  yield* needsAnotherVoter(memberOn(node, situation), situation);
  // The node must already be a member. Otherwise the procedure would wipe its disk and add a member to the cluster.
  yield* needsMember(node, situation);
  if (boot.length !== BOOT_ID_LENGTH)
    yield current === ''
      ? refusal(`this wipes the disk of ${node}, so its boot ID is required, but the node does not answer`, SEE_STATUS)
      : refusal(`this wipes the disk of ${node}`, again('To confirm, give its current boot ID'));
  const isStopped = isStoppedVoter(node, situation);
  const wasCopied = isStopped && !situation.site.joining_nodes.includes(node);
  if (current !== '' && current !== boot && !wasCopied && !situation.isRepeated)
    yield refusal(`${node} has rebooted since boot ${boot}, and is a member`, again('To reinstall it now'));
  if (isStopped) yield* needsHealthyVoters(situation, [node]);
  yield* needsEqualData(situation, memberOn(node, situation));
  yield* needsRoomFor([node], situation);
  if (way === 'rsync' && current === '' && situation.site.configured_nodes.includes(node))
    yield refusal(
      `${node} does not answer, so it cannot be copied`,
      run('To reinstall it without a copy', 'replace-online-member', { node, boot }),
    );
}
