// Prefetches reads. Consecutive read-only tasks, and the items of their loops, send their requests together instead of
// waiting for a round trip each. The tasks still run in order, and each uses its prefetched result only if its actual
// request matches the predicted one exactly.

import type { ObserveModule } from '../../../../core/module.ts';
import type { Step, Task } from '../../../../core/plan.ts';
import { Unknown } from '../../../../core/value.ts';
import { isFresh } from '../../../../host/cache-rules.ts';
import { probeOf } from '../../hosts/host.ts';
import type { HostContext, StepContext } from '../../state/host-context.ts';
import type { PrefetchWindow } from '../../state/read-ahead-state.ts';
import { valuesLayer } from '../../variables/scope.ts';
import { type AttemptContext, probeForObservation } from '../attempt-context.ts';
import { MAX_PREFETCHES, prepareAttempts } from './prepare-attempts.ts';

/**
 * Starts prefetching the reads of this task and the following ones, unless an earlier task has already done so. Never
 * throws.
 */
export async function startReadAhead(
  task: Task,
  { host, names }: HostContext,
  stepContext: StepContext,
): Promise<void> {
  if (task.module.kind !== 'observe' || !isInstant(task) || !canPrefetch(host, stepContext)) return;
  const { windows } = stepContext.pass.readAhead;
  if (windows.get(host)?.tasks.delete(task)) return;
  const attempts: AttemptContext[] = [];
  const tasks = new Set<Task>();
  // Lookups are not evaluated, and results that are still to come are unknown.
  let known = names.withoutMachine();
  for (const next of instantTasksFrom(task, stepContext.siblings)) {
    if (attempts.length >= MAX_PREFETCHES || tasks.size >= 2 * MAX_PREFETCHES) break;
    if (next !== task) tasks.add(next);
    if (next.register) known = known.with(valuesLayer('found', { [next.register]: new Unknown('an earlier task') }));
    if (next.module.kind !== 'observe') continue;
    const nextAttempts = await prepareAttempts(next, { host, names: known }, stepContext).catch(() => undefined);
    // The task reports the error when it runs.
    if (!nextAttempts) break;
    attempts.push(...nextAttempts);
  }
  const results = new Map<string, Promise<unknown>>();
  for (const attempt of attempts.length > 1 ? attempts.slice(0, MAX_PREFETCHES) : []) prefetch(attempt, results);
  windows.set(host, { tasks, results, requestedAtMs: stepContext.pass.deps.clock.now() });
}

/** Returns the module's prefetched result, or runs the module now. */
export async function observeOrUsePrefetched(module: ObserveModule, attempt: AttemptContext): Promise<unknown> {
  const window = attempt.pass.readAhead.windows.get(attempt.where.host);
  const isUsable = window && isFresh('series', attempt.probe.clock.now() - window.requestedAtMs);
  const result = isUsable ? window.results.get(keyOf(attempt)) : undefined;
  window?.results.delete(keyOf(attempt));
  return await (result ?? module.observe(probeForObservation(attempt), attempt.params));
}

/**
 * True for a task that neither changes anything nor waits, and has no keyword that retries, limits, delegates or shares
 * its execution.
 */
export function isInstant(task: Task): boolean {
  const { module, until, retries, timeout, async, throttle, runOnce, delegateTo, loop } = task;
  const settings = [until[0], retries, timeout, async, throttle, runOnce, delegateTo, loop?.pause, loop?.breakWhen];
  return 'isInstant' in module && settings.every(setting => setting === undefined);
}

/**
 * True if reading ahead is safe: the next tasks will really query the host, and nothing else in the run can change it
 * meanwhile.
 */
function canPrefetch(host: string, { pass, play }: StepContext): boolean {
  return !play.free && !pass.jobs.isRunning && !pass.dryRun.hasSkippedChanges && pass.resume.isLive(host);
}

function* instantTasksFrom(task: Task, siblings: readonly Step[] = []): Generator<Task> {
  // A handler is not in `siblings`, so it is considered alone.
  for (const step of siblings.includes(task) ? siblings.slice(siblings.indexOf(task)) : [task]) {
    if (step.kind !== 'task' || !isInstant(step)) return;
    yield step;
  }
}

function prefetch(attempt: AttemptContext, results: PrefetchWindow['results']): void {
  const { task, where, connectionOptions, params } = attempt;
  if (task.module.kind !== 'observe') return;
  const result = task.module.observe(probeOf(where.on, { ...connectionOptions, isPipelined: true }), params);
  // A failed prefetch matters only if its task uses the result.
  result.catch(() => {});
  results.set(keyOf(attempt), result);
}

const keyOf = ({ where, params, mode, connectionOptions }: AttemptContext): string =>
  JSON.stringify([where.task, where.on, where.as, params, mode, connectionOptions.environment]);
