// Finds the nodes that gain, lose or change etcd's role by the text of an edit. BCM's rule (`reactionTo`) says what follows
// from that. Any other edit is measured afterwards.

import type { NodeSelection, RoleEdit } from '../../../core/platform/node-selection.ts';
import type { Effect } from '../effects.ts';
import { hostsOf } from '../hosts.ts';
import { isDynamic } from '../shell-words.ts';
import { groupsIn, namedDevices, selectedDevices } from './cmsh-devices.ts';
import { type CmshCommand, type CmshPlace, objectIn } from './cmsh-places.ts';

type Devices = NodeSelection | undefined;

const ROLE_HOLDERS: NodeSelection = { kind: 'etcd-role' };

const EDITS_PROPERTY = /^(set|append|removefrom|clear)$/;

/** Directs effects at some devices, all of which they hit at the same time. */
export const on = (effects: readonly Effect[], devices: Devices): readonly Effect[] =>
  effects.map(effect => ({ ...effect, hosts: hostsOf(devices), together: true }));

/** Lint cannot ask BCM. It takes the loss of the role for a stop on the `named` nodes, and any other edit for a restart. */
function editOf(
  roleEdit: RoleEdit,
  selection: Devices,
  named = roleEdit === 'gain' ? undefined : selection,
): readonly Effect[] {
  const hosts = { ...hostsOf(named?.kind === 'names' ? named : undefined), selection };
  return [{ kind: 'service', effect: roleEdit === 'loss' ? 'stop' : 'restart', roleEdit, hosts, together: true }];
}

/** BCM's role and overlays for etcd have "etcd" in their names. One whose name is unknown may be among them. */
const isAboutEtcd = (name: string | undefined): boolean =>
  name === undefined || name === '*' || /etcd/i.test(name) || isDynamic(name);

/** Returns the effects that an edit has on etcd once it is committed. */
export function effectsOfEdit({ verb, words, place }: CmshCommand): readonly Effect[] {
  if (!EDITS_PROPERTY.test(verb) && !/^(remove|unassign|assign|add|clone)$/.test(verb)) return [];
  if (place.submode === 'roles') return isAboutEtcd(place.item ?? words[0]) ? effectsOfRoleEdit(verb, place) : [];
  if (place.submode !== undefined) return [];
  if (verb === 'remove') return effectsOfRemoval(words, place);
  if (!EDITS_PROPERTY.test(verb)) return [];
  // The mode `etcd` has the settings that all members share.
  if (place.mode === 'etcd') return editOf('change', ROLE_HOLDERS);

  // The object is either the current one (`set nodes node001`), or named first (`set kube-default-etcd nodes node001`).
  const object = place.object ?? objectIn(place.mode, words.slice(0, 1));
  const [property = '', ...values] = place.object ? words : words.slice(1);
  if (/^(next)?installmode$/i.test(property))
    return effectsOfInstallMode(property, values[0] ?? '', place, object.devices);
  // The next boot wipes these devices, as a FULL install does.
  if (/^blockdevicesclearedonnextboot$/i.test(property) && verb !== 'removefrom' && values.some(Boolean))
    return effectsOfInstallMode('nextinstallmode', 'FULL', place, object.devices);
  if (place.mode !== 'configurationoverlay' || !isAboutEtcd(object.name)) return [];
  return effectsOfOverlayEdit(verb, property, values, object.name);
}

/** A reboot in the same line would come before the measurement. A node's own NOSYNC overrules the mode of its category. */
function effectsOfInstallMode(property: string, mode: string, place: CmshPlace, devices: Devices): readonly Effect[] {
  const hosts = hostsOf(devices);
  const syncs = /^(auto|full)$/i.test(mode) || (mode === '' && /^installmode$/i.test(property));
  const exposure = syncs && place.mode === 'device' ? [{ kind: 'exposure', by: 'a boot', hosts } as const] : [];
  return /^full$/i.test(mode) ? [{ kind: 'full-install', hosts }, ...exposure] : exposure;
}

/** True for an edit that can change which devices a category, a group, a rack, a role or an overlay has. */
export function regroupsDevices({ verb, words }: CmshCommand): boolean {
  const isGrouping = (word: string): boolean => /^(category|categories|nodes|allheadnodes|rack)$/.test(word);
  return verb === 'assign' || (EDITS_PROPERTY.test(verb) && words.slice(0, 2).some(isGrouping));
}

/** Selects the nodes that get etcd's role from an object. */
function holdersBy(from: string, name: string | undefined): Devices {
  return name === undefined || isDynamic(name) ? undefined : { kind: 'etcd-role', source: { from, name } };
}

function effectsOfRoleEdit(verb: string, { mode, object }: CmshPlace): readonly Effect[] {
  if (verb === 'assign' || verb === 'add') return editOf('gain', object?.devices);
  const holders = mode === 'device' ? object?.devices : holdersBy(mode.replace(/^configuration/, ''), object?.name);
  return editOf(verb === 'remove' || verb === 'unassign' ? 'loss' : 'change', holders);
}

function effectsOfRemoval(words: readonly string[], { mode, object }: CmshPlace): readonly Effect[] {
  const names = words.filter(word => !word.startsWith('-'));
  if (mode === 'configurationoverlay') {
    const overlays = names.length > 0 ? names : [object?.name];
    return overlays.filter(isAboutEtcd).flatMap(name => editOf('loss', holdersBy('overlay', name)));
  }
  if (mode !== 'device') return [];
  if (!object) return editOf('loss', selectedDevices(words, undefined));
  if (names.length === 0) return editOf('loss', object.devices);
  // Inside a device, the name may also belong to a submode that is not known here, so it counts only if it is a node's.
  const named = namedDevices(names);
  return named ? editOf('loss', { kind: 'union', parts: [named] }) : [];
}

function effectsOfOverlayEdit(
  verb: string,
  property: string,
  values: readonly string[],
  name: string | undefined,
): readonly Effect[] {
  const [value = ''] = values;
  const holders = holdersBy('overlay', name);
  if (property === 'priority') return value.startsWith('-') ? editOf('loss', holders) : [];
  if (property !== 'nodes' && property !== 'categories' && property !== 'allheadnodes') return [];
  const dependent =
    name === undefined ? undefined : except(holders, { kind: 'rest-of-overlay', name, without: property });
  if (property === 'allheadnodes')
    return /^(no|0|off|false|)$/i.test(value)
      ? editOf('loss', dependent)
      : editOf('gain', { kind: 'type', name: 'headnode' });
  if (values.length === 0) return editOf('loss', dependent);

  const named = property === 'nodes' ? namedDevices(values) : groupsIn('category', values.join(','));
  if (verb === 'append') return editOf('gain', named);
  if (verb === 'set')
    return dependent && named
      ? [...editOf('loss', except(dependent, named)), ...editOf('gain', named)]
      : editOf('loss', undefined);
  const selection: Devices = dependent && named && { kind: 'intersection', parts: [dependent, named] };
  return editOf('loss', selection, named);
}

const except = (of: Devices, without: NodeSelection): Devices => of && { kind: 'difference', of, without };
