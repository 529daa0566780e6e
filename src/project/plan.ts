import { isDeepStrictEqual } from 'node:util';
import { isShippedName } from '../core/commands/next-command.ts';
import { type Diagnostic, hasErrors, type Outcome } from '../core/diagnostic.ts';
import type { PlaybookOptions, RunCommandOptions } from '../core/run-options.ts';
import { exit, type Io } from '../io/io.ts';
import { playbookPath } from '../io/playbook-paths.ts';
import { printDiagnostics } from '../io/print-diagnostics.ts';
import { type Inputs, withNodeNames } from '../language/analysis/inputs.ts';
import { withLocalhost } from '../language/inventory/localhost.ts';
import { resolve } from '../language/plan/resolve.ts';
import { hidesNames } from '../language/syntax/vault.ts';
import { inventoryForCluster } from '../platforms/clusters.ts';
import { withRunDefaults } from './conventions.ts';
import { withBootId } from './inputs/boot-id.ts';
import { readInputs } from './inputs/inputs.ts';
import { promptForInputs } from './inputs/missing-inputs.ts';
import { type LoadedInventory, loadInventory } from './inventory/hosts.ts';
import { readLimit } from './inventory/limit.ts';
import { otherVarsFolders } from './inventory/vars-folders.ts';
import { type LoadOptions, loadPlaybook } from './playbook.ts';
import { checkTopology } from './run/connector.ts';
import type { LoadedPlan } from './run/loaded-plan.ts';

/** The options that determine the plan. With `json`, the user is never prompted. */
type PlanOptions = Partial<PlaybookOptions> &
  Pick<RunCommandOptions, 'json' | 'yes'> &
  Pick<LoadOptions, 'texts'> & {
    /** Reports that BCM gave no inventory, in place of the finding. */
    readonly onBcmError?: (message: string) => void;
  };

/**
 * Builds the plan from the inventory, inputs and playbook, and prints any findings. Returns the exit status instead if
 * there are errors.
 */
export async function planOf(io: Io, name: string, options: PlanOptions): Promise<LoadedPlan | number> {
  const [hosts, inputs] = await Promise.all([
    loadInventory(io, options.inventory, playbookPath(io, name)),
    readInputs(io, options.extraVars ?? []),
  ]);
  const bcmError = hosts.value ? undefined : hosts.diagnostics.find(({ code }) => code === 'bcm-refused');
  if (bcmError && options.onBcmError) {
    options.onBcmError(bcmError.message);
    return statusOf([bcmError]);
  }
  const cluster = inputs.value?.values.etcd_cluster;
  const clusterInventory =
    hosts.value && inventoryForCluster(hosts.value, typeof cluster === 'string' ? cluster : undefined);
  return await planFrom(io, name, options, clusterInventory ? { ...hosts, value: clusterInventory } : hosts, inputs);
}

/** Builds the plan like `planOf`, from hosts and inputs that were already read. */
export async function planFrom(
  io: Io,
  name: string,
  options: PlanOptions,
  loaded: LoadedInventory,
  inputs: Outcome<Inputs>,
): Promise<LoadedPlan | number> {
  // Without all inputs, the playbook would seem to have errors that it does not have.
  if (hasErrors(inputs.diagnostics)) {
    await printDiagnostics(io, inputs.diagnostics);
    return exit.invalid;
  }
  const withImplicitHosts = loaded.value && !isShippedName(name) ? withLocalhost(loaded.value) : loaded.value;
  const inventory = withImplicitHosts && withRunDefaults(io, withImplicitHosts, options.via);
  const hosts = inventory ? { ...loaded, value: inventory } : loaded;
  const { settings } = io.conventions ?? {};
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
  const promptedInputs = mayAsk ? await promptForInputs(io, first.value, inputs.value, hosts.value) : inputs.value;
  let finalInputs = promptedInputs && withNodeNames(first.value?.plays ?? [], promptedInputs, hosts.value);
  if (mayAsk && finalInputs && inventory)
    finalInputs = await withBootId(io, finalInputs, { playbook: first.value, inventory }, options);
  // An input that was typed at the prompt, or whose spelling was normalized, can change which variable files are read.
  const playbook = isDeepStrictEqual(finalInputs?.values, inputs.value?.values) ? first : await read(finalInputs);
  const diagnostics = [...playbook.diagnostics, ...others].map(requireDecrypted(io));
  const plan =
    playbook.value && finalInputs && hosts.value && !hasErrors(diagnostics)
      ? resolve(playbook.value, {
          inventory: hosts.value,
          inputs: finalInputs,
          limit: limit.value ?? [],
          selection: { tags: options.tags ?? [], skip: options.skipTags ?? [] },
          startAt: options.startAtTask,
          folder: io.cwd,
          alwaysSkipped: settings?.skip_tags?.split(',').map(tag => tag.trim()),
          mergesMaps: settings?.hash_behaviour === 'merge',
        })
      : undefined;
  const findings = [...diagnostics, ...(plan?.diagnostics ?? [])];
  const unread = plan?.value ? otherVarsFolders(io, plan.value, loaded.folders) : [];
  await printDiagnostics(io, [...findings, ...unread]);
  if (!plan?.value || !playbook.value || !hosts.value || !finalInputs) return statusOf(findings);
  return { plan: plan.value, playbook: playbook.value, inventory: hosts.value, inputs: finalInputs, files };
}

/**
 * Chooses the exit status for errors. An unknown node counts as a failed check of the site rather than an invalid
 * playbook, and scripts rely on that difference.
 */
function statusOf(findings: readonly Diagnostic[]): number {
  const errors = findings.filter(({ severity }) => severity === 'error');
  return errors.length > 0 && errors.every(({ code }) => code === 'unknown-node') ? exit.failed : exit.invalid;
}

/**
 * Turns a finding about an undecrypted value into an error, because a run, unlike lint, needs the value. If passwords
 * are given, a single value that none of them decrypts is tolerated: it may be for other playbooks.
 */
const requireDecrypted =
  ({ vault }: Io) =>
  (finding: Diagnostic): Diagnostic =>
    finding.code === 'encrypted-value' && (!vault || hidesNames(finding)) ? { ...finding, severity: 'error' } : finding;
