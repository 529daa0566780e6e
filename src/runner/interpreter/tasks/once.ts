import type { Include } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';
import { varsLayer } from '../variables/scope.ts';
import { allHold } from '../variables/values.ts';

/**
 * Evaluates `run_once` with the first host's variables, as Ansible does. It is always false under the `free` strategy,
 * in which hosts share no tasks.
 */
export function isOnce(
  runOnce: Template | undefined,
  [first]: readonly HostContext[],
  { play }: Pick<StepContext, 'play'>,
): boolean {
  return runOnce !== undefined && first !== undefined && !play.free && allHold([runOnce], first.names) === true;
}

/** The hosts that enter an include: with `run_once`, only one. */
export function enteringHosts(
  include: Include,
  hosts: readonly HostContext[],
  stepContext: StepContext,
): readonly HostContext[] {
  if (!isOnce(include.runOnce, hosts, stepContext)) return hosts;
  const enters = ({ names }: HostContext) => {
    try {
      return (
        allHold([...stepContext.conditions, ...include.when], names.with(...varsLayer('handed', include.vars))) !==
        false
      );
    } catch {
      return true;
    }
  };
  const found = include.loop || stepContext.play.semantics === 'ansible' ? undefined : hosts.find(enters);
  return found ? [found] : hosts.slice(0, 1);
}
