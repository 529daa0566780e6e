import { isSameRoute } from '../../core/cluster.ts';
import { IDENTITY_ANNOUNCEMENT } from '../../core/event.ts';
import type { PlannedChange } from '../../core/guard.ts';
import { refusedChanges } from '../dry-run/planned-changes.ts';
import { probeForRun, targetCluster } from './membership.ts';
import type { SafetyState } from './safety-state.ts';

/**
 * Warns and returns true if the run will write the cluster's identity key. Only runs that lock the cluster do, except
 * restores, which replace the data.
 */
export async function announceIdentity(changes: readonly PlannedChange[], safety: SafetyState): Promise<boolean> {
  const { access, hosts } = targetCluster(safety);
  const risks = changes.map(({ verdict }) => verdict.risk);
  const locksCluster = risks.some(risk => 'access' in risk && isSameRoute(risk.access, access));
  const restores = risks.some(risk => risk.kind === 'service' && risk.effect === 'restore');
  const isRefused = refusedChanges(changes, safety.consent.allowed).length > 0;
  const [host] = hosts;
  if (host === undefined || !locksCluster || restores || isRefused) return false;
  const probe = probeForRun(host, safety, safety.kind.predicts ? [] : undefined);
  if (!(await safety.deps.identity?.isMissing(probe, access))) return false;
  safety.emit({ type: 'warning', message: IDENTITY_ANNOUNCEMENT });
  return true;
}
