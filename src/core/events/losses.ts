// The members and the data that changes remove or destroy.
import type { MembershipRisk, PlannedChange, Risk, ServiceRisk } from '../guard.ts';

/** Identifies the member that a change removes, or the data that it destroys. Data that are moved aside are not lost. */
export function lossOf(risk: Risk): string | undefined {
  if (risk.kind === 'membership' && risk.change === 'remove')
    return `member ${risk.member.peerUrl ?? risk.member.name ?? risk.member.id}`;
  if (risk.kind !== 'service' || risk.effect === 'stop' || risk.effect === 'restart' || risk.movesAside)
    return undefined;
  return `${risk.wipesDisks ? 'disks' : 'data'} of ${risk.hosts.toSorted()}`;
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

const isLoss = (risk: Risk): risk is MembershipRisk | ServiceRisk => lossOf(risk) !== undefined;

function listLosses(changes: readonly PlannedChange[]): string {
  const risks = changes.map(({ verdict }) => verdict.risk).filter(isLoss);
  const wipedHosts = risks.flatMap(risk => (risk.kind === 'service' && risk.wipesDisks ? risk.hosts : []));
  // A copy that is put back on wiped disks destroys nothing more.
  const isRefill = (risk: Risk): boolean =>
    risk.kind === 'service' && risk.replaced === true && risk.hosts.every(host => wipedHosts.includes(host));
  const losses = risks.filter(risk => !isRefill(risk));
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
