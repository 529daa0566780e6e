import { executionKey, type Where } from '../../core/event.ts';
import type { Probe } from '../../core/host.ts';
import type { DryFailure } from '../interpreter/parts.ts';
import { isAffected, mayAffect, type SkippedEffect } from './skipped-effects.ts';

/** Decides whether the failures of a pass in check mode would also occur in the real run. */
export class PredictedFailures {
  readonly #effects: readonly SkippedEffect[];
  /** The executions that surely fail. */
  readonly #sure = new Set<string>();
  /** The warnings about the tasks that may fail, by task. Only the first host's warning is kept. */
  readonly #doubts = new Map<string, string>();
  #mayDiverge = false;

  /** `effects` grows while the pass runs. */
  constructor(effects: readonly SkippedEffect[]) {
    this.#effects = effects;
  }

  get doubts(): readonly string[] {
    return [...this.#doubts.values()];
  }

  isSure(where: Where): boolean {
    return this.#sure.has(executionKey(where));
  }

  noteDivergence(): void {
    this.#mayDiverge = true;
  }

  async assess({ where, subject, isFinal, message }: DryFailure, probe: Probe): Promise<boolean> {
    if (await isAffected(subject, this.#effects, probe)) return false;
    const possibleFix = this.#effects.findLast(effect => mayAffect(effect, subject));
    if (isFinal && !possibleFix && !this.#mayDiverge) {
      this.#sure.add(executionKey(where));
      return true;
    }
    if (message !== undefined && !this.#doubts.has(where.task)) {
      const condition = possibleFix?.where
        ? `, unless an earlier task such as “${possibleFix.where.name}” prevents it`
        : '';
      this.#doubts.set(where.task, `“${where.name}” may fail${condition}: ${message}`);
    }
    return false;
  }
}
