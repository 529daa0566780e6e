import { Failure } from '../../core/failure.ts';
import { probeOfHead } from './membership.ts';
import type { SafetyState } from './safety-state.ts';

/**
 * Records for the report what the platform has done to its services, if the run has committed a change of members to it.
 * A log that cannot be read does not fail the run.
 */
export async function recordServiceLog(safety: SafetyState): Promise<void> {
  const { deps, history, connections } = safety;
  const log = connections.platform.provisioner?.serviceLog;
  const hasCommitted = history.changes.some(({ module, isCommit }) => isCommit || log?.modules.includes(module));
  if (!log || !hasCommitted || deps.abort.aborted) return;
  const event = { type: 'service-log', of: log.owner, modules: log.modules } as const;
  try {
    const probe = probeOfHead(safety);
    const entries = await log.read(probe, safety.begunAtMs);
    safety.emit({ ...event, entries, reactionMs: await log.readReactionMs(probe) });
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    safety.emit({ ...event, entries: [], whyUnread: error.message });
  }
}
