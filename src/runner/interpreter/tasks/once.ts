import type { Include, Step } from '../../../core/plan.ts';
import type { RecordedResult } from '../../../core/recorded-run.ts';
import type { Template } from '../../../core/template.ts';
import { isReplaying } from '../run-context.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';
import { varsLayer } from '../variables/scope.ts';
import { allHold, allHoldIfKnown } from '../variables/values.ts';

/**
 * Evaluates `run_once` with the first host's variables, as Ansible does. It is always false under the `free` strategy,
 * in which hosts share no tasks.
 */
export function isOnce(
  runOnce: Template | undefined,
  [first]: readonly HostContext[],
  { play }: Pick<StepContext, 'play'>,
): boolean {
  return runOnce !== undefined && first !== undefined && !play.free && allHold([runOnce], first.names) === true;
}

/** A resume leaves a step with `run_once` to the host that has its results, even if that is not the first one. */
export function withRecordedHostFirst(
  { id }: Step,
  contexts: readonly HostContext[],
  { pass, within }: StepContext,
): readonly HostContext[] {
  const recordedHost = pass.resume.hostOf(id, within);
  const isRecorded = ({ host }: HostContext): boolean => host === recordedHost;
  return contexts.toSorted((a, b) => Number(isRecorded(b)) - Number(isRecorded(a)));
}

/** True if a host has notified a handler with `run_once` since the handler's recorded run. */
export function hasNewNotifier({ notifiers }: RecordedResult, { onceFor = [], pass, done }: StepContext): boolean {
  if (!notifiers || isReplaying(pass)) return false;
  const served = new Set(notifiers);
  return onceFor.some(host => !served.has(host) || (pass.resume.isLive(host) && !done?.has(host)));
}

/** Returns the one host that enters an include with `run_once`. */
export function enteringHosts(
  include: Include,
  contexts: readonly HostContext[],
  stepContext: StepContext,
): readonly HostContext[] {
  const hosts = withRecordedHostFirst(include, contexts, stepContext);
  const conditions = [...stepContext.conditions, ...include.when];
  const enters = ({ names }: HostContext): boolean =>
    allHoldIfKnown(conditions, names.with(...varsLayer('handed', include.vars))) !== false;
  const found = include.loop || stepContext.play.semantics === 'ansible' ? undefined : hosts.find(enters);
  return found ? [found] : hosts.slice(0, 1);
}
