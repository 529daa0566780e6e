// Decides which changes need a person's consent even if they are safe for the quorum.

import { lossOf } from '../../../core/events/losses.ts';
import type { PlannedChange } from '../../../core/guard.ts';
import type { MemberRow } from '../life-cycle/member.ts';
import type { SafetyState } from '../safety-state.ts';

/** True if a change removes a healthy voter or destroys data, and neither `--yes` nor an answer covers that. */
export function isUnconfirmedLoss(change: PlannedChange, { deps, consent, history }: SafetyState): boolean {
  const { risk, before } = change.verdict;
  if (lossOf(risk) === undefined || deps.options.yes || consent.confirmedVerdicts(change).length > 0) return false;
  if (risk.kind !== 'membership' || !before) return true;
  const member = history.lastView(risk.access)?.members.find(({ id }) => id === risk.member.id);
  // A command may not say which member it means.
  if (!member) return true;
  const row = history.at(risk.access)?.members.find(({ id }) => id === member.id);
  return member.role === 'voter' && (member.health !== 'unhealthy' || (row !== undefined && wasStoppedByRun(row)));
}

const wasStoppedByRun = ({ state, wasServing, mustServe, mayStop }: MemberRow): boolean =>
  wasServing === true || state === 'harmed' || (mustServe && mayStop);
