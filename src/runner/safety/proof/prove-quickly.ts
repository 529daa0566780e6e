import type { ClusterHosts } from '../../../core/cluster.ts';
import type { MembershipView } from '../../../core/guard.ts';
import { madeDuring } from '../../../host/coming-restarts.ts';
import { touchedHosts } from '../life-cycle/cluster-record.ts';
import { hostForRun, memberOn } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';
import { findRegressions, recordExamination } from './examinations.ts';

/** On some sites the round can never succeed, as without curl. A run stops trying after this many failures in a row. */
const MAX_FAILED_ROUNDS = 3;

/**
 * Tries to prove the one member that commands have touched, before the member on `nextHost` is touched. Returns
 * the cluster's members if the quick round has done so. Otherwise the member still awaits its full proof.
 */
export async function proveQuickly(
  { access, hosts: [from] }: ClusterHosts,
  nextHost: string,
  safety: SafetyState,
): Promise<MembershipView | undefined> {
  const { examinations, history, deps } = safety;
  const record = history.at(access);
  const [host, ...others] = touchedHosts(record).keys();
  if (host === undefined || others.length > 0 || !examinations.touchedOnlyByCommands.has(host)) return undefined;
  const movesOn = nextHost !== host && record?.latest && memberOn(nextHost, record.latest, safety);
  if (!movesOn || examinations.failedRounds >= MAX_FAILED_ROUNDS) return undefined;

  const fileChecks = safety.writeWatch.isFinished(host) ? await safety.writeWatch.measureForProof(access, [host]) : [];
  if (findRegressions(fileChecks, access, safety).length > 0) return undefined;
  const round = await deps.guard.quickRound?.(hostForRun(from ?? host, safety), access, host);
  examinations.failedRounds = round ? 0 : examinations.failedRounds + 1;
  if (!round?.comingRestarts) return undefined;
  const { comingRestarts } = round;
  const questions = safety.awaited.until('no-restart').filter(effect => effect.host === host && !effect.isNamed);
  if (questions.some(({ first }) => madeDuring(comingRestarts, first, deps.clock.now()).length > 0)) return undefined;
  safety.awaited.drop(questions);
  recordExamination(access, { checks: round.checks, proven: [host] }, safety);
  return round.view;
}
