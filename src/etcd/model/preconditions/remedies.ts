// Checks the commands that a refusal suggests, so that none of them is refused in its turn.

import { type Choice, runIn } from '../../../core/commands/choice.ts';
import { assessChange } from '../quorum-impact.ts';
import { targetMembers } from './membership.ts';
import { isProcedure, type Procedure, refusalOf } from './procedures.ts';
import { needsHealthyVoters } from './rules.ts';
import {
  type Inputs,
  inputsOf,
  isSilent,
  listOf,
  memberOn,
  type Refusals,
  refusal,
  SEE_STATUS,
  type StartingState,
  type UnmetPrecondition,
} from './situation.ts';
import { hasStoppedVoter, nodesNeeding, workOf } from './work.ts';

/** The number of obstacles in a row that a hint explains. */
const MAX_OBSTACLES = 3;

/** Replaces each remedy that would be refused by the remedies for that refusal, and drops those that the platform lacks. */
export function withWorkingRemedies(
  unmet: UnmetPrecondition,
  situation: StartingState,
  isSupported: (playbook: Procedure) => boolean,
): UnmetPrecondition {
  const resolve = (remedy: Choice, depth: number): readonly Choice[] => {
    const run = runIn(remedy.command);
    if (!run || !isProcedure(run.playbook)) return [remedy];
    if (!isSupported(run.playbook)) return [];
    const [obstacle] = obstaclesTo(run.playbook, inputsOf(run), { ...situation, isRepeated: false });
    if (!obstacle) return [remedy];
    const deeper = depth < MAX_OBSTACLES ? obstacle.choices.flatMap(next => resolve(next, depth + 1)) : [];
    const [first = SEE_STATUS, ...others] = deeper;
    const purpose = `The playbook ${run.playbook} would be refused too: ${obstacle.reason}. ${first.purpose}`;
    return [{ ...first, purpose }, ...others];
  };
  return { ...unmet, choices: unmet.choices.flatMap(remedy => resolve(remedy, 1)) };
}

/** Yields the unmet preconditions, and then the reasons for which the playbook's later checks or the guard would refuse. */
function* obstaclesTo(procedure: Procedure, inputs: Inputs, situation: StartingState): Refusals {
  const unmet = refusalOf(procedure, inputs, situation);
  if (unmet) yield unmet;
  const joining = nodesNeeding(workOf(procedure, inputs, situation), 'promote');
  const silent = joining.filter(node => isSilent(node, situation));
  // A reinstallation needs no answer from its node.
  if (silent.length > 0 && procedure !== 'replace-online-member')
    yield refusal(`there is no answer from ${listOf(silent)}`);
  if (joining.length > 0 && !hasStoppedVoter(procedure, inputs, situation)) {
    const neverStarted = joining.filter(node => memberOn(node, situation)?.name === '');
    yield* needsHealthyVoters(
      situation,
      procedure === 'replace-failed-member' ? [inputs.node, ...neverStarted] : neverStarted,
    );
  }
  const [leaving] = procedure === 'remove-member' ? targetMembers(inputs, situation) : [];
  const removal =
    leaving && assessChange(situation.members, { kind: 'remove', id: leaving.id }, { snapshotFresh: true });
  if (removal?.kind === 'refused') yield* needsHealthyVoters(situation, []);
}

/** Returns the nodes without a member that the remedies name. They are of use only if they answer. */
export function newNodesIn({ choices }: UnmetPrecondition, situation: StartingState): readonly string[] {
  const inputs = choices.flatMap(({ command }) => runIn(command) ?? []).map(inputsOf);
  const named = inputs.flatMap(({ nodes, to, replacement }) => [...nodes, to, replacement]);
  return [...new Set(named)].flatMap(node => (node && !memberOn(node, situation) ? [node] : []));
}
