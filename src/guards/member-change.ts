import type { MembershipRisk, ServiceRisk } from '../core/guard.ts';
import type { Probe } from '../core/host.ts';
import { type Cluster, type ObservedMember, votersOf } from '../etcd/cluster.ts';
import type { MemberChange } from '../etcd/quorum-impact.ts';
import { isUnnamed, targetOf } from '../etcd-client/find-member.ts';
import { membersOn } from './hosts.ts';

/** What a risk means for the members of a cluster. Undefined if it touches none. Throws as `membersOn` does. */
export async function memberChangeOf(
  risk: MembershipRisk | ServiceRisk,
  probe: Probe,
  cluster: Cluster,
): Promise<MemberChange | undefined> {
  if (risk.kind === 'membership') return membershipChangeOf(risk, cluster);
  const members = risk.anyHost ? cluster.members : await membersOn(probe, risk.hosts, cluster);
  if (members.length === 0) return undefined;
  return { kind: risk.effect, ids: members.map(m => m.id), together: risk.together };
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
