import { Failure } from '../../core/failure.ts';
import type { ClusterContext } from './cluster-context.ts';
import { probeForRun } from './membership.ts';

/**
 * Records for the report what the platform has done to its services, if the run has committed a change of members to it.
 * A log that cannot be read does not fail the run.
 */
export async function recordServiceLog(safety: ClusterContext, startMs: number): Promise<void> {
  const { deps, history, connections } = safety;
  const log = connections.platform.provisioner?.serviceLog;
  const commit = history.changes.findLast(({ module }) => log?.modules.includes(module));
  if (!log || !commit || deps.abort.aborted) return;
  const event = { type: 'service-log', of: log.owner, modules: log.modules } as const;
  // After a failover, the head node that took the commit may be gone.
  const [head = commit.on] = connections.platform.controlHosts(probeForRun(commit.on, safety));
  try {
    const entries = await log.read(probeForRun(head, safety), deps.recordedRun?.begunAtMs ?? startMs);
    safety.emit({ ...event, entries });
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    safety.emit({ ...event, entries: [], whyUnread: error.message });
  }
}
