import type { Play, RoleIdentity, Step } from '../../../core/plan.ts';
import type { Json } from '../../../core/value.ts';

/** The hosts on which a role has run in a play. All uses of the role with the same identity share the two sets. */
export interface RoleRun {
  /** The hosts on which one of the role's own tasks was not skipped. */
  readonly started: Set<string>;
  /** The hosts among them that have reached the end of the role. */
  readonly completed: Set<string>;
  readonly allowsDuplicates: boolean;
}

/** Records where roles have run, so that a role that several others depend on runs only once. */
export class RoleRuns {
  readonly #runs = new Map<string, RoleRun>();

  /** Returns the record for a use of a role. As in Ansible, each item of a loop makes a different use. */
  of(play: Play, { key, allowsDuplicates }: RoleIdentity, item: Json): RoleRun {
    const name = JSON.stringify([play.id, key, item]);
    const run = this.#runs.get(name) ?? { started: new Set(), completed: new Set(), allowsDuplicates };
    this.#runs.set(name, run);
    return { ...run, allowsDuplicates };
  }
}

/**
 * True if a step is left out because its role has already run on the host. Blocks and imports are still entered, since
 * the dependencies and imported roles in them decide for themselves.
 */
export function isRepeated(step: Step, host: string, role: RoleRun | undefined): boolean {
  if (step.kind === 'block' || (step.kind === 'include' && step.mode === 'import')) return false;
  return role !== undefined && !role.allowsDuplicates && role.completed.has(host);
}
