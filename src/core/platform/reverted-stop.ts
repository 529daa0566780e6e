import { isShippedStep, type Where } from '../event.ts';
import type { Risk, Verdict } from '../guard.ts';
import type { MemberPlatform } from '../host.ts';

type Platform = Pick<MemberPlatform, 'revertsStops'>;

/** True for a stop of which the platform knows nothing, so that it starts etcd again. */
export function isRevertedStop({ revertsStops }: Platform, where: Where, risk: Risk): boolean {
  if (!revertsStops || isShippedStep(where) || where.module === revertsStops.exceptBy) return false;
  return risk.kind === 'service' && risk.effect === 'stop' && !risk.disconnects;
}

/** Returns the hosts on which a change stops a healthy voter that the platform will start again. */
export function hostsOfRevertedStop(platform: Platform, where: Where, verdict: Verdict): readonly string[] {
  const { risk, before, after } = verdict;
  // A member that the platform has stopped counts as down already.
  const stopsVoter = before !== undefined && after !== undefined && after.healthy < before.healthy;
  return stopsVoter && risk.kind === 'service' && isRevertedStop(platform, where, risk) ? risk.hosts : [];
}

/** Explains that the platform will start the member that this task stops on its own host. */
export function describeRevertedStop(platform: Platform, where: Where, verdict: Verdict): string | undefined {
  const { revertsStops } = platform;
  if (!revertsStops || !hostsOfRevertedStop(platform, where, verdict).includes(where.on)) return undefined;
  return `“${where.name}” stops etcd on ${where.on}, but ${revertsStops.effect}; ${revertsStops.advice}`;
}
