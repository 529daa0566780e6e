import type { Inventory, InventoryHost } from '../../core/inventory.ts';
import { CURRENT_FACTS, type Play, type Step } from '../../core/plan.ts';
import type { Template } from '../../core/template.ts';
import { OMIT, type Value } from '../../core/value.ts';
import type { RunState } from '../run-state.ts';
import { type Layer, Names, valuesLayer, varsLayer } from '../scope.ts';
import type { Batch } from './batch.ts';

/** A host that runs through the steps, with the names it sees at this point. */
export interface HostContext {
  readonly host: string;
  readonly names: Names;
}

/** What a step inherits from the enclosing blocks, includes and the play, and the state of the pass. */
export interface StepContext {
  readonly runState: RunState;
  /** Items of the includes around it, outermost first. */
  readonly within: readonly string[];
  /** Conditions of the enclosing blocks and imports, evaluated for each task. */
  readonly conditions: readonly Template[];
  /** True if a `rescue` will handle failures. */
  readonly rescued: boolean;
  /** True in an `always` section, which runs even when the run is being stopped. */
  readonly cleaning: boolean;
  /** Inside a role: the hosts for which `end_role` has ended it. */
  readonly endedRole?: Set<string>;
  /** The list of steps that is being run. */
  readonly siblings?: readonly Step[];
  readonly play: Play;
  readonly batch: Batch;
  /**
   * Hosts on which the step may already be recorded although later steps ran live. Absent: recorded results are used in
   * order.
   */
  readonly done?: ReadonlySet<string>;
  /** The maximum number of hosts at once. */
  readonly forks: number;
}

/** The contexts of a play's hosts. `hosts` are those that have not failed. */
export function hostContexts(play: Play, hosts: readonly string[], runState: RunState): readonly HostContext[] {
  const hostvars: Record<string, Value> = {};
  const names = (host: string) => namesOf(play, host, hostvars, runState);
  addHostvars(hostvars, names, runState);
  return hosts.map(host => ({ host, names: names(host) }));
}

/** Adds the hosts that are not there yet: tasks can add some to the inventory. */
function addHostvars(hostvars: Record<string, Value>, names: (host: string) => Names, runState: RunState): void {
  const { hosts } = runState.inventory;
  if (Object.getOwnPropertyNames(hostvars).length === hosts.size) return;
  for (const [name, { isImplicit = false }] of hosts) {
    if (Object.hasOwn(hostvars, name)) continue;
    // As in Ansible, a loop over all hosts does not include this machine if the inventory does not list it.
    Object.defineProperty(hostvars, name, { enumerable: !isImplicit, get: () => variablesOf(name, names, runState) });
  }
}

function namesOf(play: Play, host: string, hostvars: Record<string, Value>, runState: RunState): Names {
  const { inventory } = runState;
  const { isImplicit } = inventory.hosts.get(host) ?? {};
  const fixed = new Map<string, () => Value>([
    ['inventory_hostname', () => host],
    ['groups', () => Object.fromEntries(inventory.groups)],
    ['group_names', () => groupsOf(host, inventory)],
    ['play_hosts', () => play.hosts],
    [
      'hostvars',
      () => {
        addHostvars(hostvars, name => namesOf(play, name, hostvars, runState), runState);
        return hostvars;
      },
    ],
    [
      'check_mode',
      () => {
        runState.readCheckMode = true;
        return runState.check;
      },
    ],
    ['allowed_risks', () => runState.allowed],
    ['repeated_run', () => runState.deps.repeated === true || runState.deps.recordedRun !== undefined],
    ['omit', () => OMIT],
    [CURRENT_FACTS, () => runState.hasCurrentFacts(host)],
  ]);
  const { diff = false, verbose = 0 } = runState.deps.options;
  const layers: readonly Layer[] = [
    valuesLayer('role-defaults', {
      ansible_diff_mode: diff,
      ansible_forks: runState.forks,
      ansible_verbosity: verbose,
    }),
    // There before any are gathered.
    valuesLayer('role-defaults', { ansible_facts: {} }),
    valuesLayer('role-defaults', isImplicit && hasPython(runState) ? { ansible_python_interpreter: PYTHON } : {}),
    ...varsLayer('role-defaults', play.roleDefaults ?? new Map()),
    ...inventoryLayers(host, inventory),
    { level: 'facts', kind: 'values', values: runState.factsOf(host) },
    ...varsLayer('play', play.vars),
    ...varsLayer('vars-files', play.fileVars ?? new Map()),
    ...varsLayer('role-vars', play.roleVars ?? new Map()),
    ...runState.roleExportsOf(play.id).layers,
    { level: 'included-vars', kind: 'vars', vars: runState.includedVarsOf(host) },
    { level: 'found', kind: 'values', values: runState.hostVarsOf(host) },
    valuesLayer('params', play.params),
  ];
  const { derived, machine } = runState.deps;
  return new Names(fixed, layers, { derived, machine: machine && runState.readAhead.watch(machine) });
}

/** The variables of a host, which tasks can add to: `group_by`, `add_host`. */
function inventoryLayers(host: string, { hosts }: Inventory): readonly Layer[] {
  let known: InventoryHost | undefined;
  let values = new Map<string, Value>();
  const level = 'hosts-beside-playbook';
  return [
    {
      level,
      kind: 'values',
      get values() {
        const current = hosts.get(host);
        if (current !== known) values = new Map(Object.entries(current?.vars ?? {}));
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

const hasPython = ({ deps }: RunState): boolean => deps.machine?.look(PYTHON) !== undefined;

/** The host's groups except `all`, sorted by name. */
function groupsOf(host: string, { groups }: Inventory): readonly string[] {
  const names = [...groups].filter(([name, hosts]) => name !== 'all' && hosts.includes(host)).map(([name]) => name);
  return names.toSorted();
}

/** A host's address, variables, registers and facts, rendered when they are read. */
function variablesOf(name: string, names: (host: string) => Names, runState: RunState): Value {
  const host = runState.inventory.hosts.get(name);
  if (!host) return {};
  const { inventory } = runState;
  const all: Record<string, Value> = {
    inventory_hostname: name,
    inventory_hostname_short: name.replace(/\..*/, ''),
    group_names: groupsOf(name, inventory),
    groups: Object.fromEntries(inventory.groups),
    ...host.vars,
  };
  for (const [name, template] of [...(host.templates ?? []), ...runState.includedVarsOf(host.name)]) {
    Object.defineProperty(all, name, {
      enumerable: true,
      configurable: true,
      get: () => template.render(names(host.name)),
    });
  }
  for (const [name, value] of runState.factsOf(host.name)) all[name] ??= value;
  for (const [name, value] of runState.hostVarsOf(host.name))
    Object.defineProperty(all, name, { enumerable: true, value });
  return Object.defineProperty(all, 'address', { enumerable: true, value: host.address });
}
