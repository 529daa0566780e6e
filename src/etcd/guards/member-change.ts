import type { MembershipRisk, ServiceRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { isUnnamed, targetOf } from '../client/find-member.ts';
import { type Cluster, type ObservedMember, votersOf } from '../model/cluster.ts';
import type { MemberChange } from '../model/quorum-impact.ts';
import { membersOn } from './hosts.ts';

/** What a risk means for a cluster. */
interface Affected {
  /** Undefined if it touches no member. */
  readonly step: MemberChange | undefined;
  /** The hosts that it affects and that run no member of this cluster. */
  readonly otherHosts: readonly string[];
}

/** Throws as `membersOn` does. */
export async function memberChangeOf(
  risk: MembershipRisk | ServiceRisk,
  probe: Probe,
  cluster: Cluster,
): Promise<Affected> {
  if (risk.kind === 'membership') return { step: membershipChangeOf(risk, cluster), otherHosts: [] };
  const { effect: kind, hosts, together } = risk;
  const found = risk.anyHost
    ? [cluster.members]
    : await Promise.all(hosts.map(host => membersOn(probe, host, cluster, risk.access)));
  const ids = found.flat().map(({ id }) => id);
  const otherHosts = risk.anyHost ? [] : hosts.filter((_, i) => found[i]?.length === 0);
  return { step: ids.length === 0 ? undefined : { kind, ids, together }, otherHosts };
}

function membershipChangeOf(risk: MembershipRisk, cluster: Cluster): MemberChange | undefined {
  const { change } = risk;
  const target = isUnnamed(risk.member) ? worstOf(change, cluster) : targetOf(cluster.members, risk);
  switch (change) {
    case 'add-learner':
    case 'add-voter':
      return target ? undefined : { kind: change };
    case 'promote':
    case 'remove':
      return target && { kind: change, id: target.id };
    case 'update':
      return target && { kind: 'stop', ids: [target.id], together: false };
  }
}

/** Where a command does not say which member it changes, the one whose loss costs most. */
function worstOf(change: MembershipRisk['change'], { members }: Cluster): ObservedMember | undefined {
  if (change === 'promote') return members.find(m => m.role === 'learner');
  return votersOf(members).find(m => m.health === 'healthy') ?? members[0];
}
