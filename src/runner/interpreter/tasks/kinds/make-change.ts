// The loop in which every change is observed, judged, recorded and sent. A pause outdates the observation and the
// verdict, whether the journal's storage, a stalled host or a question has caused it.

import { isDeepStrictEqual } from 'node:util';
import { seeStatus } from '../../../../core/commands/choice.ts';
import { Failure } from '../../../../core/failure.ts';
import type { Risk } from '../../../../core/guard.ts';
import type { Host } from '../../../../core/host.ts';
import type { Change } from '../../../../core/module.ts';
import { countPrompts, invalidateReads } from '../../../../host/read-cache.ts';
import { sendUntilMade } from '../../../../host/retry.ts';
import { countStalls, expectOutage } from '../../../../host/stalls.ts';
import { type ConnectionOptions, hostOf } from '../../hosts/host.ts';
import type { GuardedChange } from '../../parts.ts';
import type { AttemptContext } from '../attempt-context.ts';
import { isReadOnly } from '../mode.ts';
import { routeOfChange } from './change.ts';

/** A state that moves by itself, such as a revision, differs after each slow write of the journal. */
const MAX_OBSERVATIONS = 3;
const MAX_VERDICTS = 10;

/** A change that an observation has shown to be needed. */
export interface NeededChange<T> {
  readonly guarded: GuardedChange;
  readonly changes: readonly Change[];
  /** Checks the change with the guards, and writes it to the journal. */
  judgeAndRecord(): Promise<void>;
  apply(host: Host): Promise<T>;
}

/** Observes the state once more. It returns a result instead of a change if there is nothing left to do. */
type ObserveAgain<T> = () => Promise<NeededChange<T> | { readonly result: T }>;

/** Makes a change. An action has no `observe`, so its `apply` is called only once. */
export function makeChange<T>(first: NeededChange<T>, attempt: AttemptContext, observe?: ObserveAgain<T>): Promise<T> {
  let needed = first;
  let permission = new Permission(needed, attempt);
  let observations = 1;
  const sendOnce = async () => {
    const mayObserve = observe !== undefined && observations < MAX_OBSERVATIONS;
    const hasPaused = await permission.obtain();
    return hasPaused && mayObserve ? undefined : send(needed, permission, attempt, mayObserve);
  };
  const observeAgain = async (wasRejected: boolean) => {
    if (wasRejected) permission.outdate();
    observations += 1;
    invalidateReads(attempt.probe.clusterCache);
    const next = (await observe?.()) ?? needed;
    if ('result' in next) return next;
    const isSame = isDeepStrictEqual([next.changes, next.guarded.risks], [needed.changes, needed.guarded.risks]);
    if (!isSame) permission = new Permission(next, attempt);
    needed = next;
    return undefined;
  };
  return sendUntilMade(attempt.probe, { send: sendOnce, observeAgain: observe && observeAgain });
}

/**
 * Applies a change, and renews its permission before each command. With `mayGiveUp`, it returns undefined if the first
 * command meets a stall. A later command is only judged again, so that none that has succeeded is repeated.
 */
async function send<T>(
  { guarded, apply }: NeededChange<T>,
  permission: Permission,
  attempt: AttemptContext,
  mayGiveUp: boolean,
): Promise<{ readonly result: T } | undefined> {
  let commands = 0;
  let hasGivenUp = false;
  const beforeSending = async (isAfterStall: boolean): Promise<void> => {
    if (!isAfterStall) commands += 1;
    hasGivenUp ||= isAfterStall && commands === 1 && mayGiveUp;
    if (hasGivenUp) throw new Failure('unknown-state', 'the state must be read again after a stall');
    await permission.renew(commands > 1);
    attempt.noteSent?.();
  };
  await permission.renew(false);
  const { beforeWrite, end } = await guarded.watch();
  // A first snapshot leaves the cluster as it is, so it is better to fail soon and say what hangs.
  if (guarded.risks.length > 0) beginPatience(attempt);
  expectOutage(attempt.probe.clusterCache, guarded.risks.flatMap(hostsGoingDown));
  if (isReadOnly(attempt.task, attempt.params)) attempt.noteSent?.();
  try {
    const result = await apply(writingHost(guarded.risks, attempt, { beforeChange: beforeWrite, beforeSending }));
    beginPatience(attempt);
    // A module may have caught the failure.
    return hasGivenUp ? undefined : { result };
  } catch (error) {
    if (hasGivenUp) return undefined;
    throw error;
  } finally {
    await end();
  }
}

function beginPatience({ task, params, pass }: AttemptContext): void {
  if (!isReadOnly(task, params)) pass.connections.beginPatience(pass.deps.abort);
}

const hostsGoingDown = (risk: Risk): readonly string[] =>
  risk.kind === 'service' && (risk.reboots || risk.disconnects || risk.wipesDisks) ? risk.hosts : [];

function writingHost(
  risks: readonly Risk[],
  { task, params, where, connectionOptions }: AttemptContext,
  hooks: Pick<ConnectionOptions, 'beforeChange' | 'beforeSending'>,
): Host {
  const options = isReadOnly(task, params) ? connectionOptions : { ...connectionOptions, ...hooks };
  const reach = task.module.checksSetup?.(params) ? 'host' : 'site';
  return hostOf(where.on, routeOfChange(risks, { ...options, reach }));
}

/** The verdict on one change, together with its record in the journal. */
class Permission {
  readonly #change: NeededChange<unknown>;
  readonly #countPauses: () => number;
  /** The number of pauses when the verdict was last known to hold. */
  #pauses: number | undefined;
  #isRecorded = false;
  /** Commands that a module sends at the same time share one renewal, and a refusal is final for all of them. */
  #renewal: Promise<void> = Promise.resolve();

  constructor(change: NeededChange<unknown>, { pass, probe: { clusterCache } }: AttemptContext) {
    this.#change = change;
    this.#countPauses = () => (pass.deps.countPauses?.() ?? 0) + countStalls(clusterCache) + countPrompts(clusterCache);
    this.#pauses = this.#countPauses();
  }

  /** Judges and records the change, unless that is done. Returns true if the run was held up meanwhile. */
  async obtain(): Promise<boolean> {
    if (this.#isRecorded) return false;
    await this.#change.judgeAndRecord();
    this.#isRecorded = true;
    return this.#pauses !== this.#countPauses();
  }

  outdate(): void {
    this.#pauses = undefined;
  }

  /** Makes sure that the verdict is newer than the last pause. Throws if the change is no longer permitted. */
  renew(hasBegun: boolean): Promise<void> {
    this.#renewal = this.#renewal.then(() => this.#judgeUntilStable(hasBegun));
    return this.#renewal;
  }

  /** An unchanged verdict needs no new record, so this ends even if each write of the journal is a pause. */
  async #judgeUntilStable(hasBegun: boolean): Promise<void> {
    if (this.#pauses === this.#countPauses()) return;
    for (let verdicts = 1; !(await this.#change.guarded.isStillPermitted(hasBegun)); verdicts += 1) {
      if (verdicts === MAX_VERDICTS)
        throw new Failure('unknown-state', 'the state of the cluster has changed after each check of this step', {
          choices: [seeStatus('Find out which member is unstable')],
        });
      await this.#change.judgeAndRecord();
    }
    this.#pauses = this.#countPauses();
  }
}
