import { type Effect, type Hosts, restarts, stops } from '../effects.ts';
import { readHosts } from '../hosts.ts';
import { isOpen } from '../shell-words.ts';

/** Where a line of a cmsh script is: `device; use node001; roles; use etcd::host`. */
export interface CmshPlace {
  readonly mode: string;
  readonly object?: string;
  /** Defined among the roles of the object; empty where none of them is chosen. */
  readonly role?: string;
}

const ALL: Hosts = { names: ['all members'], known: false };

const on = (effects: readonly Effect[], hosts: Hosts): readonly Effect[] =>
  effects.map(effect => ({ ...effect, hosts, together: true }));

/** BCM's own overlays of etcd have it in their names; one that the text does not name may be such a one. */
const isAboutEtcd = (name: string): boolean => /etcd/i.test(name) || isOpen(name);

/**
 * What an edit does to etcd once it is committed: BCM stops it on nodes that lose its role, and restarts all members at the same moment where one
 * gains it, or where the role changes. Undefined: nothing.
 */
export function effectOfEdit(verb: string, words: readonly string[], place: CmshPlace): readonly Effect[] | undefined {
  if (!/^(set|append|removefrom|clear|remove|unassign|assign|add|clone)$/.test(verb)) return undefined;
  if (place.role !== undefined) return ofRole(verb, place.role || (words[0] ?? ''), place);
  if (place.mode === 'configurationoverlay') return ofOverlay(verb, words, place.object);
  return place.mode === 'device' && verb === 'remove' ? on(stops, readHosts(words)) : undefined;
}

function ofRole(verb: string, role: string, { mode, object }: CmshPlace): readonly Effect[] | undefined {
  if (!isAboutEtcd(role)) return undefined;
  const own = mode === 'device' && object !== undefined ? readHosts([object]) : ALL;
  if (verb === 'remove' || verb === 'unassign') return on(stops, own);
  return on(restarts, verb === 'assign' || verb === 'add' ? ALL : own);
}

/** `set nodes node001` of the overlay that is in use, or `set kube-default-etcd nodes node001`. */
function ofOverlay(verb: string, words: readonly string[], used: string | undefined): readonly Effect[] | undefined {
  const [overlay = '', property = '', ...values] = used === undefined ? words : [used, ...words];
  const isRemoved = verb === 'remove';
  if (!isAboutEtcd(isRemoved ? words.join(' ') || overlay : overlay)) return undefined;
  if (isRemoved) return on(stops, ALL);
  if (verb === 'removefrom' && property === 'nodes') return on(stops, readHosts(values));
  if (property === 'allheadnodes') return on(/^(no|0|off|false)$/i.test(values[0] ?? 'no') ? stops : restarts, ALL);
  if (property === 'priority') return on(values[0]?.startsWith('-') ? stops : restarts, ALL);
  if (!/^(nodes|categories)$/.test(property)) return undefined;
  // Who is in it now, and leaves, only BCM knows.
  return on(verb === 'append' ? restarts : stops, ALL);
}
