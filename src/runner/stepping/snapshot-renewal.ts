// A guard accepts only a recent snapshot, and a question can wait for hours. The run then takes its last snapshot again.

import { type Risk, refusalsOf, type SnapshotEvidence } from '../../core/guard.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { ageOfSnapshot } from '../../core/survey/evidence.ts';
import { needsGuard } from '../dry-run/planned-changes.ts';
import { hostOf, withoutTaskOptions } from '../interpreter/hosts/host.ts';
import { assessRisks } from '../safety/guards/check-guards.ts';
import type { GuardedAttempt } from '../safety/safety-state.ts';

export class SnapshotRenewal {
  readonly #evidence: () => SnapshotEvidence[];
  #takeAgain: ((during: GuardedAttempt) => Promise<readonly SnapshotEvidence[]>) | undefined;

  constructor(evidence: () => SnapshotEvidence[]) {
    this.#evidence = evidence;
  }

  /** Keeps the parameters of a task that takes a snapshot. */
  remember({ task: { module }, params, where, connectionOptions: { login } }: GuardedAttempt): void {
    if (module.kind !== 'act' || !module.proves) return;
    this.#takeAgain = async ({ connectionOptions, safety }) => {
      const result = await module.apply(hostOf(where.on, withoutTaskOptions({ ...connectionOptions, login })), params);
      return module.proves?.(result, safety.deps.clock.now()) ?? [];
    };
  }

  async renewIfNeeded(risks: readonly Risk[], attempt: GuardedAttempt): Promise<void> {
    const { safety } = attempt;
    const last = this.#evidence().at(-1);
    const isOld = last !== undefined && ageOfSnapshot(last, safety.deps.clock.now()) > LIMITS.snapshotReuse.ms;
    if (!isOld || !this.#takeAgain || !(await reliesOnSnapshot(risks, attempt))) return;
    for (const snapshot of await this.#takeAgain(attempt)) {
      this.#evidence().push(snapshot);
      safety.emit({ type: 'warning', message: `the run's snapshot had grown old, so it took ${snapshot.path}` });
    }
  }
}

/** True if the guard would refuse the change only for the lack of a snapshot, or for risks that the user accepts. */
async function reliesOnSnapshot(risks: readonly Risk[], attempt: GuardedAttempt): Promise<boolean> {
  if (!needsGuard(risks)) return false;
  const withoutSnapshot = { ...attempt, probe: { ...attempt.probe, evidence: [] } };
  const verdicts = await assessRisks(risks, withoutSnapshot, { isRecorded: false });
  const names = new Set(verdicts.flatMap(refusalsOf).map(({ name }) => name));
  return [...names.difference(new Set(attempt.safety.consent.allowed))].join() === 'no-snapshot';
}
