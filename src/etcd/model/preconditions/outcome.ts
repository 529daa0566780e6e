import { isFinishedVoter, stateOf } from './node-states.ts';
import { needsQuorum } from './rules.ts';
import { listOf, memberLabels, refusal, SEE_STATUS, type StartingState, type UnmetPrecondition } from './situation.ts';

/** The state in which a procedure is meant to leave the cluster. */
export interface IntendedState {
  /** The nodes that must have a fully added voter. */
  readonly voters: readonly string[];
  /** The nodes and member IDs that must be gone from the cluster. Such a node must not run etcd either. */
  readonly gone: readonly string[];
  /** True if the platform must run etcd on exactly the members' nodes, with none of them still joining. */
  readonly settled: boolean;
}

/** Describes how the cluster's state differs from the intended outcome. Returns undefined if the outcome is reached. */
export function shortfallOf(outcome: IntendedState, situation: StartingState): UnmetPrecondition | undefined {
  const [withoutQuorum] = needsQuorum(situation);
  const [difference] = differences(outcome, situation);
  if (withoutQuorum || difference === undefined) return withoutQuorum;
  const { configured_nodes, joining_nodes } = situation.site;
  const setUp = `etcd is set up on ${listOf(configured_nodes.toSorted())}; still joining: ${listOf(joining_nodes)}`;
  return refusal(`${difference}: members are ${listOf(memberLabels(situation))}; ${setUp}`, SEE_STATUS);
}

function* differences({ voters, gone, settled }: IntendedState, situation: StartingState): Iterable<string> {
  const { members, site } = situation;
  for (const node of voters) if (!isFinishedVoter(node, situation)) yield `${node} has not been fully added as a voter`;
  for (const name of gone) {
    if (members.some(({ id }) => id === name) || stateOf(name, situation).toFree.includes('stop'))
      yield `${name} is still a member, or still set up for etcd`;
  }
  if (!settled) return;
  if (site.joining_nodes.length > 0) yield 'a member is still being added';
  // If a cluster is known only by its endpoints, no host reports how it is set up.
  if (site.traits?.starts_members === false && site.configured_nodes.length === 0) return;
  if (site.configured_nodes.toSorted().join() !== memberLabels(situation).join())
    yield 'the nodes that are set up for etcd do not match the members';
}
