import { itemsOf, type Where } from '../../core/event.ts';
import type { Risk } from '../../core/events/risks.ts';
import {
  isAllowed,
  type MembershipRisk,
  type PlannedChange,
  type ServiceRisk,
  type Verdict,
} from '../../core/guard.ts';

/** Combines a verdict with the execution it belongs to. */
export function plannedChange(where: Where, verdict: Verdict): PlannedChange {
  return { task: where.task, name: where.name, within: itemsOf(where), host: where.host, verdict };
}

/** Formats a planned change for events, for example as "Promote node002 (fragile)". */
export function describeChange(step: PlannedChange): string {
  return step.unjudged ? step.name : `${step.name} (${step.verdict.kind})`;
}

/** The refused changes that `--allow` does not accept. */
export function refusedChanges(
  changes: readonly PlannedChange[],
  allow: readonly string[] = [],
): readonly PlannedChange[] {
  return changes.filter(({ verdict }) => verdict.kind === 'refused' && !isAllowed(verdict, allow));
}

/** True if a guard must check the change: such changes are made one at a time. */
export function needsGuard(risks: readonly Risk[]): boolean {
  return risks.some(affectsCluster);
}

export function affectsCluster(risk: Risk): risk is MembershipRisk | ServiceRisk {
  return risk.kind === 'membership' || risk.kind === 'service';
}
