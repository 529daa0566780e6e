import type { Risk } from '../../../core/guard.ts';
import { withoutOmitted } from '../../../core/parameters/omit.ts';
import type { Task } from '../../../core/plan.ts';
import { Unknown, unknownIn } from '../../../core/value.ts';
import type { HostContext, StepContext } from '../state/host-context.ts';
import type { Pass } from '../state/pass.ts';
import { iterationsOf } from '../variables/loop.ts';
import { varsLayer } from '../variables/scope.ts';
import { jsonOf } from '../variables/values.ts';
import { isInstant } from './ahead/read-ahead.ts';
import { delegateOf } from './target.ts';

/** The hosts on which a task runs in parallel, and those on which it then runs one by one, in this order. */
interface HostOrder {
  readonly atOnce: readonly HostContext[];
  readonly oneByOne: readonly HostContext[];
}

/** Announces a task to `Safety`, which may require some hosts to run one at a time. */
export async function orderOfHosts(
  task: Task,
  contexts: readonly HostContext[],
  { play, pass }: StepContext,
): Promise<HostOrder> {
  const byHost = new Map(contexts.map(context => [context.host, context]));
  const risksOn = (host: string): readonly Risk[] => {
    const context = byHost.get(host);
    return context ? expectedRisks(task, context, pass) : [];
  };
  const serialHosts = await pass.safety.beforeTask({
    task,
    play,
    hosts: [...byHost.keys()],
    isInstant: isInstant(task),
    risksOn,
  });
  if (serialHosts.length === 0) return { atOnce: contexts, oneByOne: [] };
  return {
    atOnce: contexts.filter(({ host }) => !serialHosts.includes(host)),
    oneByOne: serialHosts.flatMap(host => byHost.get(host) ?? []),
  };
}

/** Returns the risks that the known parameters show for the task's own host. */
function expectedRisks(task: Task, { host, names }: HostContext, { deps }: Pass): readonly Risk[] {
  const { module, args, loop } = task;
  if (module.kind !== 'act' && module.kind !== 'converge') return [];
  const risks: Risk[] = [];
  try {
    const iterations = loop ? iterationsOf(loop, names) : [{ names }];
    for (const iteration of iterations instanceof Unknown ? [] : iterations) {
      if (delegateOf(task, iteration.names.with(...varsLayer('task', task.vars)))) continue;
      const given = withoutOmitted(args.render(iteration.names));
      if (unknownIn(given)) continue;
      const params = deps.validate(module, jsonOf(given));
      risks.push(
        ...(module.kind === 'act' ? module.risks(params, host, new Map()) : (module.expectedRisks?.(params) ?? [])),
      );
    }
  } catch {
    // The task reports the error itself when it runs.
  }
  return risks;
}
