// quorate stops etcd on a node by removing the node from an overlay. That has no effect if the role comes from another
// source.
import type { RoleSource } from '../etcd-role.ts';
import { etcdRolePath } from '../etcd-role.ts';

export interface RoleSources {
  readonly overlay: string;
  /** The members that the overlay does not list by name. */
  readonly unnamed: readonly string[];
  /** The other sources that give members the etcd role. */
  readonly others: readonly RoleSource[];
  /** The sources in `others` whose settings differ from the overlay's. */
  readonly differing: readonly RoleSource[];
}

/**
 * Explains how to make the overlay list all members by name and be the only source of their role. Empty if that is
 * already the case.
 */
export function roleHint({ overlay, unnamed, others, differing }: RoleSources): string {
  const [first] = differing;
  if (first) {
    const shown = [{ from: 'overlay', name: overlay }, first].flatMap(source => [
      ...etcdRolePath(source).enter,
      'show',
    ]);
    return `the role Etcd::Host of the ${first.from} ${first.name} has other settings than that of ${overlay}; make them equal first. To compare them: ${commandLine(shown)}`;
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
  return `let only ${overlay} give the members their role, by name, which changes no setting of etcd: ${commandLine(commands)}`;
}

const commandLine = (commands: readonly string[]): string =>
  `cmsh -c "${commands.join('; ').replaceAll(/["$\\]/g, '\\$&')}"`;
