// Determines the remaining work of a procedure whose preconditions hold. An earlier run, or a person, may have done some
// or all of it.
import { votersOf } from '../cluster.ts';
import type { NodeStep } from '../node-table.ts';
import { isStoppedVoter, nodeMeant } from './membership.ts';
import { isFinishedVoter, stateOf } from './node-states.ts';
import type { Procedure } from './procedures.ts';
import { hasQuorum, type Inputs, isHealthyVoter, isVoter, memberOn, type StartingState } from './situation.ts';

export interface Work {
  /** The nodes on which a wrong or half-done attempt must be cleaned up first. */
  readonly toClean: readonly string[];
  /** The voters that must leave the learners' overlay before it is used, apart from those in `toAdd`. */
  readonly toSettle: readonly string[];
  /** The nodes that are not yet finished voters, in order. */
  readonly toAdd: readonly string[];
  /** The nodes that will get a new copy of the database. */
  readonly toFill: readonly string[];
  /** The nodes in `toFill` that are free, so that etcd must not be running there. */
  readonly unlisted: readonly string[];
  readonly toRemove: readonly string[];
  /** The voter that must join empty, if there is no quorum without it. */
  readonly toJoin: readonly string[];
  /** True if an earlier run has stopped a voter on purpose, so that not all voters can be healthy. */
  readonly hasStoppedVoter: boolean;
}

const NO_WORK: Work = {
  toClean: [],
  toSettle: [],
  toAdd: [],
  toFill: [],
  unlisted: [],
  toRemove: [],
  toJoin: [],
  hasStoppedVoter: false,
};

function adding(nodes: readonly string[], situation: StartingState): Work {
  const needing = (step: NodeStep) => nodes.filter(node => stateOf(node, situation).toVoter.includes(step));
  const toClean = needing('stop');
  // Voters leave the learners' overlay before others enter it. etcd allows only one learner at a time, so the present
  // learner comes next.
  const stepsLeft = (node: string): number => stateOf(node, situation).toVoter.length;
  const toAdd = needing('give-role').toSorted((a, b) => stepsLeft(a) - stepsLeft(b));
  const others = situation.site.joining_nodes.filter(node => !nodes.includes(node) && isHealthyVoter(node, situation));
  const toFill = needing('promote');
  return {
    ...NO_WORK,
    toClean,
    toSettle: toFill.length > 0 ? others : [],
    toAdd,
    toFill,
    unlisted: needing('add').filter(node => !toClean.includes(node)),
  };
}

/** Plans an addition together with a removal. What is left of a member that is gone already is cleaned up first. */
function exchanging(leaving: string, joining: string, situation: StartingState): Work {
  const work = adding([joining], situation);
  const isLeftOver = !memberOn(leaving, situation) && stateOf(leaving, situation).toFree.includes('stop');
  return { ...work, toClean: isLeftOver ? [leaving, ...work.toClean] : work.toClean, toRemove: [leaving] };
}

export function workOf(procedure: Procedure, inputs: Inputs, situation: StartingState): Work {
  const { node, nodes, from, to } = inputs;
  switch (procedure) {
    case 'add-member':
      return adding([node], situation);
    case 'extend-to-three':
      return adding(nodes, situation);
    case 'remove-member':
    case 'cancel-add':
      return { ...NO_WORK, toRemove: [nodeMeant(inputs, situation) ?? []].flat() };
    case 'replace-failed-member':
      return replacing(node, inputs.replacement || node, situation);
    case 'migrate-member': {
      const hasStoppedVoter = isFinishedVoter(to, situation) && !situation.site.configured_nodes.includes(from);
      return { ...exchanging(from, to, situation), hasStoppedVoter };
    }
    case 'replace-online-member': {
      const toFill = situation.bootIds?.[node] === inputs.boot ? [node] : [];
      const { toSettle } = adding([node], { ...situation, members: othersThan(node, situation) });
      return { ...NO_WORK, toFill, toSettle, hasStoppedVoter: isStoppedVoter(node, situation) };
    }
    case 'start-member':
      return { ...NO_WORK, toJoin: nodes.length === 1 ? nodes.filter(one => isAwaitedVoter(one, situation)) : [] };
    default:
      return NO_WORK;
  }
}

const othersThan = (node: string, situation: StartingState) =>
  situation.members.filter(member => member !== memberOn(node, situation));

/**
 * Plans the replacement of a failed member. If the same node is reused, an unresponsive voter there is the failed
 * member, and a learner or healthy voter is already its replacement.
 */
function replacing(failed: string, replacement: string, situation: StartingState): Work {
  if (failed !== replacement) {
    const work = exchanging(failed, replacement, situation);
    return { ...work, toSettle: work.toSettle.filter(node => node !== failed) };
  }
  if (!isVoter(failed, situation) || isHealthyVoter(failed, situation)) return adding([failed], situation);
  const { toSettle } = adding([failed], { ...situation, members: othersThan(failed, situation) });
  return { ...NO_WORK, toSettle, toRemove: [failed], toAdd: [failed], toFill: [failed] };
}

/**
 * True for the second of two voters, if it has no data of its own. The first one has every write, so the second
 * can join without data. Among more voters, an empty one could elect a leader that lacks writes.
 */
function isAwaitedVoter(node: string, situation: StartingState): boolean {
  const isSecond = votersOf(situation.members).length === 2 && isVoter(node, situation);
  return isSecond && !hasQuorum(situation) && stateOf(node, situation).withoutQuorum !== undefined;
}
