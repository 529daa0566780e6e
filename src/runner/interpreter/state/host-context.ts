import { Failure } from '../../../core/failure.ts';
import { groupsVariable, type Inventory, type InventoryHost } from '../../../core/inventory.ts';
import { CURRENT_FACTS, type LateVarsFile, type Play, type Step } from '../../../core/plan.ts';
import { computedTemplate, type Template } from '../../../core/template.ts';
import { OMIT, type Value } from '../../../core/value.ts';
import type { Faults } from '../fault.ts';
import { loginNamesOfHost, loginNamesOfKeywords } from '../hosts/login.ts';
import type { RunInventory } from '../variables/run-inventory.ts';
import { type Layer, VariableScope, valuesLayer, varsLayer } from '../variables/scope.ts';
import type { Batch } from './batch.ts';
import { forksOf, type Pass } from './pass.ts';
import type { RoleRun } from './role-runs.ts';

/** A host that is running the steps, with the variables in scope at this point. */
export interface HostContext {
  readonly host: string;
  readonly names: VariableScope;
  /** True in a procedure whose caller has `check_mode: true`. */
  readonly isOnlyPlanned?: boolean;
}

/** The settings that a step inherits from its blocks, includes and play, and the state of the pass. */
export interface StepContext {
  readonly pass: Pass;
  /** The current loop items of the enclosing includes, outermost first. */
  readonly within: readonly string[];
  /** The keys of the current iterations, outermost first. They may be secret. */
  readonly iterationKeys?: readonly (string | undefined)[];
  /** Conditions of the enclosing blocks and imports, evaluated for each task. */
  readonly conditions: readonly Template[];
  /** Conditions of the enclosing includes, which were evaluated when they were entered. */
  readonly enteredIf?: readonly Template[];
  /** True if a `rescue` will handle failures. */
  readonly rescued: boolean;
  /** True in an `always` section, which runs even when the run is being stopped. */
  readonly cleaning: boolean;
  /** True in an `undo` section. */
  readonly isUndo?: true;
  /** The innermost role around the step. A handler has none, because it runs whenever it is notified. */
  readonly roleRun?: RoleRun | undefined;
  /** Inside a role: the hosts for which `end_role` has ended it. */
  readonly endedRole?: Set<string>;
  /** The name of the outermost enclosing named block that belongs to a shipped procedure. */
  readonly phase?: string;
  /** Inside `play_on`: the hosts that have included the play, outermost first. */
  readonly callers?: readonly string[];
  /** Inside a task or an include with `run_once`: the hosts for which it runs. */
  readonly onceFor?: readonly string[] | undefined;
  /** The list of steps that is being run. */
  readonly siblings?: readonly Step[];
  readonly play: Play;
  readonly batch: Batch;
  /**
   * The hosts on which a resume may use this step's recorded result even though other steps have already run for real.
   * If absent, recorded results are used strictly in order.
   */
  readonly done?: ReadonlySet<string>;
  /** The maximum number of hosts to work on at the same time. */
  readonly forks: number;
}

/** Runs one step. Code that `run-steps.ts` calls receives this as an argument, because steps contain steps. */
export type RunStep = (
  step: Step,
  contexts: readonly HostContext[],
  stepContext: StepContext,
) => Faults | Promise<Faults>;

/** Like `RunStep`, for a list of steps. */
export type RunSteps = (
  steps: readonly Step[],
  contexts: readonly HostContext[],
  stepContext: StepContext,
) => Promise<Faults>;

/** The state from which a host's variables are built. There is no batch before the play begins. */
type PlayState = Pick<StepContext, 'play' | 'pass'> & Partial<Pick<StepContext, 'batch'>>;

/** The contexts of a play's hosts. `hosts` are those that have not failed. */
export function hostContexts(state: PlayState, hosts: readonly string[]): readonly HostContext[] {
  const hostvars = {};
  return hosts.map(host => ({ host, names: scopeOf(state, host, hostvars) }));
}

