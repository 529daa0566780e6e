import type { Where } from '../../../core/event.ts';
import type { Risk, ServiceRisk } from '../../../core/guard.ts';
import { type Plan, tasksOfPlan } from '../../../core/plan.ts';
import { isMap, type Value } from '../../../core/value.ts';
import type { DryRunState } from '../../dry-run/dry-run-state.ts';
import type { ClusterContext } from '../../safety/cluster-context.ts';

interface Result {
  readonly where: Where;
  readonly result: Value;
}

/**
 * True if the run restores a snapshot, or makes the data checks that precede a restore, and has not started the new
 * cluster yet.
 */
export function isRestorePending(
  plan: Plan,
  remaining: DryRunState,
  { history: { changes } }: ClusterContext,
): boolean {
  if (remaining.assumed.some(isRestore)) return true;
  const last = changes.findLastIndex(({ risks }) => risks.some(isRestore));
  if (last < 0) return dataReaders(plan).length > 0;
  // The journal is written ahead of each change, so the run may have been killed before a recorded start took place.
  const starts = changes.slice(last).filter(change => change.starts.length > 0);
  return starts.every(({ module, on }) => remaining.assumedAt.some(next => next.module === module && next.on === on));
}

const isRestore = (risk: Risk): risk is ServiceRisk => risk.kind === 'service' && risk.effect === 'restore';

/**
 * Checks for new writes before a restore is resumed. `results` are fresh task results from the hosts. Returns the
 * highest revision, and a clause for each sign of writes unknown to the run.
 */
export function compareData(
  plan: Plan,
  results: readonly Result[],
  liveRevision: number,
  { deps, history }: ClusterContext,
): { readonly revision: number; readonly differences: readonly string[] } {
  const restored = history.changes.flatMap(({ risks }) => risks.filter(isRestore)).flatMap(({ hosts }) => hosts);
  const found = [...revisionsByHost(plan, results)].filter(([host]) => !restored.includes(host));
  const recorded = revisionsByHost(plan, deps.recordedRun?.ended ?? []);
  const revision = Math.max(liveRevision, ...found.map(([, hostRevision]) => hostRevision));
  const expected = history.expectedRevision(Math.max(0, ...recorded.values()));
  if (expected !== undefined && revision > expected)
    return { revision, differences: [`there are newer data (revision ${revision} instead of ${expected})`] };
  // Hosts that were cut off may have returned, and their data may be of unknown age.
  const unread = found.filter(
    ([host, hostRevision]) => hostRevision < 0 && !recorded.has(host) && history.changes.length > 0,
  );
  return { revision, differences: unread.map(([host]) => `${host} has data that the run has not checked`) };
}

/** Returns the data revision found on each host. A negative value means unknown. */
function revisionsByHost(plan: Plan, results: readonly Result[]): ReadonlyMap<string, number> {
  const readers = dataReaders(plan);
  const revisions = new Map<string, number>();
  for (const { where, result } of results) {
    const revision = readers.includes(where.module) && isMap(result) ? result.revision : undefined;
    if (typeof revision === 'number') revisions.set(where.on, revision);
  }
  return revisions;
}

function dataReaders(plan: Plan): readonly string[] {
  const modules = tasksOfPlan(plan).map(({ module }) => module);
  return modules.filter(module => module.kind === 'observe' && module.readsData).map(({ name }) => name);
}
