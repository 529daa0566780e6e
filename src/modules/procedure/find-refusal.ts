import type { Probe } from '../../core/host.ts';
import { type Procedure, refusalOf } from '../../etcd/model/preconditions/procedures.ts';
import { newNodesIn, withWorkingRemedies } from '../../etcd/model/preconditions/remedies.ts';
import type { Inputs, StartingState, UnmetPrecondition } from '../../etcd/model/preconditions/situation.ts';
import { whyUnsupported } from '../../platforms/registry.ts';
import { readBootIds } from './hosts-to-read.ts';
import type { SiteParameter } from './situation.ts';

/** Each node that is off costs a timeout, so the search for a spare one that answers is limited. */
const MAX_ROUNDS = 3;

/** Returns the first unmet precondition, with remedies that can begin on the cluster as it is. */
export async function findRefusal(
  probe: Probe,
  given: Partial<Inputs> & { readonly of: Procedure },
  first: StartingState,
  { platform }: SiteParameter,
): Promise<UnmetPrecondition | undefined> {
  const isSupported = (playbook: Procedure): boolean => whyUnsupported(playbook, platform) === undefined;
  const unmet = refusalOf(given.of, given, first);
  if (!unmet) return undefined;
  let situation = first;
  for (let round = 0; ; round += 1) {
    const { bootIds = {} } = situation;
    const refusal = withWorkingRemedies(refusalOf(given.of, given, situation) ?? unmet, situation, isSupported);
    const unasked = newNodesIn(refusal, situation).filter(
      node => probe.hostAt(node) === node && bootIds[node] === undefined,
    );
    if (unasked.length === 0 || round === MAX_ROUNDS) return refusal;
    situation = { ...situation, bootIds: { ...bootIds, ...(await readBootIds(probe, unasked)) } };
  }
}
