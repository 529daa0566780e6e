import { isShippedName } from '../../core/commands/next-command.ts';
import { type Plan, type Step, stepsOf } from '../../core/plan.ts';
import type { Header } from './format.ts';

const OLDEST_CONTINUED_FORMAT = 13;

/** The last release that can finish the runs which this one cannot. */
export const LAST_TO_CONTINUE_OLDER_RUNS = '0.14.0';

/**
 * True if this version can resume or undo the run. Every journal can be read, but to continue a run is to execute the
 * playbooks in its journal, which were written for the version that began it.
 */
export function canContinue({ journal, about }: Header): boolean {
  if (journal < OLDEST_CONTINUED_FORMAT) return false;
  const isOfLastRelease = about.semantics !== undefined;
  return !(isOfLastRelease && isShippedName(about.playbook));
}

/**
 * True if the run began with another order of its hosts, or another meaning of `run_once`, than it would have now. A
 * resume could then repeat a change, or begin a host while another one is half done.
 */
export function hadOtherMeaning({ about }: Header, { plays }: Plan): boolean {
  if (about.semantics !== 'quorate') return false;
  const steps = plays.flatMap(({ tasks, handlers }) => [...stepsOf([...tasks, ...handlers])]);
  return plays.some(({ serial }) => serial !== undefined) || steps.some(runsOnce);
}

const runsOnce = (step: Step): boolean =>
  (step.kind === 'task' || step.kind === 'include') && step.runOnce !== undefined;
