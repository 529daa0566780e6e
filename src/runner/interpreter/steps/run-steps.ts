import { unreachable } from '../../../core/event.ts';
import type { Block, Clear, End, Flush, Step } from '../../../core/plan.ts';
import { Unknown } from '../../../core/value.ts';
import { type Faults, faultOf, isCatchable, type TaskFault } from '../fault.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';
import { isRepeated } from '../state/role-runs.ts';
import { refreshInventory } from '../tasks/grow-inventory.ts';
import { phaseOf } from '../tasks/phase.ts';
import { runTask } from '../tasks/run-task.ts';
import { valuesLayer, varsLayer } from '../variables/scope.ts';
import { stepName } from '../variables/step-name.ts';
import { allHold } from '../variables/values.ts';
import { countFailures, spreadFatalFault } from './count-failures.ts';
import { leaveOut, notifyForFormerChanges } from './owed-handlers.ts';
import { runHandlers, withRoleHandlerScope } from './run-handlers.ts';
import { runImport, runInclude } from './run-include.ts';
import { runUndoable } from './undoable-block.ts';

/**
 * Runs steps on hosts: all hosts finish a step before the next one starts (Ansible's linear strategy). A host that
 * fails stops. Returns the faults of these hosts.
 */
export async function runSteps(
  steps: readonly Step[],
  contexts: readonly HostContext[],
  stepContext: StepContext,
): Promise<Faults> {
  const faults: Faults = new Map();
  const inList = { ...stepContext, siblings: steps };
  for (const step of steps) {
    const { batch, endedRole } = stepContext;
    const remaining = contexts.filter(
      ({ host }) => !faults.has(host) && !batch.isOver(host) && endedRole?.has(host) !== true,
    );
    if (remaining.length === 0) break;
    const halted = stepContext.pass.halted(stepContext.cleaning);
    if (halted) {
      for (const context of remaining) faults.set(context.host, halted);
      break;
    }
    const due = remaining.filter(
      context => !isRepeated(step, context.host, stepContext.roleRun) && !leaveOut(step, context, stepContext),
    );
    if (due.length === 0) continue;
    for (const [host, fault] of await runStep(step, due, inList)) faults.set(host, fault);
    countFailures(faults, step, stepContext);
    spreadFatalFault(faults, remaining);
  }
  return faults;
}

/** Runs a step on hosts, and returns the faults of those on which it failed. */
export function runStep(
  step: Step,
  contexts: readonly HostContext[],
  stepContext: StepContext,
): Faults | Promise<Faults> {
  switch (step.kind) {
    case 'task':
      return runTask(step, contexts, stepContext);
    case 'block':
      return runBlock(step, contexts, stepContext);
    case 'include':
      if (step.mode === 'import') return runImport(step, contexts, stepContext, runSteps);
      return runInclude(step, contexts, stepContext, withRoleHandlerScope(step, stepContext, runSteps));
    case 'flush':
      return runFlush(step, contexts, stepContext);
    case 'end':
      return runEnd(step, contexts, stepContext);
    case 'clear':
      return runClear(step, contexts, stepContext);
    default:
      return unreachable(step);
  }
}

/** Evaluates the conditions of `meta`, with the inherited ones. Throws Failure. */
function isDue(
  { when, vars }: Flush | End | Clear,
  { names }: HostContext,
  { conditions }: StepContext,
): boolean | Unknown {
  return allHold([...conditions, ...when], names.with(...varsLayer('task', vars)));
}

/** Runs the notified handlers for `meta: flush_handlers`. An unknown condition counts as true. */
async function runFlush(step: Flush, contexts: readonly HostContext[], stepContext: StepContext): Promise<Faults> {
  const faults: Faults = new Map();
  const due = contexts.filter(context => {
    try {
      return isDue(step, context, stepContext) !== false;
    } catch (error) {
      faults.set(context.host, faultOf(error));
      return false;
    }
  });
  notifyForFormerChanges(due, stepContext, step);
  const hosts = due.map(({ host }) => host);
  return new Map([...faults, ...(await runHandlers(hosts, stepContext, runStep))]);
}

/**
 * Ends the play if the conditions are true. For a batch or a play they are evaluated on the first host, as in Ansible.
 * An unknown condition ends nothing, and a warning says so.
 */
