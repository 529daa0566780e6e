// The preconditions that several procedures share.

import { type Choice, seeStatus } from '../../../core/commands/choice.ts';
import { addressesIn } from '../../../core/survey/placement.ts';
import { displayName, hasPeerUrl, isStarted, votersOf } from '../cluster.ts';
import { describeNode, type NodeStep } from '../node-table.ts';
import { observedQuorumStatus } from '../quorum-status.ts';
import { isFinishedVoter, lackingOptions, readNode, stateOf } from './node-states.ts';
import { needsRemovableRole } from './roles.ts';
import {
  differingVoters,
  isHealthyVoter,
  isVoter,
  labelOf,
  listOf,
  memberLabels,
  memberOn,
  nodeOfMember,
  type PlacedMember,
  type Refusals,
  refusal,
  run,
  SEE_STATUS,
  type StartingState,
  spareNodes,
  voterLabels,
} from './situation.ts';

export function* needsQuorum(situation: StartingState): Refusals {
  const { healthy, voters, quorum, spareVoters } = observedQuorumStatus(situation);
  const down = votersOf(situation.members).filter(({ health }) => health !== 'healthy');
  if (spareVoters < 0)
    yield refusal(
      `there is no quorum: ${healthy} of ${voters} voters are healthy, but the quorum is ${quorum}; down: ${listOf(down.map(displayName))}`,
      SEE_STATUS,
    );
}

export function* needsNoAlarm({ alarms }: StartingState): Refusals {
  const kinds = [...new Set(alarms.map(({ kind }) => kind))];
  if (kinds.length > 0)
    yield refusal(
      `etcd has raised the alarm ${listOf(kinds)}, and no member can be added until it is cleared`,
      SEE_STATUS,
    );
}

export function* needsHealthyVoters(situation: StartingState, except: readonly string[]): Refusals {
  const down = votersOf(situation.members).filter(({ health }) => health !== 'healthy');
  const others = down.map(member => labelOf(member, situation)).filter(label => !except.includes(label));
  if (others.length > 0) yield refusal(`every voter must be healthy first; not healthy: ${listOf(others)}`, SEE_STATUS);
}

/**
 * Requires the voters to hold identical data. A new member copies the leader, so it could give corrupt data a majority.
 */
export function* needsEqualData(situation: StartingState, leaving?: PlacedMember): Refusals {
  const labels = differingVoters(situation, leaving).map(member => labelOf(member, situation));
  if (labels.length > 0)
    yield refusal(
      `the data of ${listOf(labels.toSorted())} differ, and a new member could copy corrupt data`,
      SEE_STATUS,
    );
}

/** Of two voters that differ from each other, the one that is named last is taken for the new one. */
export function* needsMembersOptions(nodes: readonly string[], situation: StartingState): Refusals {
  for (const node of nodes.filter(one => isVoter(one, situation)).toReversed()) {
    const lacking = lackingOptions(node, situation);
    if (!lacking) continue;
    const flags = Object.entries(lacking).map(([name, value]) => `--${name}=${value}`);
    yield refusal(
      `${node} is a voter, but lacks what the other voters run with: ${listOf(flags)}`,
      run('To set that on all members', 'set-options', { options: JSON.stringify(lacking) }),
    );
  }
}

/** Refuses nodes that already belong to another etcd cluster, because a node can be a member of only one. */
export function* needsFreeNodes(nodes: readonly string[], situation: StartingState): Refusals {
  const taken = nodes.filter(node => situation.site.taken_nodes.includes(node));
  if (taken.length > 0)
    yield refusal(
      `${listOf(taken)}: already in another etcd cluster. Nodes without etcd: ${listOf(spareNodes(situation))}`,
    );
}

export function* needsOddNumber(nodes: readonly string[]): Refusals {
  const twice = nodes.find((node, i) => nodes.indexOf(node) !== i);
  if (twice !== undefined) yield refusal(`${twice} is named twice; name an odd number of different nodes`);
  const { length } = nodes;
  if (length % 2 === 0)
    yield refusal(
      `${length} members tolerate no more failures than ${length - 1}; name an odd number of different nodes`,
    );
}

