import { isInside } from '../../../core/event.ts';
import type { Include } from '../../../core/plan.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';
import { handlerName } from '../tasks/notify.ts';
import type { Iteration } from '../variables/loop.ts';

/**
 * A resume evaluates the list of an include again, and a lookup may no longer return the items that are done. Their
 * tasks are then not replayed, so this notifies the handlers that they had notified.
 */
export function notifyForVanishedItems(
  include: Include,
  iterations: readonly Iteration[],
  { host, names }: HostContext,
  { pass, play, within }: StepContext,
): void {
  const { recordedRun, mask } = pass.deps;
  if (play.handlers.length === 0 || pass.resume.isLive(host)) return;
  const labels = new Set(iterations.map(({ label }) => mask(label)));
  const step = { step: include.id, host, within: mask(within) };
  const notifiedNames = (recordedRun?.changes ?? []).flatMap(({ where, notified }) =>
    notified && isInside(where, step) && !labels.has(where.within[within.length]) ? notified : [],
  );
  if (notifiedNames.length === 0) return;
  for (const handler of play.handlers) {
    const name = handlerName(handler, names);
    if (notifiedNames.includes(name)) pass.notifiedHandlers.notify(handler, host, name, false);
  }
}
