// The part of the result of `etcd_preconditions` that says what is left to do. All of it follows from the nodes' steps.
import type { Probe } from '../../core/host.ts';
import { type Static, Type } from '../../core/schema.ts';
import { describeNode, type NodeStep } from '../../etcd/model/node-table.ts';
import { targetMembers } from '../../etcd/model/preconditions/membership.ts';
import { readNode, stateOf } from '../../etcd/model/preconditions/node-states.ts';
import type { Procedure } from '../../etcd/model/preconditions/procedures.ts';
import {
  differingVoters,
  type Inputs,
  labelOf,
  memberOn,
  type StartingState,
} from '../../etcd/model/preconditions/situation.ts';
import { hasStoppedVoter, nodesNeeding, type Work, workOf } from '../../etcd/model/preconditions/work.ts';
import { platformOf } from '../../platforms/registry.ts';
import { stringList } from '../common/common-params.ts';
import { namedNodes, nodesWithOtherKeys } from './read-nodes.ts';

/** As an enum, so that lint finds a misspelt step in a condition. The compiler asks for each `NodeStep`. */
const step = Type.Enum([
  'hand-over',
  'stop',
  'remove-entry',
  'save-data',
  'set-data-aside',
  'add',
  'join',
  'start',
  'give-role',
  'set-options',
  'promote',
]);

const cleanUp = Type.Object({
  node: Type.String(),
  state: Type.String({ description: 'The name of its state.' }),
  text: Type.String({ description: 'Its state, in a sentence.' }),
  steps: Type.Array(step, {
    description: 'The steps that make it a voter, such as `stop` and `remove-entry`.',
  }),
});

export const workSchema = Type.Object({
  node_steps: Type.Record(Type.String(), Type.Array(step), {
    description:
      'By node: the steps that it still needs, out of `hand-over`, `stop`, `remove-entry`, `save-data`, `set-data-aside`, `add`, `join`, `give-role` and `promote`.',
  }),
  node_states: Type.Record(Type.String(), Type.String(), {
    description: 'For the same nodes: their state, in a sentence.',
  }),
  to_free: stringList('The nodes on which etcd must be stopped before a member is added, in order.'),
  to_finish: stringList('The nodes that need any of the steps from `add` on, in order.'),
  to_clean: Type.Array(cleanUp, {
    description: 'The nodes on which a wrong or half-done attempt is cleaned up first.',
  }),
  to_settle: stringList("The other voters that must leave the learners' overlay first."),
  to_join: Type.Array(cleanUp, {
    description: 'For `start-member`: the voter that must join empty, if there is no quorum without it.',
  }),
  with_other_keys: stringList('The nodes to be stopped on which etcd runs as another cluster that may have keys.'),
  member_urls: Type.Record(Type.String(), Type.String(), { description: 'By node: the peer URL of its member.' }),
  initial_cluster: stringList('For `to_join`: the members as `NAME=PEER_URL`.'),
  running_nodes: stringList('The named nodes on which etcd runs.'),
  to_add: stringList('The nodes whose addition is still to be made, or to be completed.'),
  to_fill: stringList('The nodes that will get a new copy of the database.'),
  unlisted: stringList('Those of `to_fill` that have no member yet.'),
  to_remove: stringList('The nodes to take etcd off.'),
  unplaced_url: Type.String({
    description: 'The peer URL of the member to remove, if the inventory does not have its host.',
  }),
  gone: stringList('The nodes and member IDs that must be gone at the end.'),
  has_stopped_voter: Type.Boolean({ description: 'True if an earlier run has stopped a voter on purpose.' }),
  data_differ: Type.Boolean({
    description: 'For `remove-member` and `cancel-add`: true if the voters that stay already hold different data.',
  }),
});

type WorkResult = Static<typeof workSchema>;

