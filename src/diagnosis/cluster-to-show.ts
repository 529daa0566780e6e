import { Failure } from '../core/failure.ts';
import type { Inventory } from '../core/inventory.ts';
import { shellCommand } from '../core/manual-steps.ts';

/**
 * Chooses the cluster to show. If there are several and none is the default, it picks the one with the most nodes,
 * which is safe because status only reads.
 */
export function clusterToShow({ clusters = [], groups }: Inventory, named: string | undefined): string | undefined {
  const names = clusters.map(({ name }) => name);
  if (named !== undefined && names.length > 0 && !names.includes(named))
    throw new Failure('no-hosts', `this site has no member of an etcd cluster ${named}`, {
      hint: names.map(name => shellCommand(['quorate', 'status', '--etcd-cluster', name])).join('; '),
    });
  if (named !== undefined || clusters.some(({ isDefault }) => isDefault)) return named;
  const sizeOf = (group: string): number => groups.get(group)?.length ?? 0;
  return clusters.toSorted((a, b) => sizeOf(b.group) - sizeOf(a.group))[0]?.name;
}
