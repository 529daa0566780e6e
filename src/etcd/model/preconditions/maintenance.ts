// The preconditions of the procedures that keep the members as they are, or replace the whole cluster.
import { hasPeerUrl, learnersOf } from '../cluster.ts';
import { needsNamedNode } from './roles.ts';
import {
  needsFreeNodes,
  needsHealthyVoters,
  needsMember,
  needsOddNumber,
  needsQuorum,
  needsRoomFor,
  suggestAddition,
} from './rules.ts';
import {
  hasQuorum,
  type Inputs,
  isSilent,
  isVoter,
  listOf,
  memberLabels,
  memberOn,
  nodeOfMember,
  type Refusals,
  refusal,
  run,
  SEE_STATUS,
  type StartingState,
  voterLabels,
} from './situation.ts';

export function* backupMember({ node }: Pick<Inputs, 'node'>, situation: StartingState): Refusals {
  yield* needsNamedNode(node, situation);
  if (!isVoter(node, situation))
    yield refusal(
      `${node} is not a voter, so there is nothing to back up; voters are ${listOf(voterLabels(situation))}`,
    );
  if (voterLabels(situation).length === 1 && situation.site.configured_nodes.includes(node))
    yield refusal(
      `${node} is the only voter, so stopping it would stop the cluster`,
      run('To back it up while it runs', 'snapshot', {}),
    );
}

export function* shutDownMember({ node }: Pick<Inputs, 'node'>, situation: StartingState): Refusals {
  yield* needsQuorum(situation);
  yield* needsMember(node, { ...situation, isRepeated: false });
  yield* needsHealthyVoters(situation, [node]);
  const voters = voterLabels(situation);
  if (isVoter(node, situation) && voters.length < 3)
    yield refusal(`the cluster cannot spare ${node}: that takes three voters, and it has ${voters.length}`, SEE_STATUS);
}

export function* restoreMember({ node }: Pick<Inputs, 'node'>, situation: StartingState): Refusals {
  if (!isVoter(node, situation)) yield refusal(`${node} is no longer a voter`, suggestAddition(node, situation));
}

/**
 * Requires each node to be a member. The check is skipped without a quorum, because the member list may then be
 * unavailable.
 */
export function* startMember({ nodes }: Pick<Inputs, 'nodes'>, situation: StartingState): Refusals {
  if (!hasQuorum(situation)) return;
  for (const node of nodes) yield* needsMember(node, { ...situation, isRepeated: false });
}

export function* updatePeerUrl({ node }: Pick<Inputs, 'node'>, situation: StartingState): Refusals {
  yield* needsQuorum(situation);
  yield* needsMember(node, { ...situation, isRepeated: false });
}

export function* moveLeader({ to, away_from }: Pick<Inputs, 'to' | 'away_from'>, situation: StartingState): Refusals {
  if (to === '' && away_from === '')
    yield refusal('name the new leader with -e to=NODE, or the node that must not lead with -e away_from=NODE');
  yield* needsQuorum(situation);
  const isKnown = situation.members.some(member => member.name === away_from || hasPeerUrl(member, away_from));
  if (away_from !== '' && !isKnown && !memberOn(away_from, situation))
    yield refusal(
      `${away_from} is not a member, so leadership was not moved; members are ${listOf(memberLabels(situation))}`,
    );
}

export function* renewCertificate({ nodes }: Pick<Inputs, 'nodes'>, situation: StartingState): Refusals {
  const running = situation.site.nodes;
  if (nodes.length + running.length === 0)
    yield refusal('no node runs a member of this etcd cluster, so no certificate was checked', SEE_STATUS);
  const other = nodes.find(node => !running.includes(node));
  if (other !== undefined)
    yield refusal(`${other} is not set up to run etcd, so it gets no certificate`, suggestAddition(other, situation));
}

/** The preconditions of the procedures that restart the members on `nodes`, or all members if `nodes` is empty. */
export function* restartMembers({ nodes }: Pick<Inputs, 'nodes'>, situation: StartingState): Refusals {
  yield* needsQuorum(situation);
  const other = nodes.find(node => !memberOn(node, situation));
  if (other !== undefined) yield refusal(`${other} is not a member; members are ${listOf(memberLabels(situation))}`);
  if (nodes.length > 0) return;
  const unplaced = situation.members.find(member => nodeOfMember(member, situation) === undefined);
  if (unplaced) yield refusal(`the host of the member at ${unplaced.peerUrls[0]} is not in the inventory`, SEE_STATUS);
}

export function* preflight(_inputs: object, situation: StartingState): Refusals {
  for (const learner of learnersOf(situation.members)) {
    const node = nodeOfMember(learner, situation);
    yield refusal(
      `the cluster has a learner at ${learner.peerUrls[0]}`,
      node === undefined ? undefined : { ...suggestAddition(node, situation), purpose: 'To complete its addition' },
      run('To cancel it', 'cancel-add', { id: learner.id }),
    );
  }
  yield* needsRoomFor([], situation);
}

export function* restoreCluster({ nodes }: Pick<Inputs, 'nodes'>, situation: StartingState): Refusals {
  yield* needsOddNumber(nodes);
  yield* needsFreeNodes(nodes, situation);
  const silent = nodes.filter(node => isSilent(node, situation));
  if (silent.length > 0)
    yield refusal(
      `${listOf(silent)} must answer before the cluster can be restored on them; switch them on, or name other nodes`,
    );
}

export function* startCluster({ nodes }: Pick<Inputs, 'nodes'>, situation: StartingState): Refusals {
  yield* needsFreeNodes(nodes, situation);
  const { dataClusterIds = {}, unfinishedRestore: restore } = situation;
  const ids = new Set(Object.values(dataClusterIds));
  if (ids.size <= 1 && !ids.has('') && !(restore && ids.has(restore.clusterId))) return;
  const held = Object.entries(dataClusterIds).map(
    ([node, id]) => `${node} holds ${id === '' ? 'no data' : `data of the cluster ${id}`}`,
  );
  // Suggest finishing the restore only if there is no quorum, because a restore refuses to replace an old cluster that
  // has regained it.
  const finish = !hasQuorum(situation) && restore && { nodes: restore.nodes, snapshot: restore.snapshot };
  yield refusal(
    `${held.join('; ')}; nothing was started`,
    finish ? run('The restore has already replaced data. To finish it', 'restore-cluster', finish) : SEE_STATUS,
  );
}
