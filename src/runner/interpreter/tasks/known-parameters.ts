import { orNothing } from '../../../core/limits/or-nothing.ts';
import { isMap, type Unknown, unknownIn, type Value } from '../../../core/value.ts';
import type { ModuleOutcome } from '../result.ts';
import { jsonOf, throwIfLost } from '../variables/values.ts';
import { attemptContext } from './attempt-context.ts';
import type { Execution } from './execution.ts';
import { assumeFacts } from './facts.ts';
import { throwIfSureToFail } from './kinds/observe.ts';
import { noteManualSteps } from './manual-steps.ts';

/** Check mode: returns the outcome of a task whose parameters are unknown. */
export async function outcomeOfUnknown(execution: Execution, args: Value, because: Unknown): Promise<ModuleOutcome> {
  throwIfLost(because);
  assumeFacts(execution, args);
  await checkKnownParameters(execution, args);
  return { kind: 'unknown', because, changes: [], text: `depends on ${because.dependsOn}` };
}

/** Notes the commands for a check with unknown parameters and predicts its failure, as far as the known ones allow. */
async function checkKnownParameters(execution: Execution, args: Value): Promise<void> {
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
