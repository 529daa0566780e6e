import { Failure } from '../../core/failure.ts';
import type { Inventory } from '../../core/inventory.ts';
import type { Module } from '../../core/module.ts';
import { runClusterDefaults } from '../../core/parameters/cluster-defaults.ts';
import { hostsOf, type Plan, tasksOfPlay } from '../../core/plan.ts';
import type { PlaybookOptions } from '../../core/run-options.ts';
import { paramsValidator } from '../../core/validate.ts';
import { isMap, type Json } from '../../core/value.ts';
import { watchForObstacles } from '../../diagnosis/hopeless-wait.ts';
import { transferLeadership } from '../../etcd/client/change.ts';
import { etcdLock } from '../../etcd/client/lock/lock.ts';
import { identityWriter } from '../../etcd/client/survey/identity.ts';
import { membershipGuard } from '../../etcd/guards/membership.ts';
import { validators } from '../../generated/validators.js';
import { clusterMemory } from '../../history/cluster-memory.ts';
import { lockOwner } from '../../history/lock-owner.ts';
import { finishedRuns, stateDirectory } from '../../history/state.ts';
import { EarlierJobs } from '../../host/transports/earlier-jobs.ts';
import { callerOf } from '../../io/command-line.ts';
import type { Io } from '../../io/io.ts';
import { withLocalhost } from '../../language/inventory/localhost.ts';
import { clustersOf, inventoryForCluster } from '../../platforms/clusters.ts';
import { learnAddresses, readDataPaths } from '../../platforms/describe.ts';
import { detectPlatform, needsDetection } from '../../platforms/detect.ts';
import { withApiServers } from '../../platforms/kubernetes/guard.ts';
import { platformOf } from '../../platforms/registry.ts';
import { needsConfirmation } from '../../runner/dry-run/guarded-tasks.ts';
import { jsonCopyOf } from '../../runner/interpreter/variables/values.ts';
import type { EventSink } from '../../runner/journal/event-sink.ts';
import type { RunDeps } from '../../runner/run-deps.ts';
import { withRunDefaults } from '../conventions.ts';
import { loadInventory } from '../inventory/hosts.ts';
import { localPath, sharingReader } from '../local-file.ts';
import { machineOf } from '../machine.ts';
import { shippedOrCopied } from '../shipped-copies.ts';
import { connector } from './connector.ts';
import { fullDisk } from './full-disk.ts';

type Shared =
  | 'inventory'
  | 'options'
  | 'prompts'
  | 'suggestions'
  | 'shownInputs'
  | 'resume'
  | 'undoCommand'
  | 'recordedRun'
  | 'repeated'
  | 'owedHandlers'
  | 'acceptedEdits'
  | 'noteOnInputs';

/** The parts that differ between the commands that run a plan. */
export interface RunParts extends Pick<RunDeps, Shared> {
  readonly id: string;
  readonly plan: Plan;
  readonly eventSink: EventSink;
  readonly interrupts: ReturnType<Io['catchInterrupts']>;
}