export async function workResult(
  probe: Probe,
  of: Procedure,
  inputs: Inputs,
  situation: StartingState,
): Promise<WorkResult> {
  const work = workOf(of, inputs, situation);
  const named = namedNodes(inputs, situation);
  const { clean, join, ...lists } = listsOf(work, of, inputs, situation);
  const textOf = (node: string): string =>
    describeNode(node, stateOf(node, situation), platformOf(probe.cluster).traits.has_head_node);
  const described = (node: string, steps: 'toVoter' | 'withoutQuorum') => {
    const state = stateOf(node, situation);
    return { node, state: state.name, text: textOf(node), steps: [...(state[steps] ?? [])] };
  };
  const leaving = of === 'remove-member' || of === 'cancel-add' ? targetMembers(inputs, situation) : [];
  const unplaced = work.size === 0 ? leaving[0] : undefined;
  // A migration removes its source last, unless only the remains of that member are left.
  const staysForNow = (node: string): boolean =>
    of === 'migrate-member' && node === inputs.from && !clean.includes(node);
  return {
    ...lists,
    node_steps: Object.fromEntries([...work].map(([node, steps]) => [node, [...steps]])),
    node_states: Object.fromEntries([...work.keys()].map(node => [node, textOf(node)])),
    to_free: [...new Set([...clean, ...nodesNeeding(work, 'stop')])].filter(node => !staysForNow(node)),
    to_finish: nodesNeeding(work, 'give-role'),
    to_clean: clean.map(node => described(node, 'toVoter')),
    to_join: join.map(node => described(node, 'withoutQuorum')),
    with_other_keys: await nodesWithOtherKeys(probe, nodesNeeding(work, 'stop'), situation),
    member_urls: Object.fromEntries(
      situation.members.map(member => [labelOf(member, situation), member.peerUrls[0] ?? '']),
    ),
    initial_cluster: join.length > 0 ? initialClusterOf(situation) : [],
    running_nodes: named.filter(node => readNode(node, situation).process === 'runs'),
    unplaced_url: unplaced?.peerUrls[0] ?? '',
    gone: [...lists.to_remove.filter(node => !lists.to_add.includes(node)), ...leaving.map(({ id }) => id)],
    has_stopped_voter: hasStoppedVoter(of, inputs, situation),
    data_differ: differingVoters(situation, leaving[0]).length > 0,
  };
}

type Lists = Record<'clean' | 'join' | 'to_settle' | 'to_add' | 'to_fill' | 'unlisted' | 'to_remove', string[]>;

/** Groups the nodes by their steps. */
function listsOf(work: Work, of: Procedure, inputs: Inputs, situation: StartingState): Lists {
  const needing = (step: NodeStep, except: readonly string[] = []): string[] =>
    nodesNeeding(work, step).filter(node => !except.includes(node));
  const to_settle = needing('give-role', namedNodes(inputs, situation));
  const none = { clean: [], join: [], to_settle, to_add: [], to_fill: [], unlisted: [], to_remove: [] };
  if (of === 'start-member') return { ...none, join: needing('join') };
  if (of === 'replace-online-member')
    return { ...none, to_fill: situation.bootIds?.[inputs.node] === inputs.boot ? [inputs.node] : [] };
  const to_remove = needing('hand-over');
  const isLeftOver = (node: string): boolean =>
    work.size > 1 && !memberOn(node, situation) && stateOf(node, situation).toFree.includes('stop');
  return {
    ...none,
    clean: [...to_remove.filter(isLeftOver), ...needing('stop', to_remove)],
    to_add: needing('give-role', to_settle),
    to_fill: needing('promote'),
    unlisted: needing('add', needing('stop')),
    to_remove,
  };
}

/** etcd checks only the joining member's own name, so the names that the platform knows are enough. */
function initialClusterOf(situation: StartingState): string[] {
  return situation.members.flatMap(member => {
    const node = labelOf(member, situation);
    return member.peerUrls.map(url => `${situation.site.member_names?.[node] ?? node}=${url}`);
  });
}
