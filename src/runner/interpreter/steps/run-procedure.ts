import type { Include, Play, Procedure } from '../../../core/plan.ts';
import { type Json, OMIT, Unknown, unknownIn } from '../../../core/value.ts';
import type { Faults } from '../fault.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';
import { type VariableScope, valuesLayer, varsLayer } from '../variables/scope.ts';
import { jsonOf } from '../variables/values.ts';

/**
 * Returns the variable scope inside a procedure, with its own params and vars instead of the caller's. Throws Failure
 * if an input is invalid.
 */
export function scopeInProcedure(
  { params, vars }: Procedure,
  caller: VariableScope,
  stepContext: StepContext,
): VariableScope | Unknown {
  const given: Record<string, Json> = {};
  for (const [name, template] of params.given) {
    const value = template.render(caller);
    const unknown = unknownIn(value);
    if (unknown instanceof Unknown) return unknown;
    if (value !== OMIT) given[name] = jsonOf(value);
  }
  const values = params.complete(given, stepContext.play.params, stepContext.pass.inventory);
  return caller.withoutPlaybook().with(...varsLayer('play', vars), valuesLayer('params', values));
}

/**
 * Runs a procedure in isolation: it shares no results with its caller, and the caller's conditions are not evaluated
 * again.
 */
export async function runIsolated(
  include: Include,
  contexts: readonly HostContext[],
  stepContext: StepContext,
  run: (inside: StepContext) => Promise<Faults>,
): Promise<Faults> {
  const { extraVars: _values, extraTemplates: _templates, ...play } = stepContext.play;
  const isOnlyPlanned = contexts.some(context => context.isOnlyPlanned);
  const results = contexts.map(({ host }) => stepContext.pass.variables.hostVarsOf(host));
  const callerResults = results.map(live => ({ live, saved: new Map(live) }));
  for (const live of results) live.clear();
  try {
    const { pass, within } = stepContext;
    return await pass.runCall({ play: playOfCall(include, contexts, play), within, isOnlyPlanned }, () =>
      pass.undo.runProcedure(() => run({ ...stepContext, play, conditions: [] })),
    );
  } finally {
    for (const { live, saved } of callerResults) {
      live.clear();
      for (const [name, value] of saved) live.set(name, value);
    }
  }
}

/** Returns a play that does what the call does. Its params are the variables that the procedure does not set itself. */
function playOfCall({ id, span, body, procedure }: Include, contexts: readonly HostContext[], caller: Play): Play {
  const { name, login } = caller;
  const vars = procedure?.vars ?? new Map();
  const names = contexts[0]?.names;
  const inputs = [...(names?.namesOfPlaybook() ?? [])].filter(variable => !vars.has(variable));
  const params = Object.fromEntries(inputs.map(input => [input, jsonOf(names?.get(input) ?? null)]));
  const hosts = contexts.map(({ host }) => host);
  return { id, name, span, login, hosts, params, secretParams: [], vars, tasks: body, handlers: [] };
}
