import type { Json } from '../../../core/value.ts';
import type { Execution } from './execution.ts';

/** True if a blind pass must treat the task's result as unknown, because the real run may get another one. */
export function isOutOfSight({ task: { module }, pass }: Execution, params: Readonly<Record<string, Json>>): boolean {
  const { isBlind, hasSkippedChanges } = pass.dryRun;
  if (!isBlind) return false;
  if (module.kind === 'control') return module.control(params).some(({ kind }) => kind === 'ask' || kind === 'job');
  // A skipped snapshot is no change of the cluster, but its file is missing.
  const missesSnapshot = pass.evidence.length > 0 && module.kind === 'observe' && !module.foresees;
  return hasSkippedChanges || missesSnapshot;
}
