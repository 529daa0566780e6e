// A handler that was notified stays owed until it has run, even if the run comes to its end without it.

import type { RunEvent } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import type { Plan } from '../../../core/plan.ts';
import type { HandlerOnHost } from '../../../core/recorded-run.ts';
import { hostRanges } from '../../../core/units/node-ranges.ts';
import type { PendingHandler } from '../../interpreter/state/notified-handlers.ts';
import type { Pass } from '../../interpreter/state/pass.ts';
import type { PassParts } from '../pass-parts.ts';
import { withAnswers } from './advice/way.ts';
import { namedSteps } from './named-steps.ts';
import { HANDLERS } from './starting-point.ts';

/**
 * Returns the handlers that an earlier process has notified and this one has not run, as on a host that has left the
 * inventory. `worker` is the pass that has done the work.
 */
export function unrunHandlers(plan: Plan, { resumption }: PassParts, worker: Pass): readonly PendingHandler[] {
  const { pendingHandlers = [], undoes, onlyHandlers } = worker.deps.recordedRun ?? {};
  if (undoes || pendingHandlers.length === 0) return [];
  const { dropped, left } = worker.notifiedHandlers;
  const names = new Set([...namedSteps(plan).map(({ name }) => name), ...left.map(({ handler }) => handler)]);
  const totals = worker.progress.totals.get();
  const isOwed = ({ handler, host }: HandlerOnHost): boolean => {
    const wasDropped = dropped.some(one => one.handler === handler && one.hosts.includes(host));
    const wasRenamedOrRemoved = !onlyHandlers && Object.hasOwn(totals, host) && !names.has(handler);
    return !wasDropped && !wasRenamedOrRemoved && !resumption.handlerLog.hasRun({ handler, host });
  };
  return byHandler(pendingHandlers.filter(isOwed));
}

/** Throws Failure `outcome-unknown` if `--from handlers` has not run all of them. */
export function requireAllHandlers(plan: Plan, parts: PassParts, worker: Pass): void {
  const { recordedRun, resume } = worker.deps;
  const hasStopped = worker.failedHosts.size > 0 || worker.halted(false) !== undefined;
  const unrun = recordedRun?.onlyHandlers && !hasStopped ? unrunHandlers(plan, parts, worker) : [];
  if (unrun.length === 0) return;
  const handlers = unrun.map(({ handler, hosts }) => `“${handler}” on ${hostRanges(hosts)}`).join('; ');
  const why = 'its host is not in the play, or its condition needs a result of the remaining tasks';
  throw new Failure('outcome-unknown', `the handler ${handlers} could not run: ${why}`, {
    note: 'put a missing host back into the inventory first',
    choices:
      resume === undefined
        ? []
        : [{ purpose: 'To run the remaining tasks too', command: resume, continuesRun: true, replacesRun: 'always' }],
  });
}

/** Returns the handlers that this run still owes, or else those of an earlier run that it has not run either. */
export function stillOwed(
  { pass: { deps }, resumption }: PassParts,
  own: readonly PendingHandler[],
): Extract<RunEvent, { type: 'run-ended' }>['owed'] {
  if (own.length > 0 && deps.resume !== undefined)
    return { run: deps.run, handlers: own, command: withAnswers(deps.resume, { from: HANDLERS }) };
  if (!deps.owedHandlers) return undefined;
  const { run, pending, command } = deps.owedHandlers;
  const handlers = byHandler(pending.filter(handler => !resumption.handlerLog.hasRun(handler)));
  return handlers.length === 0 ? undefined : { run, handlers, command };
}

function byHandler(pending: readonly HandlerOnHost[]): readonly PendingHandler[] {
  const groups = [...Map.groupBy(pending, ({ handler }) => handler)];
  return groups.map(([handler, all]) => ({ handler, hosts: all.map(({ host }) => host) }));
}
