import { Failure } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';

/** The state of BCM's overlays after each planned change, by execution. */
export class ExpectedOverlays {
  readonly #overlays = new Map<string, ReadonlyMap<string, string>>();

  record(execution: string, risks: readonly Risk[]): void {
    const overlays = overlaysIn(risks);
    if (overlays.size > 0) this.#overlays.set(execution, overlays);
  }

  merge(other: ExpectedOverlays): void {
    for (const [execution, overlays] of other.#overlays) this.#overlays.set(execution, overlays);
  }

  /**
   * Throws Failure `guard-refused` if a change would now lead to another state of an overlay than planned, because
   * somebody else has changed it since. Changes that were not planned are not compared.
   */
  verify(execution: string, risks: readonly Risk[]): void {
    const planned = this.#overlays.get(execution);
    if (!planned) return;
    for (const [name, currentState] of overlaysIn(risks)) {
      const plannedState = planned.get(name);
      if (plannedState === undefined || plannedState === currentState) continue;
      throw new Failure(
        'guard-refused',
        `somebody else is changing the overlay ${name}: the plan was ${plannedState}, but it would now become ${currentState}`,
        { note: 'find out who is changing it; then run the playbook again to see the new planned changes' },
      );
    }
  }
}

/** The final state of each overlay after these risks, as text. */
export function overlaysIn(risks: readonly Risk[]): Map<string, string> {
  return new Map(
    risks.flatMap(risk => (risk.kind === 'configuration' ? [[risk.overlay, risk.summary ?? 'removed'] as const] : [])),
  );
}
