// Sums up what a run stops and restarts, because the name of a step need not say so, and API servers have no step.
import type { PlannedChange } from '../../core/guard.ts';
import type { Interruption } from '../../core/modules/abilities.ts';

/** Returns a sentence such as "The run stops etcd on node003; it restarts the API server on node001, node002." */
export function describeInterruptions(
  changes: readonly PlannedChange[],
  others: readonly Interruption[],
): string | undefined {
  // A learner that the run itself adds serves nobody yet, so its restart interrupts nothing.
  const addsLearner = changes.some(
    ({ verdict: { risk } }) => risk.kind === 'membership' && risk.change === 'add-learner',
  );
  const disruptive = addsLearner ? changes.filter(change => !restartsOnlyLearner(change)) : changes;
  const all = [...disruptive.flatMap(interruptionsOfEtcd), ...others];
  const clauses = [...Map.groupBy(all, ({ effect, of }) => `${effect}s ${of}`)].map(
    ([action, group]) => `${action} on ${[...new Set(group.map(({ host }) => host))].toSorted().join(', ')}`,
  );
  return clauses.length === 0 ? undefined : `The run ${clauses.join('; it ')}.`;
}

function restartsOnlyLearner({ verdict: { risk, before, after } }: PlannedChange): boolean {
  if (risk.kind !== 'service' || risk.effect !== 'restart' || !before) return false;
  return before.learners > 0 && before.healthy === after?.healthy;
}

function interruptionsOfEtcd({ verdict: { kind, risk } }: PlannedChange): readonly Interruption[] {
  // The reason of the verdict `interrupts` names the members that restart.
  if (kind === 'interrupts' || risk.kind !== 'service' || risk.keepsProcess || risk.ifRunning) return [];
  const { effect, hosts, reboots } = risk;
  if (effect !== 'stop' && effect !== 'restart') return [];
  return hosts.map(host => ({ of: reboots ? 'everything' : 'etcd', effect, host }));
}
