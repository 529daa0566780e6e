import { unreachable } from '../../../../core/event.ts';
import { isMap } from '../../../../core/value.ts';
import type { ModuleOutcome } from '../../result.ts';
import type { AttemptContext } from '../attempt-context.ts';
import { applyAct } from './act.ts';
import { applyControl } from './control.ts';
import { applyConverge } from './converge.ts';
import { applyObserve } from './observe.ts';

/** Runs a module once, according to its kind. Throws on failure. */
export function applyModule(attempt: AttemptContext): Promise<ModuleOutcome> {
  const { module } = attempt.task;
  // Later checks need the real result of an action that an earlier process has completed.
  const earlier = attempt.mode === 'check' ? attempt.pass.resume.completedAction(attempt) : undefined;
  if (earlier && isMap(earlier.result)) {
    const { status, changes, result } = earlier;
    return Promise.resolve({ kind: 'done', changed: status === 'changed', changes, result });
  }
  switch (module.kind) {
    case 'observe':
      return applyObserve(module, attempt);
    case 'converge':
      return applyConverge(module, attempt);
    case 'act':
      return applyAct(module, attempt);
    case 'control':
      return applyControl(module, attempt);
    default:
      return unreachable(module);
  }
}
