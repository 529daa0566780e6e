// A script or a task with an unknown condition may start a stopped member. If the plan depends on that, the dry
// run assumes it, says so, and leaves the decision to the guard of the real run.
import { type Risk, refusalsOf } from '../../../core/guard.ts';
import { affectsCluster } from '../../dry-run/planned-changes.ts';
import { possibleStarts } from '../../dry-run/stopped-hosts.ts';
import { probeOf, withoutTaskOptions } from '../../interpreter/hosts/host.ts';
import { VOTER_DOWN_RISKS } from '../proof/prove-members.ts';
import type { GuardedAttempt } from '../safety-state.ts';

/** If the change would be refused because members are down, assumes that any that a task may have started are back. */
export async function assumeReturnsFor(risks: readonly Risk[], attempt: GuardedAttempt): Promise<void> {
  const { safety, where, connectionOptions } = attempt;
  const risk = risks.find(affectsCluster);
  if (!risk) return;
  const isAffected = (host: string): boolean => risk.kind === 'service' && risk.hosts.includes(host);
  const starts = possibleStarts(safety.dryRun.effects).filter(({ host }) => !isAffected(host));
  if (starts.length === 0) return;
  const probe = probeOf(where.on, withoutTaskOptions(connectionOptions));
  const { verdict } = await safety.deps.guard.judge(risk, { probe, evidence: [], nowMs: safety.deps.clock.now() });
  // A playbook that is allowed to keep members down may rely on their being down.
  const refusals = refusalsOf(verdict).filter(({ name }) => !safety.consent.allows(name));
  if (refusals.some(({ name }) => VOTER_DOWN_RISKS.includes(name))) safety.dryRun.assumeReturns(starts);
}
