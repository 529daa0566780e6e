// A role that is assigned on a device itself, and not through an overlay or a category.
import type { Risk } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import type { EffectiveRole } from '../devices.ts';
import { sameName } from '../overlay.ts';
import { command } from '../script.ts';

type Roles = ReadonlyMap<string, readonly EffectiveRole[]>;

const isOnDevice = ({ from, role }: EffectiveRole, wanted: string): boolean =>
  from === 'node' && sameName(role, wanted);

export const hasDeviceRole = (roles: Roles, node: string, role: string): boolean =>
  roles.get(node)?.some(one => isOnDevice(one, role)) === true;

export function unassignCommands(node: string, role: string): readonly string[] {
  return ['device', command(['use', node]), 'roles', command(['unassign', role.toLowerCase()]), 'commit'];
}

const objectOf = (node: string): string => `own role of ${node}`;

/** Records that a device loses its role, so that the later tasks of a dry run see that. */
export const unassignment = (node: string): Risk => ({ kind: 'configuration', overlay: objectOf(node) });

/** Returns the roles as they are after the unassignments among `changes`. */
export function afterUnassignments(roles: Roles, changes: Probe['assumed'], role: string): Roles {
  const changed = changes.flatMap(risk => (risk.kind === 'configuration' ? [risk.overlay] : []));
  const stays = (node: string, one: EffectiveRole): boolean =>
    !isOnDevice(one, role) || !changed.includes(objectOf(node));
  return new Map([...roles].map(([node, all]) => [node, all.filter(one => stays(node, one))]));
}
