// quorate stops etcd on a node by taking its name out of an overlay. That does nothing where the role comes from elsewhere.
import type { RoleSource } from './etcd-role.ts';
import { etcdRolePath } from './etcd-role.ts';

export interface RoleSources {
  readonly overlay: string;
  /** Members that the overlay does not name. */
  readonly unnamed: readonly string[];
  /** What gives members the role besides the overlay. */
  readonly others: readonly RoleSource[];
  /** Those of `others` that start members with other settings than the overlay would. */
  readonly differing: readonly RoleSource[];
}

/** How to get a site on which only the overlay gives the members their role, and by name. Empty if it is so. */
export function roleHint({ overlay, unnamed, others, differing }: RoleSources): string {
  const [first] = differing;
  if (first) {
    const shown = [{ from: 'overlay', name: overlay }, first].flatMap(source => [
      ...etcdRolePath(source).enter,
      'show',
    ]);
    return `the role Etcd::Host of the ${first.from} ${first.name} has other settings than that of ${overlay}; make them equal first. To compare them: cmsh -c "${shown.join('; ')}"`;
  }
  const naming = [
    'configurationoverlay',
    `use ${overlay}`,
    `append nodes ${unnamed.join(',')}`,
    'set categories',
    'set allheadnodes no',
    'commit',
  ];
  const unassigning = others.flatMap(source => [
    ...etcdRolePath(source).enter.slice(0, -1),
    'unassign etcd::host',
    'commit',
  ]);
  const commands = [...(unnamed.length > 0 ? naming : []), ...unassigning];
  if (commands.length === 0) return '';
  return `let only ${overlay} give the members their role, by name, which changes no setting of etcd: cmsh -c "${commands.join('; ')}"`;
}
