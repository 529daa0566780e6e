import { type Classification, type Classifier, type Effect, reboots, restarts, stops, stopsHost } from '../effects.ts';
import { readHosts } from '../hosts.ts';
import { readOptions } from '../options.ts';
import { selectedDevices } from './cmsh-devices.ts';
import { effectOfEdit } from './cmsh-edits.ts';
import { type CmshPlace, currentDevices, readLine } from './cmsh-places.ts';

const OPTIONS = `-c: -f: -x --echo -q --quit -Q --noquitconfirmation -n --norc -t --tty -z --controlflag -u --noconnect -m -p: -i: -k: -r -e
  -h --help --version --color: --hide-events --disable-events --spool:`;

const READ_ONLY_VERBS =
  /^(use|get|show|list|status|interfaces|excludelist|validate|usedby|events|versioninfo|latesthealthdata|latestmonitoringdata|\.\.|home|exit|quit)?$/;

const POWER_ACTION = /^(off|reset|cycle)$/;

/** Matches a line that prints a property of each device with a role, or in an overlay. */
const READING_GROUP = /^foreach -[le] [\w.:-]+ \(get \w+\)$/gm;

/** Matches what separates the commands of a script. A command after `&&` or `||` is assumed to run. */
const SEPARATOR = /[;\n&]|\|\|/;
/** Matches a parenthesis that is not quoted, as around the body of a `foreach`, or the text between two of them. */
const COMMAND = /(?:"[^"]*"|[^()])+|[()]/g;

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
  let previous = place;
  const outerPlaces: CmshPlace[] = [];
  for (const line of script.split(SEPARATOR).flatMap(part => part.match(COMMAND) ?? [])) {
    // After the body of a `foreach`, the script is back where it was before that command.
    if (line === '(') outerPlaces.push(previous);
    if (line === ')') place = outerPlaces.pop() ?? place;
    const { verb, words, here, next } = readLine(line, place);
    previous = place;
    place = next;
    const effect = effectOf(verb, words, here);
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

function effectOf(verb: string, words: readonly string[], place: CmshPlace): Classification {
  const current = currentDevices(place);
  const on = (effects: readonly Effect[], args: readonly string[]): readonly Effect[] =>
    effects.map(effect => ({ ...effect, hosts: readHosts(selectedDevices(args, current)), together: true }));
  if (verb === 'shutdown') return on(stopsHost, words);
  if (verb === 'reboot') return on(reboots, words);
  const action = verb === 'power' ? words.find(word => POWER_ACTION.test(word)) : undefined;
  if (action !== undefined)
    return on(action === 'off' ? stopsHost : reboots, words.toSpliced(words.indexOf(action), 1));

  // The other commands name their services before any option, or else act on the current service.
  const firstOption = words.findIndex(word => word.startsWith('-'));
  const options = firstOption < 0 ? [] : words.slice(firstOption);
  const namesServices = words.length > options.length;
  if (!words.includes('etcd') && (namesServices || place.service !== 'etcd')) return undefined;
  const args = options.filter(word => word !== 'etcd');
  if (verb === 'start' || verb === 'reset')
    return [{ kind: 'start', hosts: readHosts(selectedDevices(args, current)) }];
  if (verb === 'stop') return on(stops, args);
  return verb === 'restart' ? on(restarts, args) : undefined;
}
