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
import type { Iteration } from '../variables/loop.ts';

function notifyByName(notified: readonly string[], { host, names }: HostContext, { pass, play }: StepContext): void {
  for (const handler of notified.length === 0 ? [] : play.handlers) {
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
  const { pass, play, within } = stepContext;
  const { recordedRun, mask } = pass.deps;
  if (play.handlers.length === 0 || pass.resume.isLive(context.host)) return;
  const labels = new Set(iterations.map(({ label }) => mask(label)));
  const step = { step: include.id, host: context.host, within: mask(within) };
  const notified = (recordedRun?.changes ?? []).flatMap(({ where, notified: names = [] }) =>
    isInside(where, step) && !labels.has(where.within[within.length]) ? names : [],
  );
  const pending = pendingOn(context.host, stepContext);
  notifyByName(
    notified.filter(name => pending.includes(name)),
    context,
    stepContext,
  );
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
  if (pass.former.isEmpty) return;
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
  const place = { step: step.id, host: context.host, within: pass.deps.mask(stepContext.within) };
  const { ended = [] } = pass.deps.recordedRun ?? {};
  const hasResult = ended.some(({ where, status }) => isFinal(status) && isInside(where, place));
  if (!hasResult) notifyByName(pendingOn(context.host, stepContext), context, stepContext);
  return !hasResult;
}

/** For `--from handlers`: returns true if the handler's condition uses a result of a task that is left out on this host. */
export function lacksResultFor(handler: Handler, { host, names }: HostContext, { pass, play }: StepContext): boolean {
  const { onlyHandlers, ended = [] } = pass.deps.recordedRun ?? {};
  if (!onlyHandlers) return false;
  const { results } = names.dependenciesOf(handler.when);
  const isNeeded = (task: Task): boolean =>
    results.has(task.register ?? '') ||
    (isDerived(task) && task.args.entries?.some(([name]) => results.has(name)) === true);
  const hasResult = ({ id, runOnce }: Task): boolean =>
    ended.some(({ where, status }) => where.task === id && isFinal(status) && (where.host === host || runOnce));
  return tasksOf(play.tasks).some(task => isNeeded(task) && !hasResult(task));
}
