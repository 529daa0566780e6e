import { Failure } from '../../../core/failure.ts';
import type { Include, LateSteps, Loop, Step } from '../../../core/plan.ts';
import { Unknown, unknownIn, type Value } from '../../../core/value.ts';
import { pause } from '../../../host/retry.ts';
import type { Faults } from '../fault.ts';
import { commonFields, failedRegister, loopResult, skippedRegister, withItem } from '../result.ts';
import { isBlind, waiterOf } from '../run-context.ts';
import type { HostContext, RunSteps, StepContext } from '../state/host-context.ts';
import { hidesItems } from '../state/no-log.ts';
import type { Pass } from '../state/pass.ts';
import { isOnce, onceHost } from '../tasks/once.ts';
import { phaseOf } from '../tasks/phase.ts';
import { usesNewText } from '../tasks/resumed/edited-task.ts';
import { type Iteration, iterationsOf } from '../variables/loop.ts';
import { enterRole } from '../variables/role-secrets.ts';
import { type VariableScope, valuesLayer, varsLayer } from '../variables/scope.ts';
import { includeName } from '../variables/step-name.ts';
import { allHold, allHoldIfKnown, booleanIfKnown, jsonOf, numberIfKnown } from '../variables/values.ts';
import { fatalFaultIn } from './count-failures.ts';
import { notifyForVanishedItems } from './owed-handlers.ts';
import { reportFailure, reportSkipped, whereOf } from './report-include.ts';
import { runNestedPlay } from './run-nested-play.ts';
import { runIsolated, scopeInProcedure } from './run-procedure.ts';

/** The steps of an include whose file or role is resolved at run time. */
interface ResolvedInclude {
  /** Identifies the file or role, including its options. */
  readonly name: string;
  readonly steps: readonly Step[];
}

/** A host that enters an include, with its iteration. */
interface Entry {
  readonly context: HostContext;
  readonly iteration: Iteration;
  readonly late?: ResolvedInclude | undefined;
}

/** Runs an import like a block. */
export async function runImport(
  include: Include,
  contexts: readonly HostContext[],
  stepContext: StepContext,
  enter: RunSteps,
): Promise<Faults> {
  const { pass } = stepContext;
  if (contexts.length > 0) exportRole(include, stepContext);
  const inner = contexts.map(context => {
    const names = context.names.with(...varsLayer(include.passesVars ? 'handed' : 'block', include.vars));
    return { ...context, names: inRole(include, names, pass) };
  });
  const conditions = [...stepContext.conditions, ...include.when];
  return await withRoleTracking(include, null, enter)(include.body, inner, { ...stepContext, conditions });
}

/** Wraps the function that runs the steps of a role, so that it records on which hosts the role is completed. */
function withRoleTracking({ identity }: Include, item: Value, enter: RunSteps): RunSteps {
  if (!identity) return enter;
  return async (steps, contexts, stepContext) => {
    const roleRun = stepContext.pass.shared.roleRuns.of(stepContext.play, identity, jsonOf(item));
    const faults = await enter(steps, contexts, { ...stepContext, roleRun, endedRole: new Set() });
    for (const { host } of contexts) if (roleRun.started.has(host) && !faults.has(host)) roleRun.completed.add(host);
    return faults;
  };
}

