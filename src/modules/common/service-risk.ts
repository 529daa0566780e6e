import type { ClusterAccess, ServiceRisk } from '../../core/guard.ts';

/** The risk of an effect on the members of these hosts. It hits all of them at the same time. */
export function serviceRisk(
  effect: ServiceRisk['effect'],
  hosts: readonly string[],
  access: ClusterAccess = {},
): ServiceRisk {
  return { kind: 'service', effect, hosts, together: hosts.length > 1, access };
}