export function* needsAnotherVoter(leaving: PlacedMember | undefined, situation: StartingState): Refusals {
  if (!leaving || votersOf(situation.members).some(({ id }) => id !== leaving.id)) return;
  const from = labelOf(leaving, situation);
  const [to] = spareNodes(situation, [from]);
  yield to === undefined
    ? refusal(`${from} is the only voter. To move it, you first need another node that does not run etcd`)
    : refusal(`${from} is the only voter`, run('To move it to another node', 'migrate-member', { from, to }));
}

/**
 * Requires the node to be a member, unless an earlier run of the same command may have removed it. The refusal suggests
 * adding the node `instead`.
 */
export function* needsMember(node: string, situation: StartingState, instead = node): Refusals {
  if (memberOn(node, situation) || situation.isRepeated) return;
  const reason = `${node} is not a member; members are ${listOf(memberLabels(situation))}`;
  yield refusal(reason, memberOn(instead, situation) ? SEE_STATUS : suggestAddition(instead, situation));
}

/**
 * Suggests `add-member`, with `even` if the number of voters would become even. Otherwise that command would be refused
 * too.
 */
export function suggestAddition(node: string, { members }: StartingState): Choice {
  const even = votersOf(members).length % 2 === 1;
  return run(`To add ${node}`, 'add-member', { node, even });
}

/**
 * True if the voter on `node` has evidently been added in place of `leaving`. A stopped `leaving` proves nothing, and
 * neither does the number of voters alone, because the name of the node may be mistyped in either case.
 */
function isSuccessor(node: string, leaving: string, situation: StartingState): boolean {
  if (situation.isRepeated || memberOn(node, situation)?.name === '') return true;
  const isOdd = votersOf(situation.members).length % 2 === 1;
  if (!isVoter(leaving, situation)) return isOdd || !isFinishedVoter(node, situation);
  return !isOdd && situation.site.joining_nodes.join() === node;
}

/** Refuses a replacement node that is already a voter, because the cluster would lose `leaving` and gain nothing. */
export function* needsNewVoter(
  node: string,
  leaving: string,
  situation: StartingState,
  withNode: (spare: string) => Choice,
): Refusals {
  if (!isVoter(node, situation) || isSuccessor(node, leaving, situation)) return;
  const spares = spareNodes(situation, [leaving]);
  const [spare] = spares;
  yield refusal(
    `${node} is already a voter, so the cluster would lose ${leaving} without gaining a member. Nodes without etcd: ${listOf(spares)}`,
    spare === undefined ? undefined : withNode(spare),
    run(`If ${node} has already taken its place, or to shrink the cluster`, 'remove-member', { node: leaving }),
  );
}

/**
 * Checks for anything that blocks an addition: another learner, a member that never started, or a peer URL that differs
 * from the platform's.
 */
