import type { GroupKind, NodeSelection } from '../../../core/platform/node-selection.ts';
import { groupsIn, namedDevices, selectedDevices } from './cmsh-devices.ts';

/** The position of a cmsh script, for example after `device; use node001; roles; use etcd::host`. */
export interface CmshPlace {
  readonly mode: string;
  readonly object?: CmshObject | undefined;
  readonly submode?: string | undefined;
  /** The object that the script has entered in the submode, such as a role. */
  readonly item?: string | undefined;
}

/** The object on which commands act, or all those that `range` or `foreach` has selected. */
interface CmshObject {
  /** Undefined if there may be several. */
  readonly name: string | undefined;
  /** The devices that it stands for, if they can be determined. */
  readonly devices: NodeSelection | undefined;
}

export interface CmshCommand {
  readonly verb: string;
  readonly words: readonly string[];
  readonly place: CmshPlace;
}

const MODES =
  /^(configurationoverlay|device|category|etcd|kubernetes|partition|main|softwareimage|network|rack|nodegroup)$/;

/** The submodes of devices, categories and overlays in BCM's manual. */
const SUBMODES =
  /^(roles|services|interfaces|fsmounts|fsexports|staticroutes|kernelmodules|customizations|(bmc|gpu|bios|selinux|access|snmp)settings)$/;

/** The commands of a submode that need no argument. */
const SUBMODE_VERBS =
  /^(list|ls|status|show|format|sort|usedby|help|commit|refresh|modified|validate|start|stop|restart|reset|reload|\.\.|exit|home|quit)?$/;

const GROUP_OF_MODE: Readonly<Record<string, GroupKind>> = {
  category: 'category',
  configurationoverlay: 'overlay',
  nodegroup: 'group',
  rack: 'rack',
};

/** Returns the objects of a mode that have these names. */
export function objectIn(mode: string, names: readonly string[]): CmshObject {
  const name = names.join(' ');
  const kind = GROUP_OF_MODE[mode];
  return { name, devices: mode === 'device' ? namedDevices(names) : kind && groupsIn(kind, name) };
}

/**
 * Parses the words of one command, and returns it with the place of the next one. A mode or submode before a command
 * applies only to that command, unless it is `use`.
 */
export function readCommandAt(all: readonly string[], before: CmshPlace): { command: CmshCommand; next: CmshPlace } {
  let place = before;
  let first = 0;
  for (const word of all) {
    if (MODES.test(word)) place = { mode: word };
    else if (SUBMODES.test(word)) place = word === place.submode ? place : { ...place, submode: word, item: undefined };
    else break;
    first += 1;
  }
  const [verb = '', ...words] = all.slice(first);
  const command = { verb, words, place };
  const mayNameObject = SUBMODES.test(all[first - 1] ?? '') && words.length === 0 && !SUBMODE_VERBS.test(verb);
  if (!mayNameObject) return { command, next: placeAfter(command, before) };

  // A submode may be followed by the object to enter, as in `device roles node001`.
  const named = objectIn(place.mode, [verb]);
  if (!place.object || place.object.name === verb)
    return { command: { ...command, verb: '' }, next: { ...place, object: named } };
  // Inside another object, the word may also be a command, so either object may be the current one.
  const parts = [place.object.devices, named.devices];
  const devices: NodeSelection | undefined = parts.every(part => part !== undefined)
    ? { kind: 'union', parts }
    : undefined;
  return { command, next: { ...place, object: { name: undefined, devices } } };
}

function placeAfter({ verb, words, place }: CmshCommand, before: CmshPlace): CmshPlace {
  const { mode, submode } = place;
  switch (verb) {
    case '':
      return place;
    case 'use':
    case 'add':
    case 'assign':
    case 'clone': {
      const names = verb === 'clone' ? words.slice(-1) : words;
      return submode ? { ...place, item: names.join(' ') } : { mode, object: objectIn(mode, names) };
    }
    case 'range':
    case 'foreach': {
      if (submode) return { ...place, item: words.join(' ') };
      const devices = mode === 'device' ? selectedDevices(words, undefined) : undefined;
      return { mode, object: { name: undefined, devices } };
    }
    case '..':
    case 'exit':
      return above(before);
    case 'home':
    case '/':
      return { mode: '' };
    default:
      return before;
  }
}

function above({ mode, object, submode, item }: CmshPlace): CmshPlace {
  if (item !== undefined) return { mode, object, submode };
  if (submode !== undefined) return { mode, object };
  return { mode: object ? mode : '' };
}
