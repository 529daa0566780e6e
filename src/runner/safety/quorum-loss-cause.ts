import type { MembershipView } from '../../core/guard.ts';
import type { RunSummary } from '../interpreter/summarize-result.ts';

/**
 * If the quorum was lost at the last read, adds the unhealthy voters to the error, because tasks that wait for a quorum
 * do not name them. The error is unchanged if it already mentions one.
 */
export function withQuorumLossCause(summary: RunSummary, view: MembershipView | undefined): RunSummary {
  const { error } = summary;
  if (!error || !view || view.quorumStatus.spareVoters >= 0) return summary;
  const voters = view.members.filter(({ role, health }) => role === 'voter' && health !== 'healthy');
  const down = voters.map(({ name, id }) => name || id);
  if (down.length === 0 || down.some(name => error.message.includes(name))) return summary;
  return {
    ...summary,
    error: {
      ...error,
      message: `${error.message}; there is no quorum, which may be the cause: ${down.join(', ')} ${down.length === 1 ? 'does' : 'do'} not answer`,
    },
  };
}
