import { hostname } from 'node:os';
import { isAbsolute, join, posix } from 'node:path';
import { type Diagnostic, hasErrors, type Outcome } from '../../core/diagnostic.ts';
import type { Inventory } from '../../core/inventory.ts';
import type { Io } from '../../io/io.ts';
import { isExecutable, whyDistrusted } from '../../io/trust.ts';
import { emptyInventory, runsOnlyHere, withLocalhost } from '../../language/inventory/localhost.ts';
import { mergeVars } from '../../language/inventory/merge-vars.ts';
import { varsBeside } from '../../language/inventory/vars-beside.ts';
import { Findings } from '../../language/syntax/findings.ts';
import type { EffectiveRole } from '../../platforms/bcm/devices.ts';
import { clustersWithoutBcm, defaultsFor, withStackedEtcd } from '../../platforms/clusters.ts';
import { ansibleConfig } from '../ansible/config.ts';
import { machineOf } from '../machine.ts';
import { untrustedNeighbours } from '../untrusted-neighbours.ts';
import type { BcmInventory } from './bcm-inventory.ts';
import { isControlPlaneNode, thisControlPlaneNode } from './control-plane-node.ts';
import { readSiteDefaults } from './site-defaults.ts';
import { inventorySources, listedBy } from './sources.ts';
import { varsFolders } from './vars-folders.ts';

const CMSH = '/cm/local/apps/cmd/bin/cmsh';

/** An inventory, with the roles of the nodes if it came from cmsh, so that they need not be read again. */
export interface LoadedInventory extends Outcome<Inventory> {
  readonly roles?: Roles | undefined;
  /** The folders that contain the inventory's files. */
  readonly folders?: readonly string[];
}

export type Roles = ReadonlyMap<string, readonly EffectiveRole[]>;

/**
 * Reads the inventory from the `-i` argument, from cmsh on a head node, or from the source that Ansible's configuration
 * names. Adds the `group_vars` and `host_vars` next to the inventory file and, if its path is given, next to the
 * playbook. Diagnostics: `file-not-found`, `invalid-inventory`, `bcm-refused`, `passive-head-node`, and findings in
 * those variables and in the site's defaults.
 */
export async function loadInventory(io: Io, file: string | undefined, playbook?: string): Promise<LoadedInventory> {
  const { loaded, ofDefaults } = await readWithDefaults(io, file, playbook);
  const diagnostics = [...loaded.diagnostics, ...ofDefaults];
  return hasErrors(ofDefaults) ? { diagnostics } : { ...loaded, diagnostics };
}

/**
 * Reads the inventory for a command that only looks at the cluster. A fault in the site's defaults is only a warning
 * there, and their valid lines apply. `defaultsProblem` describes the first fault.
 */
export async function loadInventoryToLook(
  io: Io,
  file: string | undefined,
): Promise<LoadedInventory & { readonly defaultsProblem: string | undefined }> {
  const { loaded, ofDefaults } = await readWithDefaults(io, file, undefined);
  const warnings = ofDefaults.map(one => ({ ...one, severity: 'warning' as const }));
  const fault = ofDefaults.find(({ severity }) => severity === 'error');
  const defaultsProblem = fault && `no playbook can run until the site's defaults are corrected: ${fault.message}`;
  return { ...loaded, diagnostics: [...loaded.diagnostics, ...warnings], defaultsProblem };
}

async function readWithDefaults(
  io: Io,
  file: string | undefined,
  playbook: string | undefined,
): Promise<{ loaded: LoadedInventory; ofDefaults: readonly Diagnostic[] }> {
  const varsFiles = new Map<string, string>();
  const loaded = await readHosts(io, file, playbook, varsFiles);
  if (!loaded.value) return { loaded, ofDefaults: [] };
  const { value: written, diagnostics: ofDefaults } = readSiteDefaults(io, varsFiles);
  const siteDefaults = written && defaultsFor(loaded.value, written);
  return { loaded: { ...loaded, value: { ...loaded.value, varsFiles, siteDefaults } }, ofDefaults };
}

