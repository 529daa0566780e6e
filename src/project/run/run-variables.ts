// Collects the values that a run takes from files, the inventory and its inputs. The journal has only their digests.

import { extname } from 'node:path';
import type { Json } from '../../core/value.ts';
import { SHIPPED } from '../../history/recorded-files.ts';
import { flowYaml } from '../../language/analysis/names/extra-vars.ts';
import { parseYaml } from '../../language/syntax/yaml.ts';
import { YAML_LIST } from '../../runner/journal/format.ts';
import type { Variables } from '../../runner/journal/variable-digests.ts';
import { MODULE_ENDINGS } from '../own-modules.ts';

/** The two sources of variables that are not files. */
export const INVENTORY = 'inventory';
export const INPUTS = 'inputs';

/** The name that stands for all of a file that is not a map of variables, such as a template. */
export const WHOLE_FILE = '';

type Values = Readonly<Record<string, Json>>;

export interface VariableSources {
  /** The texts of files, by path. Those of the playbook itself are passed over. */
  readonly files: Iterable<readonly [string, string]>;
  readonly hosts: readonly { readonly name: string; readonly vars?: Values }[];
  readonly inputs: Values;
}

export function variablesIn({ files, hosts, inputs }: VariableSources): Variables {
  const ofFiles = [...files].filter(([path, text]) => !isPlaybookText(path, text));
  const given = Object.entries(inputs).map(([name, value]) => [name, JSON.stringify(value)] as const);
  return new Map([
    ...ofFiles.map(([path, text]) => [path, variablesOfFile(path, text)] as const),
    [INVENTORY, variablesOfHosts(hosts)],
    [INPUTS, new Map(given)],
  ]);
}

const isYaml = (path: string): boolean => ['', '.yml', '.yaml', '.json'].includes(extname(path));

/** True for a list of plays or tasks, a custom module and a shipped file. The journal has their text. */
export function isPlaybookText(path: string, text: string): boolean {
  if (path.startsWith(SHIPPED) || MODULE_ENDINGS.includes(extname(path).slice(1))) return true;
  return isYaml(path) && YAML_LIST.test(text);
}

function variablesOfFile(path: string, text: string): ReadonlyMap<string, string> {
  const root = isYaml(path) ? parseYaml({ name: path, text }).value : undefined;
  if (root?.kind === 'scalar' && root.value === null) return new Map();
  if (root?.kind !== 'map') return new Map([[WHOLE_FILE, text]]);
  return new Map(root.entries.map(({ key, value }) => [key, flowYaml(value, encrypted => encrypted)]));
}

/** Matches an encrypted value in JSON. It changes with each edit of its file, whose own digests show what is new. */
const ENCRYPTED = /\$ANSIBLE_VAULT;[^"']*/g;

/** A variable counts once for all hosts. If they share its value, it does not change when one of them leaves. */
function variablesOfHosts(hosts: VariableSources['hosts']): ReadonlyMap<string, string> {
  const names = new Set(hosts.values().flatMap(({ vars = {} }) => Object.keys(vars)));
  const textOf = (name: string): string => {
    const owners = hosts.filter(({ vars = {} }) => Object.hasOwn(vars, name));
    const values = [...new Set(owners.map(({ vars }) => vars?.[name]))].map(value => JSON.stringify(value));
    const [first = ''] = values;
    return values.every(value => value === first)
      ? first
      : JSON.stringify(owners.map(host => [host.name, host.vars?.[name]]));
  };
  return new Map(names.values().map(name => [name, textOf(name).replaceAll(ENCRYPTED, '')]));
}