function runEnd(step: End, contexts: readonly HostContext[], stepContext: StepContext): Faults {
  const { batch, pass, endedRole } = stepContext;
  const faults: Faults = new Map();
  const isMet = (context: HostContext): boolean => {
    try {
      const result = isDue(step, context, stepContext);
      if (result instanceof Unknown) {
        const message = `whether the ${step.of} ends here depends on ${result.dependsOn}; the following tasks are shown for ${context.host} as if it did not`;
        pass.emit({ type: 'warning', message });
        pass.dryRun.noteDivergence();
      }
      return result === true;
    } catch (error) {
      faults.set(context.host, faultOf(error));
      return false;
    }
  };
  if (step.of === 'role') for (const { host } of contexts.filter(isMet)) endedRole?.add(host);
  else if (step.of === 'host') batch.endHosts(contexts.filter(isMet).map(({ host }) => host));
  else if (contexts[0] && isMet(contexts[0])) step.of === 'play' ? batch.endPlay() : batch.endBatch();
  return faults;
}

/** Clears facts, host failures or `undo` sections, or refreshes the inventory, if the step's conditions hold. */
async function runClear(step: Clear, contexts: readonly HostContext[], stepContext: StepContext): Promise<Faults> {
  const { batch, pass } = stepContext;
  const { what } = step;
  const faults: Faults = new Map();
  if (pass.kind.predicts && what !== 'undo') pass.dryRun.noteDivergence();
  // There is one inventory for all hosts.
  for (const context of what === 'inventory' ? contexts.slice(0, 1) : contexts) {
    const { host } = context;
    try {
      if (isDue(step, context, stepContext) !== true) continue;
      if (what === 'facts') pass.variables.clearFacts(host);
      else if (what === 'undo') pass.undo.makeFinal(host);
      else if (what === 'inventory') await refreshInventory(pass);
      else {
        pass.failedHosts.clear();
        batch.forgiveFailures();
      }
    } catch (error) {
      faults.set(host, faultOf(error));
    }
  }
  return faults;
}

async function runBlock(block: Block, contexts: readonly HostContext[], stepContext: StepContext): Promise<Faults> {
  const inner = contexts.map(context => ({ ...context, names: context.names.with(...varsLayer('block', block.vars)) }));
  const phase = block.name && phaseOf(block, stepName(block, '', inner[0]?.names), stepContext);
  const inside = { ...stepContext, ...phase, conditions: [...stepContext.conditions, ...block.when] };
  if (block.undo.length === 0) return await runSections(block, inner, inside);
  return await runUndoable({ block, contexts: inner, stepContext, runSteps }, () => runSections(block, inner, inside));
}

async function runSections(block: Block, inner: readonly HostContext[], inside: StepContext): Promise<Faults> {
  const rescues = block.rescue.length > 0;
  const faults = await runSteps(block.body, inner, { ...inside, rescued: rescues || inside.rescued });
  const { resume } = inside.pass;
  for (const { host, names } of inner)
    resume.lookAhead([...(resume.isLive(host) ? block.rescue : []), ...block.undo], names.withoutMachine());
  if (rescues) {
    const rescued = inner.flatMap(context => {
      const fault = faults.get(context.host);
      return fault && isCatchable(fault) ? [rescueContext(context, fault, inside)] : [];
    });
    for (const context of rescued) faults.delete(context.host);
    for (const [host, fault] of await runSteps(block.rescue, rescued, inside)) faults.set(host, fault);
  }
  const stopped = [...faults].filter(([, fault]) => !(inside.rescued && isCatchable(fault))).map(([host]) => host);
  if (stopped.length > 0 && block.always.length > 0)
    inside.pass.emit({ type: 'block-unfinished', step: block.id, hosts: [...stopped, ...(inside.callers ?? [])] });
  const alwaysFaults = await runSteps(block.always, inner, { ...inside, cleaning: true });
  for (const [host, fault] of alwaysFaults) if (!faults.has(host)) faults.set(host, fault);
  return faults;
}

/** Adds the variables with which Ansible describes the failure to a `rescue` section. The failed host keeps them. */
function rescueContext(context: HostContext, fault: TaskFault, { pass }: StepContext): HostContext {
  if (fault.isOfOtherHost) return context;
  const { failure, hidden, register, task = '', module = '' } = fault;
  const { message, result } = hidden ?? failure;
  // A loop has its `results`, and beside them the fields of the first item that failed.
  const fields = { ...register, msg: message, ...result };
  const ansible_failed_result = {
    ...fields,
    failed: true,
    changed: register?.changed ?? false,
    skipped: false,
    message,
  };
  const failureVars = { ansible_failed_result, ansible_failed_task: { name: task, action: module } };
  for (const [name, value] of Object.entries(failureVars)) pass.variables.hostVarsOf(context.host).set(name, value);
  // Within the section, an inner `rescue` does not replace them.
  return { ...context, names: context.names.with(valuesLayer('handed', failureVars)) };
}
