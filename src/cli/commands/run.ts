import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Diagnostic, hasErrors, type Outcome } from '../../core/diagnostic.ts';
import type { Plan } from '../../core/plan.ts';
import type { PlaybookOptions, RunCommandOptions } from '../../core/run-options.ts';
import { type Inputs, withNodeNames } from '../../language/analysis/inputs.ts';
import { withLocalhost } from '../../language/inventory/localhost.ts';
import { noticesOf } from '../../language/plan/notices.ts';
import { resolve } from '../../language/plan/resolve.ts';
import { hidesNames } from '../../language/syntax/vault.ts';
import { inventoryForCluster } from '../../platforms/clusters.ts';
import { needsConfirmation } from '../../runner/dry-run/guarded-tasks.ts';
import { exitCode } from '../../runner/exit-code.ts';
import { createEventSink } from '../../runner/journal/event-sink.ts';
import { openJournal } from '../../runner/journal/write.ts';
import { isRepeated } from '../../runner/recovery/earlier-runs/repeated-run.ts';
import { run } from '../../runner/run.ts';
import { checkProcedure } from '../check-procedure.ts';
import { commandLine, suggestionsFor } from '../command-line.ts';
import { readInputsFor } from '../former-inputs.ts';
import { playbookSlug, tellPendingHandlers } from '../history/pending-handlers.ts';
import { earlierRuns } from '../history/recorded-runs.ts';
import { shareState } from '../history/shared-state.ts';
import { type FileLock, takeLock, trustedStateDirectory, withStateDirectory } from '../history/state.ts';
import { exit, type Io } from '../io.ts';
import { checkTopology } from '../load/connector.ts';
import { withRunDefaults } from '../load/conventions.ts';
import { type LoadedInventory, loadInventory } from '../load/hosts.ts';
import { readLimit } from '../load/limit.ts';
import { promptForInputs } from '../load/missing-inputs.ts';
import { type LoadOptions, loadPlaybook } from '../load/playbook.ts';
import { prepareRun } from '../load/read-conventions.ts';
import { runDeps } from '../load/run-deps.ts';
import { aboutRun, type LoadedPlan, maskOf } from '../load/run-origin.ts';
import { otherVarsFolders } from '../load/vars-folders.ts';
import { isShippedFile, playbookPath } from '../playbook-paths.ts';
import { printDiagnostics } from '../print-diagnostics.ts';
import { withUnlockedKey } from '../snapshots/unlock-key.ts';
import { terminalPrompts } from '../terminal-prompts.ts';
import { chooseView } from '../views.ts';

/** The options that determine the plan. With `json`, the user is never prompted. */
type PlanOptions = Partial<PlaybookOptions> & Pick<RunCommandOptions, 'json'> & Pick<LoadOptions, 'texts'>;

/** Implements `quorate run`. */
export async function runCommand(process: Io, name: string, given: RunCommandOptions): Promise<number> {
  const prepared = await prepareRun(process, name, given);
  if (!prepared) return exit.invalid;
  const { io, options } = prepared;
  const loaded = await planOf(io, name, options);
  if (typeof loaded === 'number') return loaded;
  if (!(await checkProcedure(io, loaded, options))) return exit.invalid;
  const { plan, inventory } = loaded;
  if (!options.check) await shareState(io, inventory);
  const unlocked = withUnlockedKey(io, loaded.inputs.values.offsite_key);
  const state = trustedStateDirectory(io);
  const id = runId(io, plan);
  const about = await aboutRun(io, name, options, loaded);
  await tellPendingHandlers(io, state, plan);
  const locks = await withStateDirectory(state, () => takeRunLocks(io, state, id, options.check ? undefined : plan));
  if (!locks) return exit.locked;
  try {
    const interrupts = io.catchInterrupts();
    const shown = await chooseView(io, options, loaded);
    const journal = options.check
      ? undefined
      : await withStateDirectory(state, async () => openJournal(state, id, about));
    const eventSink = createEventSink(io.clock, journal, [shown.view]);
    const deps = runDeps(unlocked, {
      id,
      plan,
      inventory,
      eventSink,
      interrupts,
      options,
      prompts: terminalPrompts(io, shown, interrupts.stop),
      suggestions: await suggestionsFor(io, id, about, given),
      repeated: await isRepeated(
        { plan, cwd: io.cwd, isShipped: isShippedFile(io, plan.source.name), mask: maskOf(loaded) },
        earlierRuns(state),
      ),
      resume: journal && commandLine(io, ['resume', id]),
      undoCommand: journal && commandLine(io, ['undo', id]),
    });
    const { outcome } = await run(plan, deps).finally(() => eventSink.close());
    return exitCode(outcome);
  } finally {
    await locks.release();
  }
}

/**
 * Takes the locks for a journaled run: the run's own lock, so that only one process continues it, and the state
 * directory's lock if the run can change the membership. If another process holds either, prints the holder and returns
 * undefined. Takes no lock without a plan.
 */
export async function takeRunLocks(
  io: Io,
  state: string,
  id: string,
  plan: Plan | undefined,
): Promise<FileLock | undefined> {
  const held: FileLock[] = [];
  const release = async () => {
    for (const lock of held.toReversed()) await lock.release();
  };
  const folders = plan ? [join(state, 'runs', id), ...(needsConfirmation(plan) ? [state] : [])] : [];
  for (const folder of folders) {
    const lock = await takeLock(folder, id, io);
    if ('holder' in lock) {
      await release();
      io.err.write(`quorate: another run holds the lock: ${lock.holder}\n  → ${lock.next}\n`);
      return undefined;
    }
    held.push(lock);
  }
  return { release };
}

