// Asks the platform what a user's tasks have done to its configuration, because their words need not show that.

import { isShippedStep } from '../../../core/event.ts';
import type { MembershipView, Risk, SnapshotEvidence } from '../../../core/guard.ts';
import type { ConfigurationSource } from '../../../core/host.ts';
import { rethrowUnlessFailure } from '../../../core/limits/or-nothing.ts';
import type { Configuration } from '../../../core/platform/configuration.ts';
import { isFresh } from '../../../host/cache-rules.ts';
import { needsGuard } from '../../dry-run/planned-changes.ts';
import { faultOf } from '../../interpreter/fault.ts';
import { isDeclaredRead, onlyReads } from '../../interpreter/tasks/mode.ts';
import { runsOnHead } from '../guards/served-member.ts';
import { clustersOf, probeOfHead } from '../membership.ts';
import type { GuardedAttempt, SafetyState } from '../safety-state.ts';
import { nameTasks } from './configuration-state.ts';
import { awaitConsequences, judgeConsequences } from './consequences.ts';

/** A task that calls the platform's client is measured when it ends. Scripts on the head node share one later reading. */
type Suspicion = 'client' | 'script';

/** Call before a change is judged. Throws `Refused` if earlier tasks have done what the guard would have refused. */
export async function prepareConfigurationWatch(risks: readonly Risk[], attempt: GuardedAttempt): Promise<void> {
  const { safety, where, probe, isUndo } = attempt;
  const configures = sourceOf(safety)?.modules.includes(where.module) === true;
  // An undo must be free to put the configuration back.
  if (!isUndo && (safety.configuration.isInherited || configures || needsGuard(risks)))
    await compareConfiguration(probe.evidence ?? [], safety);
  if (configures) safety.configuration.last = undefined;
  await ensureBaseline(suspicionOf(risks, attempt), attempt);
}

/** Call just before a change is sent. Returns the function to call after it, whether it has succeeded or not. */
export async function watchConfiguration(
  risks: readonly Risk[],
  attempt: GuardedAttempt,
): Promise<(() => Promise<void>) | undefined> {
  const { safety, probe, isUndo } = attempt;
  const suspicion = suspicionOf(risks, attempt);
  if (!suspicion) return undefined;
  // A task on another host may have ended meanwhile, and used up the baseline.
  await ensureBaseline(suspicion, attempt);
  safety.configuration.runningTasks += 1;
  return async () => {
    safety.configuration.runningTasks -= 1;
    if (suspicion === 'script' || isUndo) return;
    // The task keeps its own result, so that a resume does not repeat it.
    await compareConfiguration(probe.evidence ?? [], safety).catch((error: unknown) => safety.halt(faultOf(error)));
  };
}

/** Measures the tasks so far, and waits for what the platform does because of them. Throws `Refused`. */
export async function compareConfiguration(evidence: readonly SnapshotEvidence[], safety: SafetyState): Promise<void> {
  const state = safety.configuration;
  if (!state.baseline) return;
  await state.mutex.run(async () => {
    const [{ baseline }, source] = [state, sourceOf(safety)];
    if (!baseline || !source || safety.halted(false)) return;
    const { tasks, configuration: before, sinceMs } = baseline;
    const after = await readConfiguration(tasks, before, safety);
    state.isInherited = false;
    if (!after) return;
    const all = await source.consequencesOf(probeOfHead(safety), before, after);
    const putBack = all.length > 0 ? source.commandToPutBack(before, after) : undefined;
    for (const consequences of all) await judgeConsequences(consequences, { baseline, evidence, putBack }, safety);
    state.baseline = undefined;
    safety.emit({ type: 'configured', tasks, sinceMs, effects: all.flatMap(({ effects }) => effects) });
    if (state.runningTasks > 0) await recordBaseline(tasks, safety);
    for (const consequences of all) await awaitConsequences(consequences, tasks, safety);
  });
}

function sourceOf(safety: SafetyState): ConfigurationSource | undefined {
  const hasEtcd = clustersOf(safety).some(({ hosts }) => hosts.length > 0);
  return hasEtcd && safety.kind.name === 'real' ? safety.connections.platform.provisioner?.configuration : undefined;
}

function suspicionOf(risks: readonly Risk[], attempt: GuardedAttempt): Suspicion | undefined {
  const { safety, task, params, where } = attempt;
  const source = sourceOf(safety);
  if (!source || isShippedStep(where) || onlyReads(attempt) || isDeclaredRead(task, params)) return undefined;
  const commands = (task.module.kind === 'act' && task.module.commands?.(params)) || [];
  if (commands.flat().some(word => source.client.test(word))) return 'client';
  return runsOnHead(attempt) && risks.some(({ kind }) => kind === 'opaque') ? 'script' : undefined;
}

async function ensureBaseline(
  suspicion: Suspicion | undefined,
  { safety, where: { name } }: GuardedAttempt,
): Promise<void> {
  const state = safety.configuration;
  // If CMDaemon does not answer, each further script would wait for it again.
  if (!suspicion || (suspicion === 'script' && state.hasFailedToRead && !state.baseline)) return;
  await state.mutex.run(async () => {
    const { baseline } = state;
    if (!baseline) await recordBaseline([name], safety);
    else if (!baseline.tasks.includes(name)) state.baseline = { ...baseline, tasks: [baseline.tasks[0] ?? name, name] };
  });
}

async function recordBaseline(tasks: readonly string[], safety: SafetyState): Promise<void> {
  const { last } = safety.configuration;
  const sinceMs = safety.deps.clock.now();
  const isRecent = last !== undefined && isFresh('series', sinceMs - last.atMs);
  const configuration = isRecent ? last.configuration : await readConfiguration(tasks, undefined, safety);
  if (!configuration) return;
  const baseline = { tasks, sinceMs, configuration, views: await readViews(safety) };
  safety.configuration.baseline = baseline;
  safety.emit({ type: 'configuring', ...baseline });
  await safety.deps.persisted?.();
}

async function readConfiguration(
  tasks: readonly string[],
  earlier: Configuration | undefined,
  safety: SafetyState,
): Promise<Configuration | undefined> {
  const state = safety.configuration;
  try {
    const configuration = await sourceOf(safety)?.read(probeOfHead(safety), earlier);
    state.last = configuration && { configuration, atMs: safety.deps.clock.now() };
    return configuration;
  } catch (error) {
    rethrowUnlessFailure(error);
    const message = `what ${nameTasks(tasks)} does to etcd's role could not be checked: ${error.message}`;
    if (!state.hasFailedToRead) safety.emit({ type: 'warning', message });
    state.hasFailedToRead = true;
    return undefined;
  }
}

/** Reads the members of each cluster that answers, by its name. */
async function readViews(safety: SafetyState): Promise<Readonly<Record<string, MembershipView>>> {
  const views = await Promise.all(clustersOf(safety).map(cluster => safety.commandWatch.recentView(cluster)));
  return Object.fromEntries(safety.deps.clusters.flatMap(({ name }, at) => (views[at] ? [[name, views[at]]] : [])));
}
