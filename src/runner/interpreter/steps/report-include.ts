// Reports an include that was skipped or that failed before its steps could run.

import type { Where } from '../../../core/event.ts';
import { type Include, keywordOf, tasksOf } from '../../../core/plan.ts';
import type { Unknown } from '../../../core/value.ts';
import { callerOfRun } from '../../run-deps.ts';
import { faultOf, isCatchable, reportOf, type TaskFault } from '../fault.ts';
import { skippedRegister, statusOf } from '../result.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';
import { hiddenFault } from '../state/no-log.ts';
import { reportRecalledResult, reportTaskEnd } from '../state/report.ts';
import { phaseOf } from '../tasks/phase.ts';
import { includeName } from '../variables/step-name.ts';
import { isSurelyTrue } from '../variables/values.ts';

/**
 * Reports a skipped include. As in Ansible, its registers keep any earlier result, and are otherwise marked skipped. If
 * the skip itself is unknown, they become unknown.
 */
export function reportSkipped(
  include: Include,
  context: HostContext,
  stepContext: StepContext,
  reason: false | Unknown,
  label?: string,
): void {
  const { pass } = stepContext;
  if (reason !== false) pass.resume.lookAhead([include], context.names.withoutMachine());
  const hostVars = pass.variables.hostVarsOf(context.host);
  for (const task of tasksOf(include.procedure ? [] : include.body)) {
    if (task.register === undefined) continue;
    if (reason !== false) hostVars.set(task.register, reason);
    else if (!hostVars.has(task.register)) hostVars.set(task.register, skippedRegister());
  }
  const where = whereOf(include, context, stepContext, label);
  const recalled = pass.resume.recall(where);
  if (recalled) {
    reportRecalledResult(recalled, where, pass);
    return;
  }
  reportTaskEnd(
    {
      where,
      status: reason === false ? 'skipped' : 'unknown',
      durationMs: 0,
      result: {},
      ...(reason === false ? {} : { text: `depends on ${reason.dependsOn}` }),
    },
    pass,
  );
}

export function reportFailure(
  include: Include,
  context: HostContext,
  stepContext: StepContext,
  error: unknown,
): { readonly fault: TaskFault; readonly isIgnored: boolean } {
  const { pass } = stepContext;
  const where = whereOf(include, context, stepContext);
  const fault = { ...(include.noLog ? hiddenFault(faultOf(error)) : faultOf(error)), where };
  const isIgnored = isCatchable(fault) && isSurelyTrue(include.ignoreErrors, context.names);
  pass.halt(fault);
  pass.resume.recall(where);
  reportTaskEnd(
    {
      where,
      status: statusOf(fault, { ignored: isIgnored, rescued: stepContext.rescued }),
      durationMs: 0,
      result: {},
      error: reportOf(fault.failure, callerOfRun(pass.deps), include.span),
    },
    pass,
  );
  return { fault, isIgnored };
}

export function whereOf(include: Include, context: HostContext, stepContext: StepContext, label?: string): Where {
  const name = includeName(include, context.names);
  return {
    task: include.id,
    name,
    ...phaseOf(include, name, stepContext),
    module: keywordOf(include),
    host: context.host,
    on: context.host,
    within: label === undefined ? stepContext.within : [...stepContext.within, label],
  };
}
