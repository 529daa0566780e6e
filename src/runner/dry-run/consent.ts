import { isShippedStep, type Where } from '../../core/event.ts';
import { lossOf } from '../../core/events/losses.ts';
import type { PlannedChange, Verdict } from '../../core/guard.ts';

/** The risks that the user has accepted with `--allow`, and the changes and calls that the user has confirmed. */
export class Consent {
  /** The risks that `--allow` accepts in the cluster's current state. */
  allowed: readonly string[];
  /** The calls of shipped playbooks that the plan has shown, and whether they had a step to confirm. */
  plannedCalls = new Map<string, boolean>();
  /** True while a shipped playbook runs whose plan was confirmed. */
  isInConfirmedCall = false;
  readonly #verdicts = new Map<string, Verdict[]>();

  constructor(allowed: readonly string[]) {
    this.allowed = allowed;
  }

  allows(risk: string): boolean {
    return this.allowed.includes(risk);
  }

  confirm(change: PlannedChange): void {
    this.#verdicts.set(keyOf(change), [...this.confirmedVerdicts(change), change.verdict]);
  }

  /** Returns an empty list if the change was not planned. */
  confirmedVerdicts(change: PlannedChange): readonly Verdict[] {
    return this.#verdicts.get(keyOf(change)) ?? [];
  }

  /** One answer covers a shipped playbook with all its detours, because the run may have outlived its terminal. */
  coversUnplanned(where: Where): boolean {
    return this.isInConfirmedCall && isShippedStep(where);
  }
}

const keyOf = ({ task, within, host, verdict }: PlannedChange): string =>
  JSON.stringify([task, within, host, lossOf(verdict.risk)]);
