import type { KnownCluster, Shutdown } from '../../core/survey/cluster-memory.ts';
import type { LocatedCluster } from './histories/unsaved.ts';

/** A shutdown is recorded before it begins, and the member may serve for this much longer. */
const GOING_DOWN_MS = 120_000;

/** Returns the recorded shutdowns whose members have neither come back nor been removed. */
export function lastingShutdowns({ shutdowns = [] }: KnownCluster, { members }: LocatedCluster, nowMs: number) {
  const lasts = ({ node, atMs }: Shutdown): boolean =>
    members.some(member => member.node === node && (member.health !== 'healthy' || nowMs - atMs < GOING_DOWN_MS));
  const lasting = shutdowns.filter(lasts);
  return lasting.length > 0 ? lasting : undefined;
}
