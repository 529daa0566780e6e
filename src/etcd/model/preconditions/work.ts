// Determines the remaining work of a procedure whose preconditions hold. An earlier run, or a person, may have done some
// or all of it.
import { votersOf } from '../cluster.ts';
import { ENTER, LEAVE, LEAVE_WITH_OLD_DATA, type NodeStep } from '../node-table.ts';
import { isStoppedVoter, targetNode } from './membership.ts';
import { isFinishedVoter, stateOf } from './node-states.ts';
import { hasQuorum, type Inputs, isHealthyVoter, isVoter, type StartingState } from './situation.ts';

/** The steps of the table that each node still needs, with the nodes in the order in which they are taken. */
export type Work = ReadonlyMap<string, readonly NodeStep[]>;

export const nodesNeeding = (work: Work, step: NodeStep): string[] =>
  [...work].flatMap(([node, steps]) => (steps.includes(step) ? [node] : []));

/**
 * A node that leaves gets all steps, whatever its state: each is harmless if it is done, and the node may not answer. Only the
 * search for data that the cluster lacks is left out where there can be none.
 */
function stepsToLeave(node: string, situation: StartingState): readonly NodeStep[] {
  const hasData = situation.hosts?.get(node)?.owner !== undefined;
  return hasData ? LEAVE_WITH_OLD_DATA : LEAVE;
}

export function workOf(procedure: string, inputs: Inputs, situation: StartingState): Work {
  const { node, nodes, from, to } = inputs;
  const toVoters = (...joining: readonly string[]): Work =>
    new Map(joining.map(one => [one, stateOf(one, situation).toVoter]));
  const exchange = (leaving: string, joining: string): Work =>
    new Map([...toVoters(joining), [leaving, stepsToLeave(leaving, situation)]]);
  const renewal: Work = new Map([[node, [...stepsToLeave(node, situation), ...ENTER]]]);
  switch (procedure) {
    case 'add-member':
      return inOrder(toVoters(node), situation);
    case 'extend-to-three':
      return inOrder(toVoters(...nodes), situation);
    case 'remove-member':
    case 'cancel-add': {
      const leaving = targetNode(inputs, situation);
      return new Map(leaving === undefined ? [] : [[leaving, stepsToLeave(leaving, situation)]]);
    }
    case 'replace-failed-member': {
      const replacement = inputs.replacement || node;
      if (replacement !== node) return inOrder(exchange(node, replacement), situation);
      // A learner or a healthy voter on the same node is already the replacement.
      const hasFailed = isVoter(node, situation) && !isHealthyVoter(node, situation);
      return inOrder(hasFailed ? renewal : toVoters(node), situation);
    }
    case 'migrate-member':
      return inOrder(exchange(from, to), situation);
    case 'replace-online-member': {
      const isReinstalled = ![inputs.boot, ''].includes(situation.bootIds?.[node] ?? '');
      return inOrder(isReinstalled && !isStoppedVoter(node, situation) ? toVoters(node) : renewal, situation);
    }
    case 'start-member': {
      const awaited = nodes.length === 1 ? nodes.filter(one => isAwaitedVoter(one, situation)) : [];
      return new Map(awaited.map(one => [one, stateOf(one, situation).withoutQuorum ?? []]));
    }
    default:
      return new Map();
  }
}

/**
 * Voters must leave the learners' overlay before other nodes enter it, so they come first, even if the procedure does
 * not name them. etcd allows only one learner at a time, so the present learner comes next.
 */
function inOrder(work: Work, situation: StartingState): Work {
  const usesOverlay = nodesNeeding(work, 'promote').length > 0;
  const settling = situation.site.joining_nodes
    .filter(node => usesOverlay && !work.has(node) && isHealthyVoter(node, situation))
    .map((node): [string, readonly NodeStep[]] => [node, ['give-role']]);
  return new Map([...settling, ...work].toSorted(([, a], [, b]) => a.length - b.length));
}

/** True if an earlier run has stopped a voter on purpose, so that not all voters can be healthy. */
export function hasStoppedVoter(procedure: string, { node, from, to }: Inputs, situation: StartingState): boolean {
  if (procedure === 'replace-online-member') return isStoppedVoter(node, situation);
  return (
    procedure === 'migrate-member' && isFinishedVoter(to, situation) && !situation.site.configured_nodes.includes(from)
  );
}

/**
 * True for the second of two voters, if it has no data of its own. The first one has every write, so the second
 * can join without data. Among more voters, an empty one could elect a leader that lacks writes.
 */
function isAwaitedVoter(node: string, situation: StartingState): boolean {
  const isSecond = votersOf(situation.members).length === 2 && isVoter(node, situation);
  return isSecond && !hasQuorum(situation) && stateOf(node, situation).withoutQuorum !== undefined;
}
