import type { MembershipView } from '../../core/guard.ts';
import { type Plan, tasksOfPlan } from '../../core/plan.ts';
import { needsConfirmation } from '../dry-run/guarded-tasks.ts';
import { readAndRecordMembership, targetCluster } from './membership.ts';
import type { SafetyState } from './safety-state.ts';

/** Reads the members and emits them, unless the plan can't affect them. Returns undefined if no host can read them. */
export async function showMembership(
  plan: Plan,
  safety: SafetyState,
  moment: 'before' | 'after',
): Promise<MembershipView | undefined> {
  const cluster = targetCluster(safety);
  if (!needsConfirmation(plan)) {
    // Record the members without showing them, because a resume needs the state that the checks were based on.
    if (moment === 'before' && !safety.kind.predicts && checksAndChanges(plan))
      await readAndRecordMembership(safety, cluster);
    return undefined;
  }
  const view = await readAndRecordMembership(safety, cluster);
  if (view) safety.emit({ type: 'membership', moment, view });
  return view;
}

/** A refusal that follows a change, such as a harmful commit, says nothing of how the members are now. */
export async function showMembersAfterRefusal(safety: SafetyState): Promise<void> {
  if (safety.kind.predicts || (safety.history.examined.length === 0 && !safety.configuration.baseline)) return;
  const view = await readAndRecordMembership(safety, targetCluster(safety));
  if (view) safety.emit({ type: 'membership', moment: 'after', view });
}

/** True if the plan both checks the members and makes changes, which may depend on that check. */
function checksAndChanges(plan: Plan): boolean {
  const modules = tasksOfPlan(plan).map(({ module }) => module);
  const checks = modules.some(module => module.kind === 'observe' && module.members !== undefined);
  return checks && modules.some(({ kind }) => kind === 'act' || kind === 'converge');
}