/** Returns the variables of a delegate host. As in Ansible, its host-specific `vars_files` may be missing. */
export function scopeOfDelegate({ play, ...state }: PlayState, host: string): VariableScope {
  return scopeOf({ ...state, play: { ...play, lateFiles: (play.lateFiles ?? []).map(ifPresent) } }, host, {});
}

function ifPresent(read: LateVarsFile): LateVarsFile {
  return scope => {
    try {
      return read(scope);
    } catch (error) {
      if (error instanceof Failure && error.code === 'file-not-found') return noTemplates;
      throw error;
    }
  };
}

/** The value of `hostvars`. */
export function hostvarsOf(state: PlayState, hostvars: Record<string, Value> = {}): Value {
  addHostvars(hostvars, name => scopeOf(state, name, hostvars), state);
  return hostvars;
}

/** Adds any missing hosts to `hostvars`, because tasks can add hosts to the inventory. */
function addHostvars(hostvars: Record<string, Value>, names: (host: string) => VariableScope, state: PlayState): void {
  const { hosts } = state.pass.inventory;
  if (Object.getOwnPropertyNames(hostvars).length === hosts.size) return;
  for (const [name, { isImplicit = false }] of hosts) {
    if (Object.hasOwn(hostvars, name)) continue;
    // As in Ansible, a loop over all hosts does not include this machine if the inventory does not list it.
    Object.defineProperty(hostvars, name, { enumerable: !isImplicit, get: () => variablesOf(name, names, state) });
  }
}

function scopeOf(state: PlayState, host: string, hostvars: Record<string, Value>): VariableScope {
  const { play, pass, batch } = state;
  const isActive = (name: string) => !pass.failedHosts.has(name) && batch?.hasLeft(name) !== true;
  const activeInBatch = () => (batch?.hosts ?? play.hosts).filter(isActive);
  const hostLists = new Map([
    ['ansible_play_hosts', computedTemplate(play.span, () => (play.unordered ?? play.hosts).filter(isActive))],
    ['ansible_play_batch', computedTemplate(play.span, activeInBatch)],
  ]);
  const { inventory } = pass;
  const known = inventory.hosts.get(host);
  const fixed = new Map<string, () => Value>([
    ['inventory_hostname', () => host],
    ['groups', () => groupsVariable(inventory)],
    ['group_names', () => groupsOf(host, inventory)],
    ['play_hosts', activeInBatch],
    ['hostvars', () => hostvarsOf(state, hostvars)],
    // The search for edits must see the values that the real run has seen.
    ['check_mode', () => pass.kind.name !== 'edits' && pass.prediction.checkMode()],
    ['allowed_risks', () => pass.dryRun.allowed],
    ['repeated_run', () => pass.deps.repeated === true || pass.deps.recordedRun !== undefined],
    ['omit', () => OMIT],
    [CURRENT_FACTS, () => pass.variables.hasCurrentFacts(host)],
  ]);
  const { diff = false, verbose = 0, limit } = pass.deps.options;
  const layers: readonly Layer[] = [
    ...(known ? [loginNamesOfHost(known)] : []),
    ...loginNamesOfKeywords(play.login),
    valuesLayer('role-defaults', {
      ansible_diff_mode: diff,
      ansible_forks: forksOf(pass),
      ansible_verbosity: verbose,
      ...(limit === undefined ? {} : { ansible_limit: limit }),
    }),
    ...varsLayer('role-defaults', hostLists),
    // `ansible_facts` exists even before any facts are gathered.
    valuesLayer('role-defaults', { ansible_facts: {} }),
    valuesLayer('role-defaults', known?.isImplicit && hasPython(pass) ? { ansible_python_interpreter: PYTHON } : {}),
    ...varsLayer('role-defaults', play.roleDefaults ?? new Map()),
    ...inventoryLayers(host, inventory),
    { level: 'facts', kind: 'values', values: pass.variables.factsOf(host) },
    ...varsLayer('play', play.vars),
    ...varsLayer('vars-files', play.fileVars ?? new Map()),
    ...varsLayer('role-vars', play.roleVars ?? new Map()),
    ...pass.variables.roleExportsOf(play.id).layers,
    { level: 'included-vars', kind: 'vars', vars: pass.variables.includedVarsOf(host) },
    { level: 'found', kind: 'values', values: pass.variables.hostVarsOf(host) },
    valuesLayer('params', play.params),
    ...varsLayer('params', play.extraTemplates ?? noTemplates),
  ];
  const { derived, machine } = pass.deps;
  const { extraVars, mergesMaps, lateFiles = [] } = play;
  const names = new VariableScope(fixed, layers, {
    derived,
    machine: machine && pass.readAhead.watch(machine),
    overridesMachine: machine !== undefined,
    extraVars,
    mergesMaps,
  });
  return lateFiles.reduce((before, read) => before.with(lateFileLayer(read, before)), names);
}

