import { unreachable } from '../../../../core/event.ts';
import { completedAction } from '../../../recovery/resume/completed-action.ts';
import type { AttemptContext } from '../attempt-context.ts';
import type { ModuleOutcome } from '../result.ts';
import { applyAct } from './act.ts';
import { applyControl } from './control.ts';
import { applyConverge } from './converge.ts';
import { applyObserve } from './observe.ts';

/** Runs a module once, according to its kind. Throws on failure. */
export function applyModule(attempt: AttemptContext): Promise<ModuleOutcome> {
  const { module } = attempt.task;
  const earlier = completedAction(attempt);
  if (earlier) return Promise.resolve(earlier);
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
