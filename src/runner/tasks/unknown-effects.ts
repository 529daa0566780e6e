import { Cancelled, Refused } from '../../core/failure.ts';
import type { MembershipView, Risk, ServiceRisk } from '../../core/guard.ts';
import { saysNoChange } from '../../core/plan.ts';
import { healthyVoters } from '../command-watch.ts';
import { isAllowed } from '../dry-run/planned-changes.ts';
import { faultOf } from '../fault.ts';
import { probeOf, withoutTaskOptions } from '../host.ts';
import { ETCD_GROUP, readMembership } from '../membership.ts';
import type { Turn } from '../parallel.ts';
import { waitForMembers } from '../steps/rolling-restart.ts';
import type { AttemptContext } from './attempt-context.ts';
import { needsGuard } from './check-guards.ts';
import { refusalFailure } from './refusal.ts';

/**
 * Changes on several hosts are made in parallel, but one after the other if they could harm a cluster: then this waits
 * for a turn. Throws `Cancelled` if the run was halted in the meantime.
 */
export async function turnIfRisky(risks: readonly Risk[], attempt: AttemptContext): Promise<Turn | undefined> {
  const { runState, cleaning, where } = attempt;
  if (!isRisky(risks, attempt)) return undefined;
  const turn = await runState.changeTurns.acquire();
  try {
    await runState.commandWatch.compare(needsGuard(risks) ? undefined : where.on);
    const halted = runState.halted(cleaning);
    if (halted) throw new Cancelled(`not started, because the run is being stopped: ${halted.failure.message}`);
    if (mayStopMember(risks, attempt)) await waitForStopped(attempt);
    return turn;
  } catch (error) {
    runState.halt(faultOf(error));
    turn.release();
    throw error;
  }
}

/** True if the change could harm a cluster. */
export function isRisky(risks: readonly Risk[], attempt: AttemptContext): boolean {
  return needsGuard(risks) || mayStopMember(risks, attempt);
}

/**
 * True for a command of unknown effect on an etcd host: it may stop the member there, and on several hosts all members.
 */
function mayStopMember(risks: readonly Risk[], { runState, task, where }: AttemptContext): boolean {
  const hosts = runState.inventory.groups.get(ETCD_GROUP) ?? [];
  return risks.some(({ kind }) => kind === 'opaque') && !saysNoChange(task) && hosts.includes(where.on);
}

/**
 * Waits for voters that such a command has stopped on other hosts. If they stay down and the cluster could not lose
 * this host's member too, throws Failure `guard-refused`.
 */
async function waitForStopped(attempt: AttemptContext): Promise<void> {
  const { runState, task, where, connectionOptions } = attempt;
  const { access, guard, clock, options } = runState.deps;
  const { commandWatch } = runState;
  // On the same host, this command may be the one that starts the member again.
  const elsewhere = () => [...commandWatch.stoppedVoters.values()].filter(({ on }) => on !== where.on);
  if (elsewhere().length === 0) return;
  const isBack = (now: MembershipView) => elsewhere().every(({ id }) => healthyVoters(now).has(id));
  const view = await waitForMembers(isBack, () => readMembership(runState), connectionOptions);
  if (view) commandWatch.release(view);
  const [stopped] = elsewhere();
  if (!stopped) return;
  const risk: ServiceRisk = { kind: 'service', effect: 'stop', hosts: [where.on], together: false, access };
  const { verdict } = await guard.judge(risk, {
    probe: probeOf(where.on, withoutTaskOptions(connectionOptions)),
    evidence: runState.evidence,
    nowMs: clock.now(),
  });
  if (verdict.kind !== 'refused' || isAllowed(verdict, options.allow)) return;
  const { message, hint, acceptedBy } = refusalFailure(verdict, task.allow, options.allow);
  throw new Refused(`${stopped.cause}, and may do the same here: ${message}`, hint, acceptedBy);
}

/** Call before a change. For a command of unknown effect, returns the function to call after it. */
export async function watchCommand(
  risks: readonly Risk[],
  { runState: { commandWatch }, where }: AttemptContext,
): Promise<(() => Promise<void>) | undefined> {
  if (!risks.some(({ kind }) => kind === 'opaque')) return undefined;
  const end = await commandWatch.begin(where);
  return async () => {
    await end();
    // Otherwise the read after a guarded change would attribute the command's effects to another user.
    if (needsGuard(risks)) await commandWatch.compare();
  };
}