/**
 * Creates the variable layer for a `vars_files` entry. The file is resolved at each use, because facts can change its
 * name.
 */
function lateFileLayer(read: LateVarsFile, names: VariableScope): Layer {
  return {
    level: 'vars-files',
    kind: 'vars',
    get vars() {
      return read(names);
    },
  };
}

/** Returns the layers with a host's inventory variables, which tasks such as `group_by` and `add_host` can extend. */
function inventoryLayers(host: string, inventory: RunInventory): readonly Layer[] {
  const { hosts } = inventory;
  let known: InventoryHost | undefined;
  let values = new Map<string, Value>();
  const level = 'hosts-beside-playbook';
  return [
    {
      level,
      kind: 'values',
      get values() {
        const current = hosts.get(host);
        if (current !== known) values = new Map(Object.entries(current ? inventory.valuesOf(current) : {}));
        known = current;
        return values;
      },
    },
    {
      level,
      kind: 'vars',
      get vars() {
        return hosts.get(host)?.templates ?? noTemplates;
      },
    },
  ];
}

const noTemplates: ReadonlyMap<string, Template> = new Map();

const PYTHON = '/usr/bin/python3';

const hasPython = ({ deps }: Pass): boolean => deps.machine?.look(PYTHON) !== undefined;

/** The host's groups except `all`, sorted by name. */
function groupsOf(host: string, { groups }: Inventory): readonly string[] {
  const names = [...groups].filter(([name, hosts]) => name !== 'all' && hosts.includes(host)).map(([name]) => name);
  return names.toSorted();
}

/** A host's address, variables, registers and facts, rendered when they are read. */
function variablesOf(name: string, names: (host: string) => VariableScope, { play, pass }: PlayState): Value {
  const host = pass.inventory.hosts.get(name);
  if (!host) return {};
  const { inventory } = pass;
  const all: Record<string, Value> = {
    inventory_hostname: name,
    inventory_hostname_short: name.replace(/\..*/, ''),
    group_names: groupsOf(name, inventory),
    groups: groupsVariable(inventory),
    ...inventory.valuesOf(host),
  };
  for (const [name, template] of [...(host.templates ?? []), ...pass.variables.includedVarsOf(host.name)]) {
    Object.defineProperty(all, name, {
      enumerable: true,
      configurable: true,
      get: () => template.render(names(host.name)),
    });
  }
  for (const [name, value] of pass.variables.factsOf(host.name)) all[name] ??= value;
  const highest = Object.entries(play.extraVars ?? {});
  for (const [name, value] of [...pass.variables.hostVarsOf(host.name), ...highest])
    Object.defineProperty(all, name, { enumerable: true, configurable: true, value });
  for (const [name, template] of play.extraTemplates ?? [])
    Object.defineProperty(all, name, { get: () => template.render(names(host.name)) });
  // The shipped playbooks put the address into certificates and URLs, so no variable may replace it.
  return Object.defineProperty(all, 'quorate_address', { enumerable: false, value: host.address });
}