export function* needsRoomFor(joining: readonly string[], situation: StartingState, leaving = ''): Refusals {
  const { site } = situation;
  const needing = (step: NodeStep) => joining.filter(node => stateOf(node, situation).toVoter.includes(step));
  for (const node of needing('stop')) yield* needsRemovableRole(node, situation);
  if (needing('join').length > 0) yield* needsPeerAddress(situation);
  // The procedure replaces these entries.
  const unfit = joining.filter(node => readNode(node, situation).peerUrl !== 'fits');
  const members = situation.members.filter(member => !unfit.some(node => memberOn(node, situation) === member));
  for (const member of members.filter(one => one.role === 'learner' || !isStarted(one))) {
    if (joining.some(node => isJoiningOn(node, member, situation))) continue;
    const who = isStarted(member) ? member.name : 'a member that never started';
    const playbook = member.role === 'learner' ? 'cancel-add' : 'remove-member';
    const remedy = run('If nobody else is adding it now', playbook, { id: member.id });
    yield refusal(`${who} at ${member.peerUrls[0]} blocks the addition`, remedy);
  }
  if (joining.some(node => !isHealthyVoter(node, situation)))
    yield* needsRolesOfMembers([...joining, leaving], situation);
  // A copy of a member's machine still has the settings of that member.
  for (const node of joining.filter(one => !memberOn(one, situation))) {
    const url = site.peer_urls[node] ?? '';
    const owner = members.find(member => isStarted(member) && hasPeerUrl(member, url));
    const ownersNode = owner && nodeOfMember(owner, situation);
    if (ownersNode !== undefined && !joining.includes(ownersNode))
      yield refusal(
        `etcd on ${node} is set up with the peer URL ${url}, which belongs to the member on ${ownersNode}. If ${node} is a copy of that machine, remove the copied settings and data of etcd from it first`,
      );
  }
  // A new member is started with the platform's list of peer URLs, and etcd refuses a list that differs from its own.
  for (const member of members) {
    const node = nodeOfMember(member, situation) ?? '';
    const url = site.nodes.includes(node) ? site.peer_urls[node] : undefined;
    if (url === undefined || hasPeerUrl(member, url)) continue;
    const ifWrong =
      site.overlay && `. If the member does not listen there, correct advertisepeerurls of ${site.overlay} in cmsh`;
    yield refusal(
      `etcd lists ${displayName(member)} at ${member.peerUrls[0]}, but a new member would look for it at ${url}${ifWrong}`,
      run("To correct etcd's list", 'update-peer-url', { node }),
    );
  }
}

/** A member that was set up without peer URLs is registered on localhost, where no other host can reach it. */
function* needsPeerAddress(situation: StartingState): Refusals {
  for (const member of situation.members) {
    const node = labelOf(member, situation);
    const url = situation.site.peer_urls[node];
    if (!url || addressesIn([url, ...member.peerUrls]).length > 0) continue;
    yield refusal(
      `no new member could reach ${node}, because its peer URL is ${url}. Set --listen-peer-urls and --initial-advertise-peer-urls there to a URL with the node's own address, and restart etcd`,
      seeStatus('To see what to do after that'),
    );
  }
}

/**
 * BCM starts a new member with the list of all nodes that have the role, and etcd refuses a list that differs from its
 * own. A procedure puts only its own nodes in order.
 */
function* needsRolesOfMembers(procedureNodes: readonly string[], situation: StartingState): Refusals {
  const { site } = situation;
  if (site.overlay === '') return;
  const others = [...new Set([...site.nodes, ...voterLabels(situation)])].filter(
    node => !procedureNodes.includes(node),
  );
  for (const node of others.filter(one => Object.hasOwn(site.peer_urls, one))) {
    const state = stateOf(node, situation);
    const reason = `no new member could join, because ${describeNode(node, state, true)}`;
    if (state.toVoter.includes('add')) {
      yield* needsRemovableRole(node, situation);
      yield refusal(reason, run(`To take etcd off ${node}`, 'remove-member', { node }));
    }
    if (state.name !== 'voter without a role') continue;
    // BCM restarts the voters when the node gets its role, so that has to wait while one of them is down.
    const canRestart = voterLabels(situation).every(voter => isHealthyVoter(voter, situation));
    yield refusal(reason, canRestart ? run(`To give ${node} its role`, 'start-member', { node }) : SEE_STATUS);
  }
}

/**
 * True if this member is the one being added on the node. A member that has the node's URL but another node's name was
 * set up by somebody else.
 */
function isJoiningOn(node: string, member: PlacedMember, { site }: StartingState): boolean {
  const isNamedAfterAnother = member.name !== node && Object.hasOwn(site.peer_urls, member.name);
  return hasPeerUrl(member, site.peer_urls[node] ?? '') && !isNamedAfterAnother;
}