/** Adds the text of each file of variables to `varsFiles`. */
async function readHosts(
  io: Io,
  file: string | undefined,
  playbook: string | undefined,
  varsFiles: Map<string, string>,
): Promise<LoadedInventory> {
  const found = new Findings();
  const folders = varsFolders(io);
  const readFile = (path: string): string | undefined => {
    const text = folders.readFile(path);
    if (text !== undefined) varsFiles.set(path, text);
    return text;
  };
  const noting = { ...folders, readFile };
  const given = playbook === undefined ? [] : varsBeside(posix.dirname(playbook), 'playbook', noting, found);
  if (file !== undefined) {
    const { readInventories } = await import('../../language/inventory/inventory.ts');
    const { validators } = await import('../../generated/validators.js');
    const { value: sources, diagnostics: missing } = await inventorySources(io, file, listedBy);
    if (!sources) {
      if (playbook === undefined || !runsOnlyHere(playbook, folders.readFile)) return { diagnostics: missing };
      const warnings = missing.map(one => ({ ...one, severity: 'warning' as const }));
      return outcome(mergeVars(emptyInventory, given, found, machineOf(io)), [...warnings, ...found.diagnostics]);
    }
    const besides = [...new Set(sources.map(({ name }) => posix.dirname(name)))];
    const strange = besides.flatMap(folder => untrustedNeighbours(io, folder));
    if (strange.length > 0) return { diagnostics: strange };
    given.unshift(...besides.flatMap(folder => varsBeside(folder, 'inventory', noting, found)));
    const { value, diagnostics } = readInventories(sources, validators.inventory, given, machineOf(io));
    const located = value && (await withPlatform(io, value));
    const all = [...diagnostics, ...found.diagnostics, ...(located?.diagnostics ?? [])];
    return { ...outcome(located?.value, all), folders: besides };
  }
  const cmsh = findCmsh(io);
  if (cmsh !== undefined) {
    const {
      value: written,
      diagnostics,
      roles,
      clusters,
      outputs,
    } = await writtenByCmsh(io, cmsh, playbook !== undefined);
    const merged = written && mergeVars(written, given, found, machineOf(io));
    const inventory = merged && {
      ...merged,
      ...(clusters && { clusters }),
      answers: outputs && { readAtMs: io.clock.now(), outputs },
    };
    return { ...outcome(inventory, [...diagnostics, ...found.diagnostics]), roles };
  }
  const configured = ansibleConfig(io).reading('inventory');
  if (configured !== undefined) return await readHosts(io, configured, playbook, varsFiles);
  if (playbook !== undefined && runsOnlyHere(playbook, folders.readFile)) {
    return outcome(mergeVars(emptyInventory, given, found, machineOf(io)), found.diagnostics);
  }
  if (isControlPlaneNode()) {
    const here = mergeVars(thisControlPlaneNode(), given, found, machineOf(io));
    const located = here && (await withPlatform(io, here));
    return outcome(located?.value, [...found.diagnostics, ...(located?.diagnostics ?? [])]);
  }
  const message = 'there is no inventory, and this is not a head node, because it has no cmsh';
  const hint = 'name one with -i FILE, or run quorate on the head node';
  return { diagnostics: [{ code: 'invalid-inventory', severity: 'error', message, hint }] };
}

/**
 * Adds the etcd clusters that the inventory describes, without contacting any host. Without BCM, it also adds
 * localhost, on which procedures run.
 */
async function withPlatform(io: Io, inventory: Inventory): Promise<Outcome<Inventory>> {
  const { withEtcdVars } = await import('../../language/inventory/etcd-vars.ts');
  const isOnHeadNode = findCmsh(io) !== undefined;
  const stacked = withStackedEtcd(inventory, isOnHeadNode);
  const { value, diagnostics } = withEtcdVars(stacked ?? inventory, machineOf(io));
  const clusters = value && clustersWithoutBcm(value, isOnHeadNode, stacked !== undefined);
  return outcome(clusters ? withLocalhost({ ...value, clusters }) : value, diagnostics);
}

function outcome(value: Inventory | undefined, diagnostics: readonly Diagnostic[]): Outcome<Inventory> {
  return value && !hasErrors(diagnostics) ? { value, diagnostics } : { diagnostics };
}

/** Returns the path of cmsh; undefined if this machine is not a head node. */
export function findCmsh(io: Io): string | undefined {
  // Use only absolute PATH entries. An empty entry means the working directory, where another user may have put a fake
  // cmsh.
  const onPath = (io.env.PATH ?? '')
    .split(':')
    .filter(isAbsolute)
    .map(folder => join(folder, 'cmsh'));
  return [CMSH, ...onPath].find(path => isExecutable(path) && whyDistrusted(path) === undefined);
}

async function writtenByCmsh(io: Io, cmsh: string, forChanges: boolean): Promise<BcmInventory> {
  // These imports are lazy, so that lint, which never gets here, does not load the code that starts processes.
  const [{ openLocal }, { readBcmInventory }] = await Promise.all([
    import('../../host/transports/local.ts'),
    import('./bcm-inventory.ts'),
  ]);
  const local = hostname();
  const connection = await openLocal({ name: local }, `inventory-${io.random(4)}`, {
    clock: io.clock,
    environment: io.env,
  });
  try {
    return await readBcmInventory(connection, { cmsh, local, forChanges });
  } finally {
    await connection.close();
  }
}