/** Runs an include once for each iteration of its loop. */
export async function runInclude(
  include: Include,
  hosts: readonly HostContext[],
  outer: StepContext,
  enter: RunSteps,
): Promise<Faults> {
  const faults: Faults = new Map();
  const once = isOnce(include.runOnce, hosts, outer);
  const contexts = once ? onceHost(include, hosts, outer) : hosts;
  const stepContext = once ? { ...outer, onceFor: outer.onceFor ?? hosts.map(({ host }) => host) } : outer;
  const iterationsByHost = new Map<string, readonly Iteration[]>();
  const registers = new Map<string, Value[]>();
  const fail = (context: HostContext, error: unknown) => {
    const { fault, isIgnored } = reportFailure(include, context, stepContext, error);
    if (!isIgnored) faults.set(context.host, fault);
    registers.set(context.host, [...(registers.get(context.host) ?? []), failedRegister(fault)]);
  };
  for (const context of contexts) {
    try {
      const where = whereOf(include, context, stepContext);
      stepContext.pass.loops.rethrowIfRescued(where);
      const iterations = include.loop
        ? iterationsOfInclude(include, include.loop, context, stepContext)
        : [{ names: context.names }];
      if (iterations instanceof Unknown) reportSkipped(include, context, stepContext, iterations);
      else {
        const { loops } = stepContext.pass;
        const items = include.loop ? loops.itemsToRun(where, iterations, hidesItems(include)) : iterations;
        if (include.loop) notifyForVanishedItems(include, items, context, stepContext);
        iterationsByHost.set(context.host, items);
        registers.set(context.host, []);
      }
    } catch (error) {
      fail(context, error);
    }
  }

  const longest = Math.max(0, ...[...iterationsByHost.values()].map(iterations => iterations.length));
  for (let index = 0; index < longest && !fatalFaultIn(faults); index += 1) {
    if (index > 0) await pauseBetweenItems(include, contexts[0], stepContext);
    const entries: Entry[] = [];
    const known = new Map<string, ResolvedInclude>();
    for (const context of contexts) {
      const iteration = faults.has(context.host) ? undefined : iterationsByHost.get(context.host)?.[index];
      if (!iteration) continue;
      try {
        const inner = enteredContext(include, context, iteration, stepContext);
        const hostResults = registers.get(context.host) ?? [];
        registers.set(context.host, [
          ...hostResults,
          withItem(include.register === undefined ? {} : registerOf(include, inner), iteration),
        ]);
        if (!inner) continue;
        stepContext.roleRun?.started.add(context.host);
        const late = include.late ? lateSteps(include.late, inner.names, known) : chosenSteps(include, inner.names);
        if (late instanceof Unknown) reportSkipped(include, inner, stepContext, late, iteration.label);
        else entries.push({ context: inner, iteration, late });
      } catch (error) {
        fail(context, error);
      }
    }
    // Hosts whose iterations have the same key, and enter the same file or role, run together.
    for (const group of Map.groupBy(entries, entryKey).values()) {
      if (fatalFaultIn(faults)) break;
      const [first] = group;
      const inner = group.map(entry => entry.context);
      const entered = first?.late ? { ...include, body: first.late.steps } : include;
      const run = withRoleTracking(include, first?.iteration.item ?? null, enter);
      for (const [host, fault] of await runIteration(entered, first?.iteration, inner, stepContext, run))
        faults.set(host, fault);
    }
  }
  if (include.register !== undefined) {
    for (const [host, results] of registers) {
      const [only = loopResult([])] = results;
      stepContext.pass.variables.hostVarsOf(host).set(include.register, include.loop ? loopResult(results) : only);
    }
  }
  return faults;
}

/**
 * Returns the iterations of an include's loop. As in Ansible, the loop can use the include's `vars`, and its list need
 * not be valid if the conditions are false regardless of the item.
 */
function iterationsOfInclude(
  include: Include,
  loop: Loop,
  { names }: HostContext,
  { conditions, pass }: StepContext,
): readonly Iteration[] | Unknown {
  const { vars, when, span } = include;
  const withVars = names.with(...varsLayer('task', vars));
  try {
    // The items of shipped steps are members, which the plan must name.
    return iterationsOf(loop, withVars, hidesItems(include) && !pass.deps.isShipped?.(span.source));
  } catch (error) {
    if (allHoldIfKnown([...conditions, ...when], withVars) === false) return [];
    throw error;
  }
}

/**
 * Builds the registered result of an include itself. As in Ansible, it holds the included file and the variables passed
 * to it.
 */
function registerOf({ file, vars }: Include, inner: HostContext | undefined): Value {
  if (!inner) return skippedRegister();
  const include_args = Object.fromEntries([...vars.keys()].map(name => [name, inner.names.get(name) ?? null]));
  return commonFields({ changed: false }, { include: file, include_args });
}

/** Returns a key that is equal for hosts that run an iteration together. */
function entryKey({ iteration, late }: Entry): string {
  return JSON.stringify([iteration.key, late?.name]);
}

/** Resolves a computed include and loads its steps, once for all hosts that resolve the same name. */
function lateSteps(
  late: LateSteps,
  names: VariableScope,
  known: Map<string, ResolvedInclude>,
): ResolvedInclude | Unknown {
  const value = late.name.render(names);
  const unknown = unknownIn(value);
  if (unknown) return unknown;
  const name = JSON.stringify(jsonOf(value));
  return known.getOrInsertComputed(name, () => ({ name, steps: late.read(value) }));
}

