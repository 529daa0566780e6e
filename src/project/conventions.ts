import { parseAnsibleBoolean, readConnectionVar } from '../core/ansible/connection-vars.ts';
import { type HonouredSetting, runSettings } from '../core/ansible/settings.ts';
import type { Carrier, ConnectionVars, Inventory, InventoryHost } from '../core/inventory.ts';
import { withoutUndefined } from '../core/without-undefined.ts';
import type { Io } from '../io/io.ts';
import { withHostDefaults } from '../language/inventory/connection-defaults.ts';

/** Returns each setting that has a value, as a pair of its definition and that value. */
function givenSettings({ conventions }: Io): readonly (readonly [HonouredSetting, string])[] {
  const values = new Map(Object.entries(conventions?.settings ?? {}));
  return Object.entries(runSettings).flatMap(([name, setting]) => {
    const text = values.get(name);
    return text === undefined ? [] : [[setting, text] as const];
  });
}

/** Applies the run's connection settings to the hosts in the inventory that have none of their own. */
export function withRunDefaults(io: Io, inventory: Inventory, via: Carrier | undefined): Inventory {
  const { becomePassword, settings } = io.conventions ?? {};
  const reached: ConnectionVars = withoutUndefined({ via, becomePassword: becomePassword || undefined });
  for (const [{ variable }, text] of givenSettings(io))
    if (variable !== undefined) Object.assign(reached, readConnectionVar(variable, text));
  const python = settings?.interpreter_python ?? 'auto';
  return withHostDefaults(inventory, {
    reached,
    vars: /^auto/.test(python) ? {} : { ansible_python_interpreter: python },
  });
}

/**
 * Like `withRunDefaults`, for a command that has no play to carry `--become`. The flag then acts like `ansible_become`
 * for all ssh hosts that do not set that variable.
 */
export function withLoginDefaults(io: Io, inventory: Inventory): Inventory {
  const completed = withRunDefaults(io, inventory, undefined);
  const { become = 'no', become_user: user = 'root' } = io.conventions?.settings ?? {};
  if (!parseAnsibleBoolean(become) || user !== 'root') return completed;
  const asRoot = (host: InventoryHost): InventoryHost =>
    host.connection === 'local' || Object.hasOwn(host.vars, 'ansible_become') ? host : { ...host, becomesRoot: true };
  return { ...completed, hosts: new Map([...completed.hosts].map(([name, host]) => [name, asRoot(host)])) };
}

/** Returns the default values of play keywords, taken from the run's settings. */
export function playDefaultsOf(io: Io): Readonly<Record<string, string | number | boolean>> {
  const defaults = givenSettings(io).flatMap(([{ keyword, kind }, text]): [string, string | number | boolean][] => {
    if (keyword === undefined) return [];
    if (kind === 'switch') return parseAnsibleBoolean(text) ? [[keyword, true]] : [];
    if (kind === 'count') return Number(text) > 0 ? [[keyword, Number(text)]] : [];
    return [[keyword, text]];
  });
  return Object.fromEntries(defaults);
}
