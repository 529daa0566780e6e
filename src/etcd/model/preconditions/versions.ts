// The preconditions on the version of etcd.

import { type Choice, seeStatus } from '../../../core/commands/choice.ts';
import { votersOf } from '../cluster.ts';
import { OLDEST_FOR_ADDITIONS, OLDEST_SUPPORTED, versionBelow } from '../version.ts';
import { type Refusals, refusal, run, type StartingState } from './situation.ts';

export function* needsSupportedVersion(situation: StartingState): Refusals {
  const old = versionBelow(OLDEST_SUPPORTED, runningVersions(situation));
  if (old !== undefined)
    yield refusal(`etcd ${old} is running, and this playbook needs ${OLDEST_SUPPORTED}`, suggestUpdate(situation));
}

export function* needsVersionForAdditions(situation: StartingState): Refusals {
  const old = versionBelow(OLDEST_FOR_ADDITIONS, runningVersions(situation));
  if (old !== undefined)
    yield refusal(
      `etcd ${old} is running, and before ${OLDEST_FOR_ADDITIONS} the addition of a member can cost the quorum`,
      suggestUpdate(situation),
    );
}

const runningVersions = ({ members }: StartingState): readonly string[] =>
  members.flatMap(({ status, version }) => (status?.version ?? version) || []);

/** An update needs healthy voters, and only a diagnosis shows whether one that is down can be started or has to go. */
function suggestUpdate({ members }: StartingState): Choice {
  const canUpdate = votersOf(members).every(({ health }) => health === 'healthy');
  if (canUpdate) return run('Install a newer etcd on the nodes. To restart the members with it', 'update-etcd');
  return seeStatus('The update of etcd needs healthy voters. To see the steps that lead there');
}