/** For a per-platform include, returns the steps for the cluster's platform. */
function chosenSteps({ choice, body }: Include, names: VariableScope): ResolvedInclude | Unknown | undefined {
  if (!choice) return undefined;
  const value = choice.render(names);
  const unknown = unknownIn(value);
  if (unknown) return unknown;
  const name = String(value);
  const steps = body.filter(step => step.kind === 'include' && step.file === name);
  if (steps.length > 0) return { name, steps };
  const [step = '', platform] = name.split('/').toReversed();
  throw new Failure('file-not-found', `the platform ${platform} has no step ${step.replace(/\.yml$/, '')}`, {
    note: 'this procedure cannot be run on it',
  });
}

async function runIteration(
  include: Include,
  iteration: Iteration | undefined,
  contexts: readonly HostContext[],
  stepContext: StepContext,
  enter: RunSteps,
): Promise<Faults> {
  const { pass, cleaning, iterationKeys = [] } = stepContext;
  const { label, key } = iteration ?? {};
  const halted = pass.halted(cleaning);
  if (halted) return new Map(contexts.map(({ host }) => [host, halted]));
  exportRole(include, stepContext);
  const within = label === undefined ? stepContext.within : [...stepContext.within, label];
  const name = includeName(include, contexts[0]?.names);
  pass.emit({
    type: 'include-entered',
    step: include.id,
    name,
    ...phaseOf(include, name, stepContext),
    within,
    hosts: contexts.map(({ host }) => host),
  });
  // Continue on an empty stack, which a file that does nothing but include itself would otherwise overflow.
  if (include.late) await Promise.resolve();
  const enteredIf = [...(stepContext.enteredIf ?? []), ...include.when];
  const inside = { ...stepContext, within, enteredIf, iterationKeys: [...iterationKeys, key] };
  const [first] = include.body;
  const nested = first?.kind === 'block' && first.play ? { ...first.play, tasks: first.body } : undefined;
  const run = (context: StepContext): Promise<Faults> =>
    nested ? runNestedPlay(nested, contexts, context, enter) : enter(include.body, contexts, context);
  return await (include.procedure ? runIsolated(include, contexts, inside, run) : run(inside));
}

/**
 * The host context inside the include, or `undefined` if the conditions skip it. Conditions are evaluated once, and so
 * are vars in a playbook that declares params.
 */
function enteredContext(
  include: Include,
  context: HostContext,
  iteration: Iteration,
  stepContext: StepContext,
): HostContext | undefined {
  const names = iteration.names.with(...varsLayer('handed', include.vars));
  const holds = allHold([...stepContext.conditions, ...include.when], names);
  if (holds !== true) {
    reportSkipped(include, { ...context, names }, stepContext, holds, iteration.label);
    return undefined;
  }
  if (include.procedure) {
    const { pass, play } = stepContext;
    const inputs = [...include.procedure.params.given.values()];
    if (pass.kind.name === 'edits' && usesNewText({ names, play }, inputs, pass.kind.edits))
      pass.kind.editedCalls.push(whereOf(include, context, stepContext, iteration.label));
    const inside = scopeInProcedure(include.procedure, names, stepContext);
    const isOnlyPlanned = booleanIfKnown(include.procedure.checkMode, names) === true;
    if (!(inside instanceof Unknown)) return { ...context, names: inside, isOnlyPlanned };
    reportSkipped(include, { ...context, names }, stepContext, inside, iteration.label);
    return undefined;
  }
  if (stepContext.play.extraVars) return { ...context, names: inRole(include, names, stepContext.pass) };
  const vars: Record<string, Value> = {};
  for (const name of include.vars.keys()) vars[name] = names.get(name) ?? null;
  return {
    ...context,
    names: inRole(include, iteration.names.with(valuesLayer('handed', vars)), stepContext.pass),
  };
}

/** Makes the variables of a public role visible to the rest of the play. */
function exportRole({ exposes, role }: Include, { play, pass }: StepContext): void {
  if (exposes && role) pass.variables.roleExportsOf(play.id).take(role);
}

function inRole({ role }: Include, names: VariableScope, pass: Pass): VariableScope {
  return role ? enterRole(role, names, pass.deps) : names;
}

/** Waits between two iterations. A stop ends the wait; the next step then detects it. */
async function pauseBetweenItems(
  include: Include,
  context: HostContext | undefined,
  { pass, cleaning }: StepContext,
): Promise<void> {
  const pauseS = context && numberIfKnown(include.loop?.pause, context.names, 'pause');
  if (!pauseS || isBlind(pass) || !pass.resume.isLive(context.host)) return;
  await pause(waiterOf(pass, pass.waitSignal(cleaning)), pauseS * 1000).catch(() => {});
}
