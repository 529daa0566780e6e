// Runs the tasks of `include_tasks` with `play_on` as a play of their own, in the middle of another play.

import { Failure } from '../../../core/failure.ts';
import type { Flush, NestedPlay, Play } from '../../../core/plan.ts';
import { computedTemplate, type Template } from '../../../core/template.ts';
import { Unknown, type Value } from '../../../core/value.ts';
import { type Faults, faultOf, type TaskFault } from '../fault.ts';
import { Batch } from '../state/batch.ts';
import { type HostContext, hostContexts, type RunSteps, type StepContext } from '../state/host-context.ts';
import type { VariableScope } from '../variables/scope.ts';
import { textOf } from '../variables/values.ts';

type Nested = NestedPlay & Pick<Play, 'tasks'>;

/** The variable that tells the including host how the play has ended. */
const END_VARIABLE = 'nested_play_end';

/** Runs the play once for each including host. A failure in the play is a failure of the host that included it. */
export async function runNestedPlay(
  nested: Nested,
  callers: readonly HostContext[],
  stepContext: StepContext,
  runSteps: RunSteps,
): Promise<Faults> {
  const faults: Faults = new Map();
  for (const caller of callers) {
    const fault = await runFor(caller, nested, stepContext, runSteps).catch(faultOf);
    if (fault) faults.set(caller.host, fault);
  }
  return faults;
}

async function runFor(
  caller: HostContext,
  nested: Nested,
  outer: StepContext,
  runSteps: RunSteps,
): Promise<TaskFault | undefined> {
  const { pass } = outer;
  const noteEnd = (end: Value) => pass.variables.hostVarsOf(caller.host).set(END_VARIABLE, end);
  const host = nested.host.render(caller.names);
  if (host instanceof Unknown) return void noteEnd(host);
  if (typeof host !== 'string' || !pass.inventory.hosts.has(host))
    throw new Failure('no-hosts', `\`play_on\` needs a host of the inventory, not ${textOf(host)}`, {
      span: nested.host.span,
    });

  const play = playOn(host, nested, outer.play, caller.names);
  const batch = new Batch(play, [host], true);
  const { endedRole: _, ...inherited } = outer;
  const inside = { ...inherited, play, batch, conditions: [], callers: [...(outer.callers ?? []), caller.host] };
  const contexts = hostContexts(inside, [host]);
  const fault = (await runSteps(play.tasks, contexts, inside)).get(host);
  noteEnd(endOf(batch, host));
  if (fault) return fault;
  // As at the end of any play, a second round runs the handlers that a later handler has notified.
  const flush: Flush = { kind: 'flush', id: play.id, span: play.span, when: [], vars: new Map(), tags: [] };
  return (await runSteps([flush, flush], contexts, { ...inside, batch: new Batch(play, [host], true) })).get(host);
}

function endOf(batch: Batch, host: string): string {
  if (batch.isPlayOver) return 'end_play';
  return batch.isOver(host) ? 'end_host' : '';
}

/** True for facts, and for the variables that say how quorate reaches a host or its member. */
const describesHost = (variable: string): boolean => /^(?:ansible|quorate|etcd)_/.test(variable);

/**
 * Builds the play. The variables of the including playbook are its `vars`. The results and variables of the including
 * host have the lowest precedence, and those that describe that host are left out.
 */
function playOn(host: string, nested: Nested, outer: Play, caller: VariableScope): Play {
  const { id, name, span, extraVars } = outer;
  const template = (render: () => Value): Template => computedTemplate(span, render);
  const fromCaller = (names: Iterable<string>) =>
    [...names].map(variable => [variable, template(() => caller.get(variable) ?? null)] as const);
  const callerVariables = [...caller.names()].filter(variable => !describesHost(variable));
  return {
    ...{ id, name, span, extraVars, params: extraVars ?? {}, secretParams: [] },
    hosts: [host],
    tasks: nested.tasks,
    handlers: nested.handlers,
    vars: new Map(fromCaller(caller.namesOfPlaybook())),
    roleVars: nested.roleVars,
    roleDefaults: new Map([
      ...fromCaller(callerVariables),
      ...(outer.roleDefaults ?? []),
      ['ansible_play_hosts_all', template(() => [host])],
      ...nested.roleDefaults,
    ]),
  };
}
