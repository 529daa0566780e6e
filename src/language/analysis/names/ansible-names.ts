import { posix } from 'node:path';
import type { InventorySource } from '../../../core/inventory.ts';
import { unlessFailure } from '../../../core/limits/or-nothing.ts';
import { computedTemplate, type Scope, type Template } from '../../../core/template.ts';
import type { Json, Value } from '../../../core/value.ts';
import {
  anything,
  booleanType,
  integerType,
  listOf,
  mapOf,
  nullType,
  stringType,
  type Type,
  union,
} from '../../types/types.ts';

/** Variables that depend on a run's options or state. `runner/steps/host-context.ts` supplies the values. */
const runNames = {
  ansible_diff_mode: booleanType,
  ansible_forks: integerType,
  ansible_verbosity: integerType,
  ansible_limit: stringType,
  ansible_play_hosts: listOf(stringType),
  ansible_play_batch: listOf(stringType),
  ansible_connection: stringType,
  ansible_ssh_host: stringType,
  // The next four are set only if a user or port is configured.
  ansible_user: stringType,
  ansible_ssh_user: stringType,
  ansible_port: integerType,
  ansible_ssh_port: integerType,
  // Ansible sets this variable only for a `localhost` that is not in the inventory.
  ansible_python_interpreter: stringType,
} as const satisfies Readonly<Record<string, Type>>;

const playNames = {
  playbook_dir: stringType,
  inventory_dir: stringType,
  inventory_file: stringType,
  inventory_hostname_short: stringType,
  ansible_host: stringType,
  ansible_check_mode: booleanType,
  ansible_play_name: stringType,
  ansible_play_hosts_all: listOf(stringType),
  ansible_run_tags: listOf(stringType),
  ansible_skip_tags: listOf(stringType),
  ansible_version: mapOf(anything),
  ansible_search_path: listOf(stringType),
  ansible_inventory_sources: listOf(stringType),
  ansible_playbook_python: stringType,
  ansible_config_file: union(stringType, nullType),
  vars: mapOf(anything),
} as const satisfies Readonly<Record<string, Type>>;

/**
 * The variables that Ansible sets in every play, besides the magic variables. Unlike the magic ones, they can be
 * overridden.
 */
export const ansibleNames: Readonly<Record<string, Type>> = { ...runNames, ...playNames };

/** The ansible-core version that quorate reports. quorate was compared with the documentation of this version. */
const VERSION = { full: '2.20.0', string: '2.20.0', major: 2, minor: 20, revision: 0 };

/** The data from which Ansible's play variables are computed. Paths are absolute. */
export interface PlayFacts {
  readonly span: Template['span'];
  readonly playbookDir: string;
  readonly inventories: readonly InventorySource[];
  readonly playName: string;
  readonly hosts: readonly string[];
  readonly tags: readonly string[];
  readonly skipTags: readonly string[];
}

/**
 * Returns a map of all variables, each of which is rendered when it is read. Variables that cannot be rendered are
 * omitted.
 */
function allVariables(scope: Scope): Value {
  const all: Record<string, Value> = {};
  for (const name of scope.names?.() ?? []) {
    if (name === 'vars' || name === 'hostvars') continue;
    Object.defineProperty(all, name, { enumerable: true, get: () => unlessFailure(() => scope.get(name)) });
  }
  return all;
}

/** Returns the values of Ansible's built-in variables for a play. */
export function ansibleValues(play: PlayFacts): ReadonlyMap<string, Template> {
  const { span, hosts } = play;
  const template = (render: (scope: Scope) => Value): Template => computedTemplate(span, render);
  const constant = (value: Json): Template => template(() => value);
  const values: Readonly<Record<keyof typeof playNames, Template>> = {
    playbook_dir: constant(play.playbookDir),
    inventory_dir: template(scope => posix.dirname(inventoryFileOf(play, scope))),
    inventory_file: template(scope => inventoryFileOf(play, scope)),
    inventory_hostname_short: template(scope => String(scope.get('inventory_hostname') ?? '').replace(/\..*/, '')),
    // This is the fallback if the inventory gives no address.
    ansible_host: template(scope => scope.get('inventory_hostname') ?? ''),
    ansible_check_mode: template(scope => scope.get('check_mode') ?? false),
    ansible_play_name: constant(play.playName),
    ansible_play_hosts_all: constant(hosts),
    ansible_run_tags: constant(play.tags.length === 0 ? ['all'] : play.tags),
    ansible_skip_tags: constant(play.skipTags),
    ansible_version: constant(VERSION),
    ansible_search_path: constant([play.playbookDir]),
    ansible_inventory_sources: constant(play.inventories.map(({ origin }) => origin)),
    ansible_playbook_python: constant('/usr/bin/python3'),
    ansible_config_file: constant(null),
    vars: template(allVariables),
  };
  return new Map(Object.entries(values));
}

/** As in Ansible, a host belongs to the first inventory that names it. */
function inventoryFileOf({ inventories }: PlayFacts, scope: Scope): string {
  const host = String(scope.get('inventory_hostname'));
  return (inventories.find(({ hosts }) => hosts.has(host)) ?? inventories[0])?.origin ?? '';
}
