import { type Classification, type Classifier, type Effect, reboots, restarts, stops, stopsHost } from '../effects.ts';
import { readHosts } from '../hosts.ts';
import { readOptions } from '../options.ts';
import { type CmshPlace, effectOfEdit } from './cmsh-edits.ts';

const OPTIONS = `-c: -f: -x --echo -q --quit -Q --noquitconfirmation -n --norc -t --tty -z --controlflag -u --noconnect -m -p: -i: -k: -r -e
  -h --help --version --color: --hide-events --disable-events --spool:`;

const MODES = /^(configurationoverlay|device|category|etcd|kubernetes|partition|main|softwareimage|network)$/;
const READ_ONLY_VERBS =
  /^(use|get|show|list|status|interfaces|excludelist|validate|usedby|events|versioninfo|latesthealthdata|latestmonitoringdata|\.\.|home|exit|quit)?$/;

const POWER_ACTION = /^(off|reset|cycle)$/;
const GROUP_OPTION = /^(-[ceghlmrt]$|--(category|overlay|group|chassis|role|image|rack|type))/;

/** Matches a line that prints a property of each device with a role, or in an overlay. */
const READING_GROUP = /^foreach -[le] [\w.:-]+ \(get \w+\)$/gm;

/** Matches what separates the commands of a script. A command after `&&` or `||` is assumed to run. */
const SEPARATOR = /[;\n()&]|\|\|/;

/** Analyses a cmsh script, given either after `-c` or on stdin. */
export const cmsh: Classifier = ({ args, input }) => {
  const { given, operands, understood } = readOptions(args, OPTIONS, 'anywhere');
  const script = given.get('-c')?.join('\n') ?? (given.has('-f') ? undefined : input);
  if (script === undefined) return given.has('--version') ? 'read-only' : undefined;
  const { effects, isReadOnly } = readLines(script.replaceAll(READING_GROUP, ''));
  if (effects.length > 0) return effects;
  if (isReadOnly && understood && operands.length === 0) return 'read-only';
  return isReadOnly ? undefined : 'changes';
};

interface Lines {
  readonly effects: readonly Effect[];
  readonly isReadOnly: boolean;
}

/** Determines the effects of a script, tracking the current object from line to line. */
function readLines(script: string): Lines {
  const effects: Effect[] = [];
  const edits: Effect[] = [];
  // Shell escapes, redirections and command groups are not analysed.
  let isReadOnly = !/[!|><`()]/.test(script);
  let place: CmshPlace = { mode: '' };
  for (const line of script.split(SEPARATOR)) {
    const { verb, words, here, next } = readLine(line, place);
    place = next;
    const effect = effectOf(verb, words, here.object?.split(' ') ?? []);
    if (Array.isArray(effect)) effects.push(...effect);
    else edits.push(...(effectOfEdit(verb, words, here) ?? []));
    // Edits that are never committed are dropped.
    if (verb === 'commit') effects.push(...edits.splice(0));
    // A submode such as `interfaces` may be followed by any command of its own, but none has an effect without a commit.
    const listsQuestions = verb === 'installerinteractions' && words.length === 0;
    isReadOnly &&= (READ_ONLY_VERBS.test(verb) || listsQuestions) && !words.includes('commit');
  }
  return { effects, isReadOnly };
}

function effectOf(verb: string, words: readonly string[], at: readonly string[]): Classification {
  const hosts = readHosts(devicesIn(words, at));
  const on = (effects: readonly Effect[]): readonly Effect[] =>
    effects.map(effect => ({ ...effect, hosts, together: true }));
  const action = verb === 'power' ? words.find(word => POWER_ACTION.test(word)) : undefined;
  if (action === 'off' || verb === 'shutdown') return on(stopsHost);
  if (action !== undefined || verb === 'reboot') return on(reboots);
  if (words[0] !== 'etcd') return undefined;
  if (verb === 'stop') return on(stops);
  if (verb === 'start' || verb === 'reset') return [{ kind: 'start', hosts }];
  return verb === 'restart' ? on(restarts) : undefined;
}

/** Returns the devices that a command names, or else the current ones. For a group, it returns none, so all may be meant. */
function devicesIn(words: readonly string[], current: readonly string[]): readonly string[] {
  if (words.some(word => GROUP_OPTION.test(word))) return [];
  const { given, operands, understood } = readOptions(words, '-n: --nodes: -d: --delay:', 'anywhere');
  const listed = understood && !words.includes('etcd') ? operands.filter(word => !POWER_ACTION.test(word)) : [];
  const named = [...(given.get('-n') ?? []), ...(given.get('--nodes') ?? []), ...listed];
  return named.length > 0 ? named : current;
}

/**
 * Parses a line into its command, its context, and the context of the next line. A mode prefix applies only to that
 * command, but `use` enters the object.
 */
function readLine(line: string, place: CmshPlace) {
  const all = line.trim().split(/\s+/);
  let here = place;
  let first = 0;
  for (; first < all.length; first += 1) {
    const word = all[first] ?? '';
    if (MODES.test(word)) here = { mode: word };
    else if (word === 'roles') here = { ...here, role: '' };
    else if (word !== 'services') break;
  }
  const [verb = '', ...words] = all.slice(first);
  return { verb, words, here, next: placeAfter(verb, words, { here, place }) };
}

function placeAfter(
  verb: string,
  words: readonly string[],
  at: Readonly<Record<'here' | 'place', CmshPlace>>,
): CmshPlace {
  const { here, place } = at;
  const { role, object, ...mode } = here;
  switch (verb) {
    case '':
      return here;
    case 'use':
    case 'add':
    case 'assign':
    case 'clone': {
      const name = (verb === 'clone' ? words.slice(-1) : words).join(' ');
      return role === undefined ? { ...mode, object: name } : { ...here, role: name };
    }
    case 'foreach': {
      const nodes = words[words.indexOf('-n') + 1];
      if (words.includes('-n') && nodes) return { ...mode, object: nodes };
      return mode.mode === 'device' ? mode : { ...mode, object: '$each' };
    }
    case '..':
    case 'exit':
      if (place.role !== undefined) return { ...place, role: '' };
      return { mode: place.object === undefined ? '' : place.mode };
    case 'home':
    case '/':
      return { mode: '' };
    default:
      return place;
  }
}
