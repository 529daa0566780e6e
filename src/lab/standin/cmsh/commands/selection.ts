// The options with which cmsh's commands select devices.

import { parseNodeList } from '../../../../host/node-list.ts';
import { appliesTo, effectiveRoles } from '../../cmdaemon/effective-roles.ts';
import type { CmObject, Role } from '../../state.ts';
import type { Session } from '../session.ts';

/** The options that take a list of nodes, of categories, of roles and of overlays. */
export const SELECTING_OPTIONS: readonly string[] = [
  '-n',
  '--nodes',
  '-c',
  '--category',
  '-l',
  '--role',
  '-e',
  '--overlay',
];

/** Returns the devices that are named by `words`, or that any of the options selects. */
export function selectedNames(
  { state }: Session,
  options: ReadonlyMap<string, string>,
  words: readonly string[],
): readonly string[] {
  const listOf = (short: string, long: string): readonly string[] =>
    (options.get(short) ?? options.get(long))?.split(',') ?? [];
  const [categories, roles, overlays] = [listOf('-c', '--category'), listOf('-l', '--role'), listOf('-e', '--overlay')];
  const rolesOf = (device: CmObject): readonly Role[] =>
    state.site.includes('foreach-own-roles') ? device.roles : effectiveRoles(state, device).map(({ role }) => role);
  const isSelected = (device: CmObject): boolean =>
    categories.some(name => name === device.values.category) ||
    roles.some(name => rolesOf(device).some(role => role.name.toLowerCase() === name.toLowerCase())) ||
    state.objects.configurationoverlay.some(overlay => overlays.includes(overlay.name) && appliesTo(overlay, device));
  const named = parseNodeList([options.get('-n') ?? options.get('--nodes') ?? '', ...words].join(' ')).nodes;
  return [...new Set([...named, ...state.objects.device.filter(isSelected).map(({ name }) => name)])];
}
