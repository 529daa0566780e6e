import { MANAGER_DEFAULTS, parameterName } from '../../../core/parameters/convert.ts';
import { nearMiss } from '../../hints/did-you-mean.ts';
import { spellingFix } from '../../hints/fixes.ts';
import { at, keysOf } from '../../schemas/schema-walk.ts';
import { type Entry, holdsExpression, type MapNode, type Node } from '../../syntax/document.ts';
import { parseMap } from '../../syntax/parse-values.ts';
import { withoutPrefix } from '../../syntax/prefix.ts';
import type { Context, ModuleDefaults } from '../context.ts';
import { isAnsibleModule } from './ansible-modules.ts';
import { isOfAnsible } from './parameter-doubts.ts';
import { reportUnknownModule } from './unknown-module.ts';

/**
 * Returns the defaults that apply under a `module_defaults` keyword. As in Ansible, its parameters for a module replace
 * the inherited ones. Their values are checked with each task that uses them.
 */
export function moduleDefaultsIn({ analysis, moduleDefaults }: Context, node: Node | undefined): ModuleDefaults {
  if (!node) return moduleDefaults;
  const defaults = new Map(moduleDefaults);
  const what = '`module_defaults`';
  if (node.kind === 'list' || holdsExpression(node)) {
    analysis.unusable(node, what, 'a map of modules and their parameters', true);
    return defaults;
  }
  for (const entry of parseMap(analysis, node, what, 'a map of modules and their parameters')?.entries ?? []) {
    const name = withoutPrefix(entry.key);
    const module = analysis.modules.get(name);
    if (name.startsWith('group/')) {
      analysis.unsupported('invalid-value', entry.keySpan, 'there are no groups of modules', 'name each module');
    } else if (!module && isMisspelt(name, analysis.modules.keys())) reportUnknownModule(analysis, entry);
    if (holdsExpression(entry.value)) {
      analysis.unusable(entry.value, `what ${what} gives ${name}`, 'a map of parameters', true);
      continue;
    }
    const map = parseMap(analysis, entry.value, `what ${what} gives ${name}`, 'a map of parameters');
    if (map) defaults.set(name, map);
    // The parameters of Ansible's modules are checked with each task, as far as they are known.
    if (!module || !map || isOfAnsible(module) || name.includes('.')) continue;
    const known = keysOf(at(module.params, []));
    for (const { key, keySpan } of map.entries) {
      if (known.length === 0 || known.includes(parameterName(module, key))) continue;
      const hint = nearMiss(key, known) ?? `it has ${known.join(', ')}`;
      analysis.error('unknown-parameter', keySpan, `${name} has no parameter \`${key}\``, {
        hint,
        fix: spellingFix(keySpan, key, known),
      });
    }
  }
  return defaults;
}

/**
 * True if a module name looks like a typo. Other unknown modules are loaded, or reported, only when a task uses them.
 */
const isMisspelt = (name: string, known: Iterable<string>): boolean =>
  !isAnsibleModule(name) && nearMiss(name, known) !== undefined;

/**
 * Returns a module's default parameters. For `package`, they include the defaults of all package managers, because the
 * one that runs depends on the host.
 */
export function defaultsOf(module: string, all: ModuleDefaults): MapNode | undefined {
  const own = all.get(module);
  const managers =
    module === 'package' ? [...all].filter(([name]) => /(?:^|\.)(?:apt|dnf5?|yum|zypper|apk|pacman)$/.test(name)) : [];
  const span = managers[0]?.[1].span;
  if (!span) return own;
  const entries = managers.map(([key, value]) => ({ key, keySpan: span, value }));
  const carried: Entry = { key: MANAGER_DEFAULTS, keySpan: span, value: { kind: 'map', span, entries } };
  return { kind: 'map', span, entries: [...(own?.entries ?? []), carried] };
}

/** Fills in the missing parameters from the defaults. */
export function withDefaults(map: MapNode, defaults: MapNode | undefined): MapNode {
  const missing = defaults?.entries.filter(({ key }) => !map.entries.some(own => own.key === key)) ?? [];
  return missing.length === 0 ? map : { ...map, entries: [...map.entries, ...missing] };
}
