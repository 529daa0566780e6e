import type { ConnectionVars, Inventory, InventoryHost } from '../../core/inventory.ts';
import type { Json } from '../../core/value.ts';

/** Defaults for all hosts, from command-line options and Ansible's configuration. */
export interface HostDefaults {
  readonly reached: ConnectionVars;
  readonly vars: Readonly<Record<string, Json>>;
}

/** Applies the defaults to each host of an inventory. A host's own settings take precedence. */
export function withHostDefaults(inventory: Inventory, { reached, vars }: HostDefaults): Inventory {
  const { hosts, hostWithAdditions } = inventory;
  const completed = (host: InventoryHost): InventoryHost => {
    const hasConnection = host.connection === 'local' || Object.hasOwn(host.vars, 'ansible_connection');
    const connection = hasConnection ? host.connection : (reached.connection ?? host.connection);
    const { via, ...others } = reached;
    const carried = via && connection === 'ssh' ? { via } : {};
    return { ...others, ...carried, ...host, connection, vars: { ...vars, ...host.vars } };
  };
  return {
    ...inventory,
    hosts: new Map([...hosts].map(([name, host]) => [name, completed(host)])),
    ...(hostWithAdditions ? { hostWithAdditions: (name, growth) => completed(hostWithAdditions(name, growth)) } : {}),
  };
}
