import { type Effect, type Hosts, restarts, stops } from '../effects.ts';
import { readHosts } from '../hosts.ts';
import { isDynamic } from '../shell-words.ts';
import type { CmshPlace } from './cmsh-places.ts';

const ALL: Hosts = { names: ['all members'], known: false };

const on = (effects: readonly Effect[], hosts: Hosts): readonly Effect[] =>
  effects.map(effect => ({ ...effect, hosts, together: true }));

/** BCM's etcd overlays have "etcd" in their names. An overlay whose name is unknown may be one of them. */
const isAboutEtcd = (name: string): boolean => /etcd/i.test(name) || isDynamic(name);

/**
 * Returns the effect of a committed edit on etcd, or undefined if it has none. BCM stops etcd on nodes that lose the
 * role, and restarts all members at once if a node gains the role or the role changes.
 */
export function effectOfEdit(verb: string, words: readonly string[], place: CmshPlace): readonly Effect[] | undefined {
  if (!/^(set|append|removefrom|clear|remove|unassign|assign|add|clone)$/.test(verb)) return undefined;
  if (place.role !== undefined) return effectOfRoleEdit(verb, place.role || (words[0] ?? ''), place);
  if (place.mode === 'configurationoverlay') return effectOfOverlayEdit(verb, words, place.object);
  // The mode `etcd` has the settings that all members share.
  if (place.mode === 'etcd' && /^(set|append|removefrom|clear)$/.test(verb)) return on(restarts, ALL);
  return place.mode === 'device' && verb === 'remove' ? on(stops, readHosts(words)) : undefined;
}

function effectOfRoleEdit(verb: string, role: string, { mode, object }: CmshPlace): readonly Effect[] | undefined {
  if (!isAboutEtcd(role)) return undefined;
  const roleHosts = mode === 'device' && object ? readHosts([object]) : ALL;
  if (verb === 'remove' || verb === 'unassign') return on(stops, roleHosts);
  return on(restarts, verb === 'assign' || verb === 'add' ? ALL : roleHosts);
}

/**
 * Returns the effect of an overlay edit. The overlay is either already selected (`set nodes node001`) or named (`set
 * kube-default-etcd nodes node001`).
 */
function effectOfOverlayEdit(
  verb: string,
  words: readonly string[],
  used: string | undefined,
): readonly Effect[] | undefined {
  const [overlay = '', property = '', ...values] = used === undefined ? words : [used, ...words];
  const isRemoved = verb === 'remove';
  if (!isAboutEtcd(isRemoved ? words.join(' ') || overlay : overlay)) return undefined;
  if (isRemoved) return on(stops, ALL);
  if (verb === 'removefrom' && property === 'nodes') return on(stops, readHosts(values));
  if (property === 'allheadnodes') return on(/^(no|0|off|false)$/i.test(values[0] ?? 'no') ? stops : restarts, ALL);
  if (property === 'priority') return on(values[0]?.startsWith('-') ? stops : restarts, ALL);
  if (!/^(nodes|categories)$/.test(property)) return undefined;
  // The script does not show which nodes are in the overlay now, so assume that all members are affected.
  return on(verb === 'append' ? restarts : stops, ALL);
}
