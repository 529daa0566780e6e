import { parseAnsibleBoolean } from '../../core/ansible/connection-vars.ts';
import { CLUSTER_GROUP_PREFIX, ETCD_GROUP, ETCD_VARIABLES, PLATFORM_NAMES } from '../../core/cluster.ts';
import type { Diagnostic, Outcome } from '../../core/diagnostic.ts';
import type { Inventory, InventoryHost } from '../../core/inventory.ts';
import type { Machine } from '../../core/template.ts';
import { Unknown } from '../../core/value.ts';
import { renderHostVar } from './connection-vars.ts';

type Report = (message: string, hint: string) => void;

/**
 * Resolves the variables that describe how etcd is run and reached on each etcd host. Guards need them outside any
 * task.
 */
export function withEtcdVars(inventory: Inventory, machine: Machine | undefined): Outcome<Inventory> {
  const diagnostics: Diagnostic[] = [];
  const report: Report = (message, hint) => {
    diagnostics.push({ code: 'invalid-inventory', severity: 'error', message, hint });
  };
  const isOfEtcd = (group: string): boolean => group === ETCD_GROUP || group.startsWith(CLUSTER_GROUP_PREFIX);
  const names = new Set([...inventory.groups].flatMap(([group, hosts]) => (isOfEtcd(group) ? hosts : [])));
  const resolved = [...inventory.hosts.values()]
    .filter(({ name }) => names.has(name))
    .map(host => resolveHost(host, machine, report));
  const named = [...new Set(resolved.flatMap(({ etcdVars }) => etcdVars?.etcd_platform ?? []))];
  if (named.length > 1 || !named.every(name => PLATFORM_NAMES.some(known => known === name)))
    report(
      `\`etcd_platform\` must be one of ${PLATFORM_NAMES.join(', ')}, not ${named.join(' and ')}`,
      'set it once, for the group etcd',
    );
  // Report only the first error, because all hosts of a group repeat the same mistake.
  if (diagnostics.length > 0) return { diagnostics: diagnostics.slice(0, 1) };
  const hosts = new Map([...inventory.hosts, ...resolved.map(host => [host.name, host] as const)]);
  return { value: { ...inventory, hosts }, diagnostics };
}

function resolveHost(host: InventoryHost, machine: Machine | undefined, report: Report): InventoryHost {
  const hostVars = { values: host.vars, templates: host.templates ?? new Map() };
  // Ignore errors in most of these variables. Other playbooks use the same names, with expressions that only those
  // playbooks can evaluate.
  const ignore: Report = () => {};
  const textOf = (name: string): string | undefined => {
    const value = renderHostVar(name, host.name, hostVars, machine, name.startsWith('etcdctl_') ? report : ignore);
    if (value === undefined || value === null || value instanceof Unknown) return undefined;
    return Array.isArray(value) ? value.join(',') : String(value);
  };
  const entries = ETCD_VARIABLES.flatMap(name => {
    const text = textOf(name);
    return text ? [[name, text] as const] : [];
  });
  const becomesRoot =
    parseAnsibleBoolean(textOf('ansible_become') ?? '') && (textOf('ansible_become_user') ?? 'root') === 'root';
  return {
    ...host,
    ...(entries.length > 0 && { etcdVars: Object.fromEntries(entries) }),
    ...(becomesRoot && { becomesRoot }),
  };
}