/**
 * Builds the plan from the inventory, inputs and playbook, and prints any findings. Returns the exit status instead if
 * there are errors.
 */
export async function planOf(io: Io, name: string, options: PlanOptions): Promise<LoadedPlan | number> {
  const [hosts, inputs] = await Promise.all([
    loadInventory(io, options.inventory, playbookPath(io, name)),
    readInputsFor(io, name, options.extraVars ?? []),
  ]);
  const cluster = inputs.value?.values.etcd_cluster;
  const seen = hosts.value && inventoryForCluster(hosts.value, typeof cluster === 'string' ? cluster : undefined);
  return await planFrom(io, name, options, seen ? { ...hosts, value: seen } : hosts, inputs);
}

/** Builds the plan like `planOf`, from hosts and inputs that were already read. */
export async function planFrom(
  io: Io,
  name: string,
  options: PlanOptions,
  loaded: LoadedInventory,
  inputs: Outcome<Inputs>,
): Promise<LoadedPlan | number> {
  const named = loaded.value && isPath(name) ? withLocalhost(loaded.value) : loaded.value;
  const inventory = named && withRunDefaults(io, named, options.via);
  const hosts = inventory ? { ...loaded, value: inventory } : loaded;
  const { semantics, settings } = io.conventions ?? {};
  const files = new Map<string, string>();
  const read = (given: Inputs | undefined) =>
    loadPlaybook(io, name, {
      inventory: hosts,
      inputs: given,
      files,
      folders: options.modules,
      texts: options.texts,
      following: options.thenRun,
    });
  const limit = await readLimit(io, options.limit, files);
  const others = [
    ...inputs.diagnostics,
    ...hosts.diagnostics,
    ...limit.diagnostics,
    ...(await checkTopology(io, inventory)),
  ];
  const first = await read(inputs.value);
  const isReadable = !hasErrors([...first.diagnostics, ...others]);
  const mayAsk = isReadable && first.value && inputs.value && !options.json;
  const typed = mayAsk ? await promptForInputs(io, first.value, inputs.value, hosts.value) : inputs.value;
  const asked = typed && withNodeNames(first.value?.plays ?? [], typed, hosts.value);
  // An input that was typed at the prompt, or whose spelling was normalized, can change which variable files are read.
  const playbook = isDeepStrictEqual(asked?.values, inputs.value?.values) ? first : await read(asked);
  const diagnostics = [...playbook.diagnostics, ...others].map(mustBeOpen(io));
  const plan =
    playbook.value && asked && hosts.value && !hasErrors(diagnostics)
      ? resolve(playbook.value, {
          inventory: hosts.value,
          inputs: asked,
          limit: limit.value ?? [],
          selection: { tags: options.tags ?? [], skip: options.skipTags ?? [] },
          startAt: options.startAtTask,
          folder: io.cwd,
          semantics,
          alwaysSkipped: settings?.skip_tags?.split(',').map(tag => tag.trim()),
          mergesMaps: settings?.hash_behaviour === 'merge',
        })
      : undefined;
  const findings = [...diagnostics, ...(plan?.diagnostics ?? [])];
  const unread = plan?.value ? otherVarsFolders(io, plan.value, loaded.folders) : [];
  await printDiagnostics(io, [...findings, ...unread, ...notices(io, plan?.value, files)]);
  if (!plan?.value || !playbook.value || !hosts.value || !asked) return statusOf(findings);
  return { plan: plan.value, playbook: playbook.value, inventory: hosts.value, inputs: asked, files };
}

/**
 * Chooses the exit status for errors. An unknown node counts as a failed check of the site rather than an invalid
 * playbook, and scripts rely on that difference.
 */
function statusOf(findings: readonly Diagnostic[]): number {
  const errors = findings.filter(({ severity }) => severity === 'error');
  return errors.length > 0 && errors.every(({ code }) => code === 'unknown-node') ? exit.failed : exit.invalid;
}

/** Returns notices about differences from Ansible. A playbook that declares params was not written for it and gets none. */
function notices(
  { conventions }: Io,
  plan: Plan | undefined,
  files: ReadonlyMap<string, string>,
): readonly Diagnostic[] {
  if (!conventions || !plan?.plays.some(play => play.extraVars)) return [];
  const sources = [...files].map(([name, text]) => ({ name, text }));
  const { semantics, settings } = conventions;
  return noticesOf(plan.plays, sources, semantics, settings.ansible_managed === undefined ? [] : ['managed']);
}

/** True if the playbook is given as a path. Shipped playbooks have plain names, and need no implicit localhost. */
const isPath = (name: string): boolean => /[/.]/.test(name);

/**
 * Creates a run ID such as `20261123-104215-extend-to-three-9f3c`, which sorts by time, names the playbook, and is safe
 * as a file name.
 */
export function runId(io: Io, plan: Plan): string {
  const time = new Date(io.clock.now()).toISOString().replace(/[-:]/g, '').replace('T', '-').slice(0, 15);
  return `${time}-${playbookSlug(plan)}-${io.random(2)}`;
}

/**
 * Turns a finding about an undecrypted value into an error, because a run, unlike lint, needs the value. If passwords
 * are given, a single value that none of them decrypts is tolerated: it may be for other playbooks.
 */
const mustBeOpen =
  ({ vault }: Io) =>
  (finding: Diagnostic): Diagnostic =>
    finding.code === 'encrypted-value' && (!vault || hidesNames(finding)) ? { ...finding, severity: 'error' } : finding;
