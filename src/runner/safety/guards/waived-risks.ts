import { refusalsOf, type Verdict } from '../../../core/guard.ts';
import type { SafetyState } from '../safety-state.ts';

/** The refusals that a harmed member causes by itself. Those that protect data or other members are never waived. */
const CAUSED_BY_HARM = ['unseen', 'no-quorum', 'no-leader', 'leader', 'no-snapshot', 'alarm'];

/** True if a change of an undo restarts only unproven members, and is refused only for the harm that it repairs. */
export function isPermittedUndo(verdict: Verdict, { history, consent }: SafetyState): boolean {
  const { risk } = verdict;
  if (risk.kind !== 'service' || risk.effect !== 'restart' || risk.anyHost) return false;
  const isWaived = (name: string): boolean => CAUSED_BY_HARM.includes(name) || consent.allows(name);
  return risk.hosts.every(host => history.isTouched(host)) && refusalsOf(verdict).every(({ name }) => isWaived(name));
}
