import type { PlannedChange, Verdict } from '../../core/guard.ts';

/** The risks that the user has accepted with `--allow`, and the verdicts that the user has confirmed. */
export class Consent {
  /** The risks that `--allow` accepts in the cluster's current state. */
  allowed: readonly string[];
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
}

const keyOf = ({ task, within, host }: PlannedChange): string => JSON.stringify([task, within, host]);
