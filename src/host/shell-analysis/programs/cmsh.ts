import type { NodeSelection } from '../../../core/platform/node-selection.ts';
import {
  type Call,
  type Classifier,
  deferred,
  type Effect,
  type Hosts,
  reboots,
  restarts,
  starts,
  stops,
  stopsHost,
} from '../effects.ts';
import { hostsOf } from '../hosts.ts';
import { readOptions } from '../options.ts';
import { DEVICE_OPTIONS, selectedDevices, selectionBy } from './cmsh-devices.ts';
import { effectsOfEdit, on, regroupsDevices } from './cmsh-edits.ts';
import type { CmshCommand } from './cmsh-places.ts';
import { readCmshScript } from './cmsh-script.ts';

const OPTIONS = `-c: -f: -x --echo -q --quit -Q --noquitconfirmation -n --norc -t --tty -z --controlflag -u --noconnect -m -p: -i: -k: -r -e
  -h --help --version --color: --hide-events --disable-events --spool:`;

/** `pexec` changes nothing itself, and its shell command is analysed like any other. */
const READ_ONLY_VERBS =
  /^(use|get|show|list|status|foreach|pexec|excludelist|validate|usedby|events|versioninfo|latesthealthdata|latestmonitoringdata|\.\.|home|exit|quit)?$/;

const POWER_ACTION = /^(off|reset|cycle)$/;

/** Returns the script of a call, given either after `-c` or on stdin. */
function scriptOf({ args, input }: Pick<Call, 'args' | 'input'>): string | undefined {
  const { given } = readOptions(args, OPTIONS, 'anywhere');
  return given.get('-c')?.join('\n') ?? (given.has('-f') ? undefined : input);
}

/** Analyses what a cmsh script does through cmsh's own commands. */
export const cmsh: Classifier = call => {
  const { given, operands, understood } = readOptions(call.args, OPTIONS, 'anywhere');
  const script = scriptOf(call);
  if (script === undefined) return given.has('--version') ? 'read-only' : undefined;
  const commands = readCmshScript(script);
  const effects = effectsOfScript(commands);
  if (effects.length > 0) return effects;
  // Shell escapes, pipes and redirections are not analysed.
  if (/[!|><`]/.test(script) || !commands.every(onlyReads)) return 'changes';
  return understood && operands.length === 0 ? 'read-only' : undefined;
};

/** A command for a shell, on the head node or on other `hosts`. */
interface ShellCommand {
  readonly text: string;
  readonly hosts?: Hosts;
}

/** Returns the shell commands of a cmsh script: those after `!`, and those that `pexec` runs on nodes. */
export function shellCommandsOfCmsh(call: Pick<Call, 'args' | 'input'>): readonly ShellCommand[] {
  return readCmshScript(scriptOf(call) ?? '').flatMap(({ text, verb, words, place }): ShellCommand[] => {
    if (text.startsWith('!')) return [{ text: text.slice(1) }];
    if (verb !== 'pexec') return [];
    const options = readOptions(words, DEVICE_OPTIONS, 'leading');
    const devices = options.understood ? selectionBy({ ...options, operands: [] }, place.object?.devices) : undefined;
    return [{ text: options.operands.join(' '), hosts: hostsOf(devices) }];
  });
}

function onlyReads({ verb, words }: CmshCommand): boolean {
  const listsQuestions = verb === 'installerinteractions' && words.length === 0;
  return (READ_ONLY_VERBS.test(verb) || listsQuestions) && !words.includes('commit');
}

function effectsOfScript(commands: readonly CmshCommand[]): readonly Effect[] {
  const effects: Effect[] = [];
  const edits: Effect[] = [];
  let hasRegrouped = false;
  for (const command of commands) {
    const isOutdated = hasRegrouped;
    effects.push(...effectsOfCommand(command).map(effect => (isOutdated ? withoutSelection(effect) : effect)));
    for (const edit of effectsOfEdit(command))
      edits.push(isOutdated && edit.kind !== 'service' ? withoutSelection(edit) : edit);
    hasRegrouped ||= regroupsDevices(command);
    // Edits that are never committed are dropped.
    if (command.verb === 'commit') effects.push(...edits.splice(0));
  }
  return effects;
}

/** BCM can only say which devices a group has before the script, which may put others into it. */
function withoutSelection(effect: Effect): Effect {
  return 'hosts' in effect && effect.hosts?.known === false ? { ...effect, hosts: hostsOf(undefined) } : effect;
}

/** True for a `shutdown` that only shows or cancels the one that is scheduled. */
const stopsNothing = (words: readonly string[]): boolean => /(^| )--(show|when[= ]cancel)( |$)/.test(words.join(' '));

/** Returns the effects of a command that needs no commit. */
function effectsOfCommand({ verb, words, place }: CmshCommand): readonly Effect[] {
  const devicesBy = (args: readonly string[]): NodeSelection | undefined =>
    selectedDevices(args, place.object?.devices);
  if (verb === 'imageupdate' && words.some(word => /^(-[a-z]*w[a-z]*|--write)$/.test(word)))
    return [{ kind: 'exposure', by: 'imageupdate -w', hosts: hostsOf(devicesBy(words)) }];
  if (verb === 'shutdown') return stopsNothing(words) ? [] : on(stopsHost, devicesBy(words));
  // Nobody can be asked when a postponed reboot comes, so the member counts as down from now on.
  const boots = words.some(word => /^--(at|after)\b/.test(word)) ? stopsHost : deferred(reboots);
  if (verb === 'reboot') return on(boots, devicesBy(words));
  const action = verb === 'power' ? words.find(word => POWER_ACTION.test(word)) : undefined;
  if (action !== undefined)
    return on(action === 'off' ? stopsHost : boots, devicesBy(words.toSpliced(words.indexOf(action), 1)));

  // The other commands name their services before any option, or else act on the current service.
  const firstOption = words.findIndex(word => word.startsWith('-'));
  const options = firstOption < 0 ? [] : words.slice(firstOption);
  const isCurrent = words.length === options.length && place.submode === 'services' && place.item === 'etcd';
  if (!words.includes('etcd') && !isCurrent) return [];
  const devices = devicesBy(options.filter(word => word !== 'etcd'));
  if (verb === 'start' || verb === 'reset') return starts.map(start => ({ ...start, hosts: hostsOf(devices) }));
  if (verb === 'stop') return on(stops, devices);
  return verb === 'restart' ? on(deferred(restarts), devices) : [];
}
