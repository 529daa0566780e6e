import type { Where } from '../../core/event.ts';
import type { Risk } from '../../core/guard.ts';
import {
  inFolder,
  loadModuleCommand,
  type ManualStep,
  type ManualStepContext,
  moduleSubstitutes,
} from '../../core/manual-steps.ts';
import { storeIn } from '../../core/survey/cluster-cache.ts';
import type { ByHand, ChangingEvent } from '../interpreter/parts.ts';
import { targetCluster } from './membership.ts';
import type { GuardedAttempt, SafetyState } from './safety-state.ts';

/** Returns the commands that do a task by hand. They load no environment module that their host was found to lack. */
export function manualStepsOf(byHand: ByHand, where: Where, safety: SafetyState): readonly ManualStep[] | undefined {
  const context = manualStepContext(where, safety);
  const { module } = context.cluster.access;
  const substitutes = storeIn(safety.connections.clusterCache, moduleSubstitutes);
  return byHand(context)?.map(step => {
    const folder = safety.deps.inventory.hosts.get(step.host)?.etcdVars?.quorate_folder;
    if (folder !== undefined) return { ...step, command: inFolder(folder, step.command) };
    // A node that has no member yet will get the same files as the others.
    const isNew = !targetCluster(safety).hosts.includes(step.host);
    const modelHost = isNew ? context.etcdHosts.find(host => substitutes.has(host)) : undefined;
    const substitute = substitutes.get(modelHost ?? step.host);
    if (module === undefined || substitute === undefined) return step;
    return { ...step, command: step.command.replace(`${loadModuleCommand(module)};`, () => `${substitute};`) };
  });
}

/** The context in which a module describes its work as commands. */
export function manualStepContext(where: Where, safety: SafetyState): ManualStepContext {
  const { inventory } = safety.deps;
  const voters = healthyVoters(safety);
  const known = new Set([...targetCluster(safety).hosts, ...voters]);
  const hosts = [...known].filter(host => inventory.hosts.has(host));
  const isHealthy = (host: string) => voters.has(host);
  const etcdHosts = [...hosts.filter(isHealthy), ...hosts.filter(host => !isHealthy(host))];
  return {
    host: where.on,
    cluster: safety.connections.clusters[0],
    etcdHosts: etcdHosts.length === 0 ? [where.on] : etcdHosts,
    unknown: [],
  };
}

/**
 * Returns a change's manual commands for the journal, but only if the change affects a cluster. Other commands are left
 * out, because they may contain a file's contents or a command's input.
 */
export function recordedCommands(
  risks: readonly Risk[],
  byHand: ByHand,
  { task: { module }, where, safety }: GuardedAttempt,
): Pick<ChangingEvent, 'commands'> {
  const isGuarded = 'guarded' in module && module.guarded;
  const takesSnapshot = module.kind === 'act' && module.proves !== undefined;
  const maintains = risks.some(({ kind }) => kind === 'leadership' || kind === 'compaction');
  const commands = isGuarded || takesSnapshot || maintains ? manualStepsOf(byHand, where, safety) : undefined;
  return commands ? { commands } : {};
}

/** Returns the names of the healthy voters. In check mode, a voter that the plan has stopped or removed is left out. */
function healthyVoters({ history, deps, dryRun }: SafetyState): ReadonlySet<string> {
  const members = history.lastView(deps.clusters[0].access)?.members ?? [];
  const healthy = members.filter(m => m.role === 'voter' && m.health === 'healthy');
  const names = new Set(healthy.map(m => m.name));
  for (const risk of dryRun.assumed) {
    if (risk.kind === 'service' && risk.effect !== 'restart') for (const host of risk.hosts) names.delete(host);
    if (risk.kind !== 'membership') continue;
    const name = risk.member.name ?? members.find(m => m.id === risk.member.id)?.name;
    if (name === undefined) continue;
    if (risk.change === 'promote') names.add(name);
    if (risk.change === 'remove') names.delete(name);
  }
  return names;
}
