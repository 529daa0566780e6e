import type { Where } from '../../core/event.ts';
import { Failure } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';
import { type ManualStep, type ManualStepContext, shellCommand } from '../../core/manual-steps.ts';
import type { ActModule, ConvergeModule } from '../../core/module.ts';
import { isMap, unknownIn, type Value } from '../../core/value.ts';
import type { ConnectionOptions } from '../interpreter/hosts/host.ts';
import type { RunState } from '../interpreter/state/pass.ts';
import type { Execution } from '../interpreter/tasks/execution.ts';
import { jsonOf } from '../interpreter/variables/values.ts';
import { ownCluster } from './membership.ts';

/** The context in which a module describes its work as commands. */
export function manualStepContext({
  runState,
  where,
}: {
  readonly runState: RunState;
  readonly where: Where;
}): ManualStepContext {
  const { inventory } = runState.deps;
  const voters = healthyVoters(runState);
  const known = new Set([...ownCluster(runState).hosts, ...voters]);
  const hosts = [...known].filter(host => inventory.hosts.has(host));
  const isHealthy = (host: string) => voters.has(host);
  const etcdHosts = [...hosts.filter(isHealthy), ...hosts.filter(host => !isHealthy(host))];
  return {
    host: where.on,
    cluster: runState.connections.clusters[0],
    etcdHosts: etcdHosts.length === 0 ? [where.on] : etcdHosts,
    unknown: [],
  };
}

/**
 * Returns a change's manual commands for the journal, but only if the change affects a cluster. Other commands are left
 * out, because they may contain a file's contents or a command's input.
 */
export function recordedCommands(
  module: ActModule | ConvergeModule,
  risks: readonly Risk[],
  steps: () => readonly ManualStep[] | undefined,
): { readonly commands?: readonly ManualStep[] } {
  const takesSnapshot = module.kind === 'act' && module.proves !== undefined;
  const maintains = risks.some(({ kind }) => kind === 'leadership' || kind === 'compaction');
  const commands = module.guarded || takesSnapshot || maintains ? steps() : undefined;
  return commands ? { commands } : {};
}

/** Returns the names of the healthy voters. In check mode, the changes assumed so far are taken into account. */
function healthyVoters({ history, deps, assumed }: RunState): ReadonlySet<string> {
  const members = history.lastView(deps.clusters[0].access)?.members ?? [];
  const healthy = members.filter(m => m.role === 'voter' && m.health === 'healthy');
  const names = new Set(healthy.map(m => m.name));
  for (const risk of assumed) {
    if (risk.kind !== 'membership') continue;
    const name = risk.member.name ?? members.find(m => m.id === risk.member.id)?.name;
    if (name === undefined) continue;
    if (risk.change === 'promote') names.add(name);
    if (risk.change === 'remove') names.delete(name);
  }
  return names;
}

/** Check mode: records the commands for a task with unknown parameters, as far as the known ones allow. */
export function noteManualSteps({ task, where, runState }: Execution, args: Value): void {
  const { module } = task;
  if (module.kind !== 'observe' || !module.byHand || !isMap(args)) return;
  const known = Object.entries(args).filter(([, value]) => !unknownIn(value));
  const unknown = Object.keys(args).filter(name => unknownIn(args[name] ?? null));
  try {
    const params = runState.deps.validate(module, jsonOf(Object.fromEntries(known)));
    runState.noteManualSteps(where, module.byHand(params, { ...manualStepContext({ runState, where }), unknown }));
  } catch (error) {
    // A required parameter is unknown.
    if (!(error instanceof Failure)) throw error;
  }
}

/**
 * Wraps the commands in a shell with the task's environment and user, so that the user's own shell keeps its settings.
 */
export function withTaskUser(
  steps: readonly ManualStep[],
  { environment = {}, login }: ConnectionOptions,
): readonly ManualStep[] {
  const assignments = Object.entries(environment).map(([name, value]) => `${name}=${shellCommand([value])}`);
  const user = login?.become?.user ?? 'root';
  return steps.map(step => {
    const command = assignments.length === 0 ? step.command : `(export ${assignments.join(' ')}; ${step.command})`;
    return {
      ...step,
      command: user === 'root' ? command : shellCommand(['sudo', '-H', '-u', user, 'sh', '-c', command]),
    };
  });
}
