import type { Inventory } from '../../core/inventory.ts';
import type { Plan } from '../../core/plan.ts';
import type { Io } from '../../io/io.ts';
import type { Playbook } from '../../language/analysis/analyze-playbook.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import { secretsOfPlan } from '../../runner/interpreter/variables/role-secrets.ts';
import { Mask } from '../../runner/journal/masking/mask.ts';

/** A plan with everything it was made from. */
export interface LoadedPlan {
  readonly plan: Plan;
  readonly playbook: Playbook;
  readonly inventory: Inventory;
  readonly inputs: Inputs;
  /** The texts of the playbook and all included files, by path. */
  readonly files: ReadonlyMap<string, string>;
}

/** Masks the secrets that are known before the run. */
export function maskOf(
  { plan, inventory }: Pick<LoadedPlan, 'plan' | 'inventory'>,
  { vault }: Pick<Io, 'vault'> = {},
): Mask {
  const mask = new Mask();
  vault?.listen(secret => mask.add(secret));
  for (const secret of secretsOfPlan(plan, inventory)) mask.add(secret);
  return mask;
}
