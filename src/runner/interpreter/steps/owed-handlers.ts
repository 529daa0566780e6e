// A resume notifies handlers by replaying the tasks that have notified them. These functions cover the tasks that it
// does not replay.

import { isInside, isPartOf, type Where } from '../../../core/event.ts';
import { type Flush, type Handler, type Include, type Step, type Task, tasksOf } from '../../../core/plan.ts';
import { isFinal } from '../../../core/recorded-run.ts';
import { byPosition, isInHandler } from '../../journal/positions.ts';
import { isLeftOut } from '../run-context.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';
import { isDerived } from '../state/result-flow.ts';
import { handlerName } from '../tasks/notify.ts';
import { isOnce, isRunOnce } from '../tasks/once.ts';
import type { Iteration } from '../variables/loop.ts';

function notifyByName(notified: readonly string[], { host, names }: HostContext, { pass, play }: StepContext): void {
  if (notified.length === 0) return;
  for (const handler of play.handlers) {
    const name = handlerName(handler, names);
    if (notified.includes(name)) pass.notifiedHandlers.notify(handler, host, name, pass.resume.isLive(host));
  }
}

const pendingOn = (host: string, { pass }: StepContext): readonly string[] =>
  (pass.deps.recordedRun?.pendingHandlers ?? []).filter(one => one.host === host).map(({ handler }) => handler);

/**
 * A resume evaluates the list of an include again, and a lookup may no longer return the items that are done. This
 * notifies the handlers that those items have notified, unless they have run since.
 */
export function notifyForVanishedItems(
  include: Include,
  iterations: readonly Iteration[],
  context: HostContext,
  stepContext: StepContext,
): void {
  const { pass, within } = stepContext;
  const { recordedRun, mask } = pass.deps;
  if (pass.resume.isLive(context.host)) return;
  const labels = new Set(iterations.map(({ label }) => mask(label)));
  const step = { step: include.id, host: context.host, within: mask(within) };
  const hasVanished = (where: Where): boolean => isInside(where, step) && !labels.has(where.within[within.length]);
  const isOwed = (handler: string): boolean =>
    (recordedRun?.changes ?? []).some(({ where, notified }) => notified?.includes(handler) && hasVanished(where));
  notifyByName(pendingOn(context.host, stepContext).filter(isOwed), context, stepContext);
}

/**
 * After `--from`, a task that had notified a handler may be skipped, or gone with an edit. This notifies its handlers at
 * the first flush behind its place. Without `flush`, the play has come to its end.
 */
export function notifyForFormerChanges(
  contexts: readonly HostContext[],
  stepContext: StepContext,
  flush?: Flush,
): void {
  const { pass, play, siblings = [] } = stepContext;
  const within = pass.deps.mask(stepContext.within);
  // The flush that ends a section has no position among the tasks.
  const place = flush && (/\.f\d+$/.test(flush.id) ? siblings[siblings.indexOf(flush) - 1] : flush)?.id;
  const isBeforeFlush = ({ task, within: items }: Where): boolean =>
    place !== undefined &&
    (isPartOf(task, place) || byPosition(task, place) < 0) &&
    within.every((item, depth) => (items[depth] ?? item) === item);
  const isDue = (change: Where): boolean =>
    isPartOf(change.task, play.id) && !isInHandler(change) && (!flush || isBeforeFlush(change));
  for (const context of contexts) notifyByName(pass.former.takeNotified(context.host, isDue), context, stepContext);
}

/**
 * For `--from handlers`: returns true if a step is left out on a host, because it has no result to restore. The handlers
 * that are still owed are then notified.
 */
export function leaveOut(step: Step, context: HostContext, stepContext: StepContext): boolean {
  const { pass } = stepContext;
  if (!isLeftOut({ task: step.id }, pass)) return false;
  if (pass.resume.isLive(context.host)) return true;
  if (step.kind !== 'task' && step.kind !== 'include') return false;
  const hasResult = hasResultOf(step, pass.deps.mask(stepContext.within), context, stepContext);
  if (!hasResult) notifyByName(pendingOn(context.host, stepContext), context, stepContext);
  return !hasResult;
}

/** For `--from handlers`: returns true if the handler's condition uses a result of a task that is left out on this host. */
export function lacksResultFor(handler: Handler, context: HostContext, stepContext: StepContext): boolean {
  const { pass, play } = stepContext;
  if (!pass.deps.recordedRun?.onlyHandlers) return false;
  const { results } = context.names.dependenciesOf(handler.when);
  const isNeeded = (task: Task): boolean =>
    results.has(task.register ?? '') ||
    (isDerived(task) && task.args.entries?.some(([name]) => results.has(name)) === true);
  return tasksOf(play.tasks).some(task => isNeeded(task) && !hasResultOf(task, [], context, stepContext));
}

/** True if the journal has a result of the step for this host. With `run_once`, that may be the result of another. */
function hasResultOf(
  step: Task | Include,
  within: readonly string[],
  context: HostContext,
  stepContext: StepContext,
): boolean {
  const { ended = [] } = stepContext.pass.deps.recordedRun ?? {};
  const results = ended.filter(
    ({ where, status }) => isFinal(status) && isInside(where, { step: step.id, host: where.host, within }),
  );
  if (results.length === 0) return false;
  if (results.some(({ where }) => where.host === context.host)) return true;
  return step.kind === 'task' ? isRunOnce(step, [context], stepContext) : isOnce(step.runOnce, [context], stepContext);
}
