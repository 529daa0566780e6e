import { orNothing } from '../../../core/limits/or-nothing.ts';
import { isMap, unknownIn, type Value } from '../../../core/value.ts';
import { jsonOf } from '../variables/values.ts';
import { attemptContext } from './attempt-context.ts';
import type { Execution } from './execution.ts';
import { throwIfSureToFail } from './kinds/observe.ts';
import { noteManualSteps } from './manual-steps.ts';

/** Check mode: notes the commands for a check with unknown parameters and predicts its failure, as far as the known ones allow. */
export async function checkKnownParameters(execution: Execution, args: Value): Promise<void> {
  const { task, pass, cleaning } = execution;
  const { module } = task;
  if (module.kind !== 'observe' || !isMap(args)) return;
  const known = Object.entries(args).filter(([, value]) => !unknownIn(value));
  const unknown = Object.keys(args).filter(name => unknownIn(args[name] ?? null));
  // This fails if a required parameter is unknown.
  const params = await orNothing(async () => pass.deps.validate(module, jsonOf(Object.fromEntries(known))));
  if (!params) return;
  noteManualSteps(execution, context => module.byHand?.(params, { ...context, unknown }));
  if (!pass.kind.predicts || !module.precheck) return;
  const inputs = { params, variables: {}, mode: 'check' } as const;
  await throwIfSureToFail(
    module,
    await attemptContext(execution, inputs, pass.waitSignal(cleaning), () => {}),
    unknown,
  );
}
