import { selectedDevices } from './cmsh-devices.ts';

/**
 * The current mode, object and role in a cmsh script, for example after `device; use node001; roles; use etcd::host`.
 */
export interface CmshPlace {
  readonly mode: string;
  /** Empty while the script acts on a group of devices that it does not name. */
  readonly object?: string;
  /** Defined while the script is in the object's `roles` submode. Empty if no role is selected. */
  readonly role?: string;
  /** The same for the submode `services`. */
  readonly service?: string;
}

interface CmshLine {
  readonly verb: string;
  readonly words: readonly string[];
  readonly here: CmshPlace;
  readonly next: CmshPlace;
}

const MODES =
  /^(configurationoverlay|device|category|etcd|kubernetes|partition|main|softwareimage|network|rack|nodegroup)$/;
const SUBMODE_VERBS =
  /^(list|ls|status|show|format|sort|usedby|help|commit|refresh|modified|validate|start|stop|restart|reset|reload|\.\.|exit|home|quit)?$/;
const WORD = /(?:"[^"]*"|\S)+/g;

/** Returns the devices that the script has entered. After `services; use NAME`, the author may have meant another device. */
export function currentDevices({ mode, object, service }: CmshPlace): readonly string[] {
  if (mode !== 'device' || (service && service !== 'etcd')) return [];
  return object ? object.split(' ') : [];
}

/**
 * Parses a line into its command, its context, and the context of the next line. A mode prefix applies only to that
 * command, but `use` enters the object.
 */
export function readLine(line: string, place: CmshPlace): CmshLine {
  const all = line.match(WORD) ?? [];
  let here = place;
  let first = 0;
  for (; first < all.length; first += 1) {
    const word = all[first] ?? '';
    if (MODES.test(word)) here = { mode: word };
    else if (word === 'roles') here = { ...here, role: '' };
    else if (word === 'services') here = { ...here, service: here.service ?? '' };
    else break;
  }
  const [verb = '', ...words] = all.slice(first);
  // A submode may be followed by the object to enter, as in `device roles node001`.
  const endsInSubmode = /^(roles|services)$/.test(all[first - 1] ?? '');
  if (endsInSubmode && words.length === 0 && !SUBMODE_VERBS.test(verb)) {
    if ((here.object ?? verb) === verb) return { verb: '', words, here, next: { ...here, object: verb } };
    // Inside another object, the word may also be a command that is not known here, so any object may be current.
    return { verb, words, here, next: { ...here, ...selection(here.mode, []) } };
  }
  return { verb, words, here, next: placeAfter(verb, words, { here, place }) };
}

function placeAfter(
  verb: string,
  words: readonly string[],
  at: Readonly<Record<'here' | 'place', CmshPlace>>,
): CmshPlace {
  const { here, place } = at;
  switch (verb) {
    case '':
      return here;
    case 'use':
    case 'add':
    case 'assign':
    case 'clone': {
      const name = (verb === 'clone' ? words.slice(-1) : words).join(' ');
      if (here.role !== undefined) return { ...here, role: name };
      return here.service === undefined ? { ...here, object: name } : { ...here, service: name };
    }
    case 'range':
    case 'foreach':
      return selection(here.mode, words);
    case '..':
    case 'exit':
      return above(place);
    case 'home':
    case '/':
      return { mode: '' };
    default:
      return place;
  }
}

/** Returns the place in which commands act on all that `range` or `foreach` selects. */
function selection(mode: string, words: readonly string[]): CmshPlace {
  return { mode, object: mode === 'device' ? selectedDevices(words, []).join(',') : '$each' };
}

/** Returns the place one level up: from a role or a service to its submode, and on to the object and the mode. */
function above(place: CmshPlace): CmshPlace {
  const { role, service, ...object } = place;
  if (role) return { ...object, role: '' };
  if (service) return { ...object, service: '' };
  if (role !== undefined || service !== undefined) return object;
  return { mode: place.object === undefined ? '' : place.mode };
}
