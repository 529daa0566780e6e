// The common steps of the two kinds of modules that make changes.

import { isShippedStep } from '../../../../core/event.ts';
import type { Risk } from '../../../../core/guard.ts';
import { withoutUndefined } from '../../../../core/without-undefined.ts';
import { type ConnectionOptions, withoutGateways } from '../../hosts/host.ts';
import type { GuardedChange } from '../../parts.ts';
import { touchedBy } from '../../state/touched.ts';
import { commandAsWritten, withoutValues } from '../as-written.ts';
import type { AttemptContext } from '../attempt-context.ts';
import { onlyReads } from '../mode.ts';

/** Hands a change to `Safety`, whose checks and waits do not count towards the task's time limit. */
export async function guardChange(risks: readonly Risk[], attempt: AttemptContext): Promise<GuardedChange> {
  const { pass, timeout } = attempt;
  const untimed = async <T>(work: () => Promise<T>): Promise<T> => {
    const release = timeout?.hold();
    try {
      return await work();
    } finally {
      release?.();
    }
  };
  const command = commandAsWritten(attempt);
  const shownRisks = risks.map(risk => (risk.kind === 'opaque' && command ? { ...risk, command } : risk));
  const change = await untimed(() => pass.safety.beforeChange(shownRisks, attempt));
  return {
    ...change,
    predict: () => untimed(change.predict),
    async permit(byHand) {
      const details = await untimed(() => change.permit(withoutValues(byHand, attempt)));
      const outdates = onlyReads(attempt) ? [] : pass.hiddenTasks.takeReadsOutdatedBy(attempt, change.risks);
      const touches = isShippedStep(attempt.where) ? undefined : touchedBy(attempt);
      return { ...details, ...withoutUndefined({ outdates: outdates.length === 0 ? undefined : outdates, touches }) };
    },
    isStillPermitted: hasBegun => untimed(() => change.isStillPermitted(hasBegun)),
    conclude: () => untimed(change.conclude),
    async watch() {
      const { beforeWrite, end } = await untimed(change.watch);
      return { beforeWrite: host => untimed(() => beforeWrite(host)), end: () => untimed(end) };
    },
    runExclusively(work) {
      const release = timeout?.hold();
      return change.runExclusively(hasWaited => {
        release?.();
        // `Safety` would mistake the task's timeout for an interruption of the run.
        return work(hasWaited).catch(error => Promise.reject(timeout?.explain(error) ?? error));
      });
    },
  };
}

/** Returns the options for a change. One with a known risk bypasses gateways. */
export function routeOfChange(risks: readonly Risk[], options: ConnectionOptions): ConnectionOptions {
  return risks.some(({ kind }) => kind !== 'opaque') ? withoutGateways(options) : options;
}

/** In check mode, lists a change that no guard has judged among the planned changes, if its module asks for that. */
export function showAsStep({ task: { module }, pass, where, params }: AttemptContext): void {
  const step = module.kind === 'converge' ? module.asStep?.(params) : undefined;
  if (step) pass.dryRun.addUnjudgedStep(where, step);
}
