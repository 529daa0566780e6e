// Checks the commands that a refusal suggests, so that none of them is refused in its turn.
import { assessChange } from '../quorum-impact.ts';
import { targetMembers } from './membership.ts';
import { isProcedure, type Procedure, refusalOf } from './procedures.ts';
import { needsHealthyVoters } from './rules.ts';
import {
  type Inputs,
  isSilent,
  listOf,
  memberOn,
  NO_INPUTS,
  type Refusals,
  type Run,
  refusal,
  SEE_STATUS,
  type StartingState,
  type SuggestedAction,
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
  const resolve = (remedy: SuggestedAction, depth: number): readonly SuggestedAction[] => {
    const { command } = remedy;
    if (command === 'status' || !isProcedure(command.playbook)) return [remedy];
    if (!isSupported(command.playbook)) return [];
    const [obstacle] = obstaclesTo(
      command.playbook,
      { ...NO_INPUTS, ...command.inputs },
      { ...situation, isRepeated: false },
    );
    if (!obstacle) return [remedy];
    const deeper = depth < MAX_OBSTACLES ? obstacle.remedies.flatMap(next => resolve(next, depth + 1)) : [];
    const [first = SEE_STATUS, ...others] = deeper;
    return [
      {
        ...first,
        purpose: `The playbook ${command.playbook} would be refused too: ${obstacle.reason}. ${first.purpose}`,
      },
      ...others,
    ];
  };
  const byCommand = Map.groupBy(
    unmet.remedies.flatMap(remedy => resolve(remedy, 1)),
    ({ command }) => JSON.stringify(command),
  );
  return { ...unmet, remedies: [...byCommand.values()].flatMap(equal => equal.slice(0, 1)) };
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
export function newNodesIn({ remedies }: UnmetPrecondition, situation: StartingState): readonly string[] {
  const nodesOf = ({ inputs: { node, nodes = [], to, replacement } }: Run) => [node, ...nodes, to, replacement];
  const named = remedies.flatMap(({ command }) => (command === 'status' ? [] : nodesOf(command)));
  return [...new Set(named)].flatMap(node => (node && !memberOn(node, situation) ? [node] : []));
}
