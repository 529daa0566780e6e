import type { Where } from '../../core/event.ts';
import type { Risk } from '../../core/events/risks.ts';
import {
  isAllowed,
  type MembershipRisk,
  type PlannedChange,
  type ServiceRisk,
  type Verdict,
} from '../../core/guard.ts';
import { lossOf } from './consent.ts';

/** Combines a verdict with the execution it belongs to. */
export function plannedChange(where: Where, verdict: Verdict): PlannedChange {
  return {
    task: where.task,
    name: where.name,
    within: where.item === undefined ? where.within : [...where.within, where.item],
    host: where.host,
    verdict,
  };
}

/** Formats a planned change for events, for example as "Promote node002 (fragile)". */
export function describeChange(step: PlannedChange): string {
  return `${step.name} (${step.verdict.kind})`;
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

/**
 * Describes what the changes remove or destroy, as in "remove node003 and wipe its disks". Empty if nothing is lost.
 */
export function describeLosses(changes: readonly PlannedChange[]): string {
  const clauses = [...Map.groupBy(changes, ({ onlyIf }) => onlyIf)].flatMap(([onlyIf, group]) => {
    const losses = listLosses(group);
    if (losses === '') return [];
    return onlyIf === undefined ? losses : `${losses} only if ${onlyIf}`;
  });
  return clauses.join(', and to ');
}

function listLosses(changes: readonly PlannedChange[]): string {
  const risks = changes.map(({ verdict }) => verdict.risk).filter(risk => lossOf(risk) !== undefined);
  const wipedHosts = risks.flatMap(risk => (risk.kind === 'service' && risk.wipesDisks ? risk.hosts : []));
  // A copy that is put back on wiped disks destroys nothing more.
  const isRefill = (risk: Risk): boolean =>
    risk.kind === 'service' && risk.replaced === true && risk.hosts.every(host => wipedHosts.includes(host));
  const losses = risks.filter(affectsCluster).filter(risk => !isRefill(risk));
  const nodes = new Set(losses.flatMap(risk => (risk.kind === 'membership' ? [risk.member.name ?? ''] : risk.hosts)));
  const [first] = losses;
  const subject = first?.kind === 'membership' && nodes.size === 1 ? first.member.name : undefined;
  return [...new Set(losses.map(risk => describeLoss(risk, subject)))].join(' and ');
}

/** `subject` is a node that the sentence has named already. */
function describeLoss(risk: MembershipRisk | ServiceRisk, subject: string | undefined): string {
  if (risk.kind === 'membership')
    return `remove ${risk.member.name ?? risk.member.peerUrl ?? risk.member.id ?? 'a member'}`;
  if (risk.effect === 'restore') return 'replace the data by a snapshot';
  if (risk.hosts.join() === subject) return `wipe its ${risk.wipesDisks ? 'disks' : 'etcd data'}`;
  return `wipe ${risk.wipesDisks ? 'the disks of' : "etcd's data on"} ${risk.hosts.join(', ') || 'the members'}`;
}