/** Builds the dependencies of the runner, for every command that runs a plan, also in check mode. */
export function runDeps(io: Io, { id, plan, eventSink, interrupts, ...shared }: RunParts): RunDeps {
  const { emit, persisted, hasJournalFailed, countPauses, hide, nameItems, derived, mask } = eventSink;
  io.vault?.listen(hide);
  const readInventory = inventoryReader(io, plan, shared.options);
  const tell = (message: string) => emit({ type: 'warning', message });
  const others = {
    over: finishedRuns(io),
    planned: hostsOf(plan).flatMap(name => shared.inventory.hosts.get(name) ?? []),
    warn: tell,
    earlier: shared.recordedRun ? new EarlierJobs({ clock: io.clock, signal: interrupts.stop, tell }) : undefined,
  };
  const clusters = clustersOf(shared.inventory, { name: clusterIn(plan), hosts: hostsOf(plan) });
  const author = { user: io.user, note: mask(shared.options.note ?? '') };
  const caller = { ...callerOf(shared.options), cluster: clusters[0], author };
  return {
    ...shared,
    ...interrupts,
    run: id,
    readInventory,
    connect: connector(io, id, others),
    guard: withApiServers(membershipGuard()),
    transferLeadership,
    lock: etcdLock(lockOwner(io, id)),
    findLocalProblem: async () => await fullDisk(stateDirectory(io), io.clock),
    clusters,
    platform: platformOf(clusters[0]),
    detectPlatform:
      needsDetection(clusters[0], group => shared.inventory.groups.get(group) ?? []) &&
      (isAboutEtcd(plan) || changesHosts(plan, shared.inventory.groups.get(clusters[0].group)))
        ? detectPlatform
        : undefined,
    learnAddresses,
    readDataPaths,
    watchProspects: watchForObstacles,
    memory: clusterMemory(io, {
      cluster: clusters[0],
      inventory: shared.options.inventory,
      hosts: shared.inventory.hosts,
    }),
    identity: io.env.QUORATE_IDENTITY === 'off' ? undefined : identityWriter(io.random(16)),
    caller,
    localFile: sharingReader(io),
    localPath: (path, folders) => localPath(io, path, folders),
    isShipped: shippedOrCopied(io),
    validate,
    emit,
    // A run waits for its journal just before each change.
    persisted: () => persisted().then(io.outlastStorage),
    hasJournalFailed,
    countPauses,
    hide,
    nameItems,
    derived,
    machine: machineOf(io),
    mask,
    clock: io.clock,
  };
}

/** Returns a function that reloads the run's inventory. */
export function inventoryReader(
  io: Io,
  plan: Plan,
  { inventory: file, via }: Pick<PlaybookOptions, 'inventory' | 'via'>,
): () => Promise<Inventory> {
  return async () => {
    const { value, diagnostics } = await loadInventory(io, file, plan.source.name);
    if (value) return withRunDefaults(io, withLocalhost(inventoryForCluster(value, clusterIn(plan))), via);
    const error = diagnostics.find(({ severity }) => severity === 'error');
    throw new Failure(error?.code ?? 'invalid-inventory', error?.message ?? 'the inventory cannot be read', {
      note: error?.hint,
    });
  };
}

/**
 * True if the plan works with etcd. Other playbooks must not contact etcd's hosts merely because the inventory lists
 * them.
 */
function isAboutEtcd(plan: Plan): boolean {
  const modules = plan.plays.flatMap(play => [...tasksOfPlay(play)].map(({ module }) => module));
  return (
    needsConfirmation(plan) || modules.some(({ name }) => /etcd|^api_server|^wait_for_(member|learner)$/.test(name))
  );
}

/** True if a play may change one of these hosts. */
function changesHosts({ plays }: Plan, hosts: readonly string[] = []): boolean {
  const onHosts = plays.filter(play => play.hosts.some(host => hosts.includes(host)));
  return onHosts.some(play =>
    tasksOfPlay(play).some(({ module }) => module.kind === 'act' || module.kind === 'converge'),
  );
}

/** Returns the cluster's name from the input `etcd_cluster`, which all shipped playbooks have. */
function clusterIn({ plays }: Plan): string | undefined {
  return plays
    .map(play => play.params.etcd_cluster)
    .find(value => typeof value === 'string' && value !== '')
    ?.toString();
}

function validate(module: Module, params: Json): Readonly<Record<string, Json>> {
  // Copy the parameters, because the validator converts them in place. Facts have no schema, and can be large.
  const given = module.kind === 'control' && module.namesFacts ? params : jsonCopyOf(params);
  const filled = isMap(given) ? { ...runClusterDefaults(module), ...given } : given;
  const [error] = paramsValidator(module, validators)(filled);
  if (error && !module.checksItself) {
    const place = error.path.length > 0 ? `${module.name}: ${error.path.join('.')}` : module.name;
    throw new Failure('invalid-value', `${place} ${error.message}`, {
      choices: [{ purpose: 'To see its parameters', command: `quorate doc ${module.name}` }],
    });
  }
  // The cast is safe, because the value matches the module's schema, which describes an object.
  return filled as Readonly<Record<string, Json>>;
}
