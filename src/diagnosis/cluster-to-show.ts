import { STATUS } from '../core/commands/next-command.ts';
import { Failure } from '../core/failure.ts';
import type { Inventory } from '../core/inventory.ts';

/**
 * Chooses the cluster to show. If there are several and none is the default, it picks the one with the most nodes,
 * which is safe because status only reads.
 */
export function clusterToShow({ clusters = [], groups }: Inventory, named: string | undefined): string | undefined {
  const names = clusters.map(({ name }) => name);
  if (named !== undefined && names.length > 0 && !names.includes(named))
    throw new Failure('no-hosts', `this site has no member of an etcd cluster ${named}`, {
      choices: names.map(name => ({ purpose: `To see ${name}`, command: { ...STATUS, site: { etcd_cluster: name } } })),
    });
  if (named !== undefined || clusters.some(({ isDefault }) => isDefault)) return named;
  const sizeOf = (group: string): number => groups.get(group)?.length ?? 0;
  return clusters.toSorted((a, b) => sizeOf(b.group) - sizeOf(a.group))[0]?.name;
}
