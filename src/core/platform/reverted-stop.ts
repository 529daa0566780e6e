import { isShippedStep, type Where } from '../event.ts';
import type { Verdict } from '../guard.ts';
import type { MemberPlatform } from '../host.ts';

/** Explains that the platform will start the member that this task stops. Returns undefined for any other change. */
export function describeRevertedStop(
  { revertsStops }: Pick<MemberPlatform, 'revertsStops'>,
  where: Where,
  { risk, before, after }: Verdict,
): string | undefined {
  if (!revertsStops || isShippedStep(where) || where.module === revertsStops.exceptBy) return undefined;
  if (risk.kind !== 'service' || risk.effect !== 'stop' || risk.disconnects) return undefined;
  // A member that the platform has stopped counts as down already.
  const stopsVoter = before !== undefined && after !== undefined && after.healthy < before.healthy;
  if (!stopsVoter || !risk.hosts.includes(where.on)) return undefined;
  return `“${where.name}” stops etcd on ${where.on}, but ${revertsStops.warning}`;
}
