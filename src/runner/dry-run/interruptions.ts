// Sums up what a run stops and restarts, unless the name of a step says so.
import type { PlannedChange } from '../../core/guard.ts';
import type { Interruption } from '../../core/modules/abilities.ts';

/** Returns a sentence such as "The run would stop etcd on node003, and restart the API server on node001, node002." */
export function describeInterruptions(
  changes: readonly PlannedChange[],
  others: readonly Interruption[],
): string | undefined {
  // A learner that the run itself adds serves nobody yet, so its restart interrupts nothing.
  const addsLearner = changes.some(
    ({ verdict: { risk } }) => risk.kind === 'membership' && risk.change === 'add-learner',
  );
  const disruptive = addsLearner ? changes.filter(change => !restartsOnlyLearner(change)) : changes;
  const all = [...disruptive.flatMap(interruptionsOfEtcd), ...others].filter(
    interruption => !changes.some(({ name }) => isInTitle(interruption, name)),
  );
  const clauses = [...Map.groupBy(all, ({ effect, of }) => `${effect} ${of}`)].map(
    ([action, group]) => `${action} on ${[...new Set(group.map(({ host }) => host))].toSorted().join(', ')}`,
  );
  return clauses.length === 0 ? undefined : `The run would ${clauses.join(', and ')}.`;
}

/** Returns the number of the last planned step that stops etcd on a host. */
export function stepThatStops(host: string, changes: readonly PlannedChange[]): number | undefined {
  const index = changes.findLastIndex(
    ({ verdict: { risk } }) => risk.kind === 'service' && risk.effect === 'stop' && risk.hosts.includes(host),
  );
  return index < 0 ? undefined : index + 1;
}

/** True for a title such as "Stop and disable etcd on node003", which needs no repetition. */
function isInTitle({ of, effect, host }: Interruption, title: string): boolean {
  const action =
    of === 'everything' ? 'reboot' : `${effect === 'restart' && of !== 'etcd' ? '(re)?start' : effect}\\b.* ${of}`;
  return new RegExp(`^${action} `, 'i').test(title) && title.split(/,? /).includes(host);
}

function restartsOnlyLearner({ verdict: { risk, before, after } }: PlannedChange): boolean {
  if (risk.kind !== 'service' || risk.effect !== 'restart' || !before) return false;
  return before.learners > 0 && before.healthy === after?.healthy;
}

function interruptionsOfEtcd({ verdict: { kind, risk, before, after } }: PlannedChange): readonly Interruption[] {
  // The reason of the verdict `interrupts` names the members that restart.
  if (kind === 'interrupts' || risk.kind !== 'service' || risk.keepsProcess) return [];
  const { effect, hosts, reboots } = risk;
  if (effect !== 'stop' && effect !== 'restart') return [];
  const isDownAlready =
    effect === 'stop' && before?.learners === 0 && before.healthy < before.voters && before.healthy === after?.healthy;
  return isDownAlready ? [] : hosts.map(host => ({ of: reboots ? 'everything' : 'etcd', effect, host }));
}
