import type { Code } from '../../core/codes.ts';
import type { MembershipView } from '../../core/guard.ts';
import type { RunSummary } from '../interpreter/summarize-result.ts';

/** The checks and the guard name the voters that are down themselves. */
const NAMING_VOTERS: readonly Code[] = ['no-quorum', 'condition-not-met', 'guard-refused'];

/** If the quorum was lost at the last read, adds the unhealthy voters to the error, because a wait does not name them. */
export function withQuorumLossCause(summary: RunSummary, view: MembershipView | undefined): RunSummary {
  const { error } = summary;
  if (!error || NAMING_VOTERS.includes(error.code) || !view || view.quorumStatus.spareVoters >= 0) return summary;
  const voters = view.members.filter(({ role, health }) => role === 'voter' && health !== 'healthy');
  const down = voters.map(({ name, id }) => name || id);
  if (down.length === 0) return summary;
  return {
    ...summary,
    error: {
      ...error,
      message: `${error.message}; there is no quorum, which may be the cause: ${down.join(', ')} ${down.length === 1 ? 'does' : 'do'} not answer`,
    },
  };
}
