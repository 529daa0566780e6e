// Finds out, before a resume changes anything, whether a lookup gives a remaining task another value than it gave to a
// completed one. A task that this blind pass cannot foresee makes the same comparison when the run comes to it.

import { hostsOf, type Plan } from '../../../core/plan.ts';
import { faultOf } from '../../interpreter/fault.ts';
import type { ChangedLookup } from '../../interpreter/run-context.ts';
import { runPlays } from '../../interpreter/steps/run-plays.ts';
import type { Assemble, PassParts } from '../pass-parts.ts';

/** Throws Failure `outcome-unknown` if the user must say which value is right. */
export async function refuseChangedLookups(plan: Plan, parts: PassParts, assemble: Assemble): Promise<void> {
  const { deps, connections } = parts.pass;
  if (parts.resumption.recordedLookups.isEmpty) return;
  const emit = (): void => {};
  const changedLookups: ChangedLookup[] = [];
  const kind = { name: 'lost-values', predicts: true, changedLookups } as const;
  const { pass } = assemble({ ...deps, emit }, { kind, hosts: hostsOf(plan), connections, emit });
  // The resume itself reports whatever stops this pass.
  await runPlays(plan, pass).catch(faultOf);
  if (changedLookups.length > 0) throw parts.resumption.questionOnLookups(changedLookups);
}
