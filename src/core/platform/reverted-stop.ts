import { isShippedStep, type Where } from '../event.ts';
import type { Verdict } from '../guard.ts';
import type { MemberPlatform } from '../host.ts';

type Platform = Pick<MemberPlatform, 'revertsStops'>;

/** Returns the hosts on which a change stops a healthy voter that the platform will start again. */
export function hostsOfRevertedStop(
  { revertsStops }: Platform,
  where: Where,
  { risk, before, after }: Verdict,
): readonly string[] {
  if (!revertsStops || isShippedStep(where) || where.module === revertsStops.exceptBy) return [];
  if (risk.kind !== 'service' || risk.effect !== 'stop' || risk.disconnects) return [];
  // A member that the platform has stopped counts as down already.
  const stopsVoter = before !== undefined && after !== undefined && after.healthy < before.healthy;
  return stopsVoter ? risk.hosts : [];
}

/** Explains that the platform will start the member that this task stops on its own host. */
export function describeRevertedStop(platform: Platform, where: Where, verdict: Verdict): string | undefined {
  const { revertsStops } = platform;
  if (!revertsStops || !hostsOfRevertedStop(platform, where, verdict).includes(where.on)) return undefined;
  return `“${where.name}” stops etcd on ${where.on}, but ${revertsStops.effect}; ${revertsStops.advice}`;
}
