// The effects of cmsh's edits that their text shows. BCM stops etcd on nodes that lose its role, restarts it where the
// role changes, and restarts all members at once if a node gains the role. Any other edit is measured afterwards.

import type { NodeSelection } from '../../../core/platform/node-selection.ts';
import { type Effect, mayRestart, stops } from '../effects.ts';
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
  if (place.mode === 'etcd') return on(mayRestart, ROLE_HOLDERS);

  // The object is either the current one (`set nodes node001`), or named first (`set kube-default-etcd nodes node001`).
  const object = place.object ?? objectIn(place.mode, words.slice(0, 1));
  const [property = '', ...values] = place.object ? words : words.slice(1);
  if (/^(next)?installmode$/i.test(property) && /^full$/i.test(values[0] ?? ''))
    return [{ kind: 'full-install', hosts: hostsOf(object.devices) }];
  if (place.mode !== 'configurationoverlay' || !isAboutEtcd(object.name)) return [];
  return effectsOfOverlayEdit(verb, property, values, object.name);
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
  if (verb === 'assign' || verb === 'add') return restartsIfNew(object?.devices);
  const holders = mode === 'device' ? object?.devices : holdersBy(mode.replace(/^configuration/, ''), object?.name);
  return on(verb === 'remove' || verb === 'unassign' ? stops : mayRestart, holders);
}

function effectsOfRemoval(words: readonly string[], { mode, object }: CmshPlace): readonly Effect[] {
  const names = words.filter(word => !word.startsWith('-'));
  if (mode === 'configurationoverlay') {
    const overlays = names.length > 0 ? names : [object?.name];
    return overlays.filter(isAboutEtcd).flatMap(name => on(stops, holdersBy('overlay', name)));
  }
  if (mode !== 'device') return [];
  if (!object) return on(stops, selectedDevices(words, undefined));
  if (names.length === 0) return on(stops, object.devices);
  // Inside a device, the name may also belong to a submode that is not known here, so it counts only if it is a node's.
  const named = namedDevices(names);
  return named ? on(stops, { kind: 'union', parts: [named] }) : [];
}

function effectsOfOverlayEdit(
  verb: string,
  property: string,
  values: readonly string[],
  name: string | undefined,
): readonly Effect[] {
  const [value = ''] = values;
  const holders = holdersBy('overlay', name);
  if (property === 'priority') return value.startsWith('-') ? on(stops, holders) : [];
  if (property !== 'nodes' && property !== 'categories' && property !== 'allheadnodes') return [];
  const dependent =
    name === undefined ? undefined : except(holders, { kind: 'rest-of-overlay', name, without: property });
  if (property === 'allheadnodes')
    return /^(no|0|off|false|)$/i.test(value)
      ? on(stops, dependent)
      : restartsIfNew({ kind: 'type', name: 'headnode' });
  if (values.length === 0) return on(stops, dependent);

  const named = property === 'nodes' ? namedDevices(values) : groupsIn('category', values.join(','));
  if (verb === 'append') return restartsIfNew(named);
  if (verb === 'set')
    return dependent && named
      ? [...on(stops, except(dependent, named)), ...restartsIfNew(named)]
      : on(stops, undefined);
  const selection: Devices = dependent && named && { kind: 'intersection', parts: [dependent, named] };
  // Lint cannot ask BCM, so it uses the names.
  const hosts = named?.kind === 'names' ? { ...hostsOf(named), selection } : hostsOf(selection);
  return stops.map(stop => ({ ...stop, hosts, together: true }));
}

const except = (of: Devices, without: NodeSelection): Devices => of && { kind: 'difference', of, without };

/** The restart of all members that follows if one of the devices does not have the role yet. */
function restartsIfNew(devices: Devices): readonly Effect[] {
  if (!devices) return on(mayRestart, ROLE_HOLDERS);
  const condition: NodeSelection = { kind: 'difference', of: devices, without: ROLE_HOLDERS };
  return on(mayRestart, { kind: 'conditional', of: ROLE_HOLDERS, condition });
}
