import { orUndefined } from '../../../core/limits/or-undefined.ts';
import {
  type Classification,
  type Classifier,
  deferred,
  type Effect,
  reboots,
  restarts,
  restartsHost,
  starts,
  startsUnit,
  stops,
  stopsHost,
} from '../effects.ts';
import { readHosts } from '../hosts.ts';
import { readOptions } from '../options.ts';
import { holdsData } from '../paths.ts';
import { couldBe, expandBraces } from '../shell-words.ts';

/** The client and peer ports: etcd's defaults, and those that BCM has used since version 10. */
const PORTS = [2379, 2380, 5001, 5002];

const SYSTEMCTL = `-a --all -l --full -q --quiet -r --recursive --reverse --after --before --failed --no-pager --no-legend --legend: --plain
  --value --now -f --force --no-block --wait --no-wall --no-ask-password --no-reload --no-warn --show-types --with-dependencies --runtime
  --global --system --user -i --ignore-inhibitors --check-inhibitors: --dry-run --marked --read-only --mkdir --firmware-setup --stdin
  -p: --property: -P: -t: --type: --state: -n: --lines: -o: --output: -s: --signal: --kill-who: --kill-whom: --kill-value: --job-mode:
  -H: --host: -M: --machine: --root: --image: --image-policy: --what: --when: --message: --timestamp: --preset-mode: --boot-loader-menu:
  --boot-loader-entry: --reboot-argument: --drop-in: -T --version -h --help`;

const READ_ONLY_VERBS = new Set(
  `show status is-active is-enabled is-failed is-system-running cat list-units list-unit-files list-sockets list-timers list-paths
  list-dependencies list-jobs list-machines list-automounts get-default show-environment help`.split(/\s+/),
);
const HARMLESS = new Set('enable unmask thaw daemon-reexec preset reenable'.split(' '));
const RELOADS = new Set(['daemon-reload', 'reset-failed']);

/** The effects of the systemctl verbs that act on the whole host, regardless of the units named. */
const HOST_VERBS: Readonly<Record<string, readonly Effect[]>> = {
  ...Object.fromEntries('kexec soft-reboot'.split(' ').map(verb => [verb, restartsHost])),
  reboot: reboots,
  ...Object.fromEntries(
    'poweroff halt rescue emergency isolate exit suspend hibernate hybrid-sleep suspend-then-hibernate sleep'
      .split(' ')
      .map(verb => [verb, stopsHost]),
  ),
};

/** Starting one of these targets has the same effect as the systemctl verb of the same name. */
const TARGETS =
  /^(reboot|kexec|soft-reboot|poweroff|halt|shutdown|final|rescue|emergency|suspend|hibernate|sleep)\.target$/;

/**
 * The effects of systemctl verbs on etcd's unit. Disabling or masking counts as a stop, because etcd would not come
 * back after the next restart.
 */
const UNIT_VERBS: Readonly<Record<string, readonly Effect[]>> = {
  start: starts,
  ...Object.fromEntries('stop kill freeze clean disable mask'.split(' ').map(verb => [verb, stops])),
  ...Object.fromEntries(
    'restart try-restart condrestart force-reload reload reload-or-restart try-reload-or-restart reload-or-try-restart'
      .split(' ')
      .map(verb => [verb, restarts]),
  ),
};

export const systemctl: Classifier = ({ args }) => {
  const { operands, given, understood } = readOptions(args, SYSTEMCTL, 'anywhere');
  const [verb = 'list-units', ...units] = operands;
  const remote = given.get('-H') ?? given.get('--host');
  const on = (effects: readonly Effect[]): readonly Effect[] =>
    remote === undefined ? effects : effects.map(effect => ({ ...effect, hosts: readHosts(remote) }));
  for (const one of expandBraces(verb)) {
    const effects = HOST_VERBS[one] ?? (units.some(isEtcd) ? UNIT_VERBS[one] : undefined);
    if (effects) return on(effects);
  }
  if (verb === 'enable' && given.has('--now') && units.some(isEtcd)) return on(starts);
  if (given.has('--help') || given.has('--version')) return understood ? 'read-only' : undefined;
  const target = /^(start|restart|isolate|enable)$/.test(verb) ? units.find(unit => TARGETS.test(unit)) : undefined;
  if (target !== undefined && verb !== 'enable') return on(HOST_VERBS[target.replace('.target', '')] ?? stopsHost);
  if (RELOADS.has(verb)) return understood ? 'reloads' : 'changes';
  if (verb === 'start' || (verb === 'enable' && given.has('--now'))) return understood ? on(startsUnit) : 'changes';
  if (HARMLESS.has(verb)) return understood ? 'harmless' : 'changes';
  if (READ_ONLY_VERBS.has(verb)) return understood ? 'read-only' : undefined;
  return UNIT_VERBS[verb] ? 'changes' : undefined;
};

/** Classifies commands such as `service etcd stop` and `/etc/init.d/etcd stop`. */
export const service: Classifier = ({ args: [unit = '', verb = ''] }) => unitVerb(unit, verb);

function unitVerb(unit: string, verb: string): Classification {
  if (verb === 'status') return 'read-only';
  if (verb === 'start') return isEtcd(unit) ? starts : startsUnit;
  const effects = UNIT_VERBS[verb];
  return effects && isEtcd(unit) ? effects : effects && 'changes';
}

/**
 * True if the unit may run etcd. This includes template instances, units named after etcd's packages, and
 * `system.slice`, which contains all services.
 */
function isEtcd(unit: string): boolean {
  const name = unit.replace(/\.service$/, '');
  return (
    /^(etcd([23]|-member|-server|@.*)?|system\.slice)$/.test(name) ||
    couldBe(name, 'etcd') ||
    couldBe(unit, 'etcd.service')
  );
}

const PROCESSES = `-s: --signal: -n: --newest --oldest -o -x --exact -f --full -i --ignore-case -e --echo -v --verbose -w --wait -r --regexp
  -I -q --quiet -u: --euid: -U: --uid: -g: --pgroup: -G: --group: -P: --parent: -t: --terminal: -F: --pidfile: -y: -o: -c --count -l -L
  --list --table -a --timeout:`;

/** Classifies kill, pkill and killall. They stop etcd if their target mentions it, as in `$(pidof etcd)`. */
export const kill: Classifier = ({ program, args }) => {
  const [first = ''] = args;
  if (/^(-0|-l|-L|--list|--table)$/.test(first) || args.join(' ').startsWith('-s 0 ')) return 'read-only';
  const plain = args.filter((word, at) => at > 0 || !/^-([A-Z]+\d*|\d+)$/.test(word));
  const { operands, given } = readOptions(plain, PROCESSES, 'anywhere');
  const named = [...operands, ...(given.get('-F') ?? []), ...(given.get('--pidfile') ?? [])];
  const targetsEtcd = program === 'kill' ? namesEtcd : (word: string) => namesEtcd(word) || matchesEtcd(word);
  const all = program === 'killall5' || (program === 'kill' && args.at(-1) === '-1');
  return all || named.some(targetsEtcd) ? stops : 'changes';
};

const namesEtcd = (word: string): boolean => /(?<![\w-])etcd([23]|-member|-server)?(?![\w-])/.test(word);

/** True if a pkill pattern, which is a regular expression, matches the name `etcd`. */
function matchesEtcd(pattern: string): boolean {
  // The string `etcd` is so short that no pattern takes long to match against it.
  return orUndefined(() => pattern.length < 1000 && new RegExp(pattern).test('etcd')) ?? false;
}

/** Classifies reboot, poweroff, halt, shutdown, init and telinit. */
export const power: Classifier = ({ program, args }) => {
  if (args.some(word => /^(--help|--version)$/.test(word))) return 'read-only';
  if (program === 'kexec') return args.some(word => /^(-e|--exec)$/.test(word)) ? restartsHost : 'changes';
  if (program === 'reboot') return reboots;
  if (program === 'shutdown') {
    if (args.some(word => /^-[hPHr]*[ck]$/.test(word))) return 'harmless';
    return args.some(word => /^(-[a-zA-Z]*r[a-zA-Z]*|--reboot)$/.test(word)) ? reboots : stopsHost;
  }
  if (program !== 'init' && program !== 'telinit') return stopsHost;
  const level = args.find(word => !word.startsWith('-')) ?? '';
  if (/^[qQuU]?$/.test(level)) return 'harmless';
  return level === '6' ? reboots : stopsHost;
};

/** Classifies docker, podman, nerdctl and crictl. A container is assumed to run etcd if its name contains "etcd". */
export const containers: Classifier = ({ args }) => {
  const words = args.filter(word => !word.startsWith('-') && word !== 'container');
  const [verb = '', ...names] = words;
  const targetsEtcd = names.some(name => /etcd/.test(name));
  if (/^(stop|kill|rm|pause|stopp|rmp)$/.test(verb)) return targetsEtcd ? stops : 'changes';
  if (/^(start|unpause)$/.test(verb) && names.some(namesEtcd)) return starts;
  if (verb === 'restart') return targetsEtcd ? restarts : 'changes';
  return /^(ps|images|version|info|inspect|logs|top|stats)$/.test(verb) ? 'read-only' : undefined;
};

/** Classifies containerd's client `ctr`. A task or container is assumed to run etcd if its name contains "etcd". */
export const ctr: Classifier = ({ args }) => {
  const at = args.findIndex(word => /^(t|tasks?|c|containers?)$/.test(word));
  if (at < 0 || !/^(kill|pause|delete|del|remove|rm)$/.test(args[at + 1] ?? '')) return undefined;
  return args.slice(at + 2).some(word => word.includes('etcd')) ? stops : undefined;
};

/**
 * Classifies fuser. `fuser -k 2380/tcp` kills the process listening on that port, and `fuser -km /var` kills the
 * processes with open files there.
 */
export const fuser: Classifier = ({ args, folder }) => {
  if (!args.some(word => /^(-[a-zA-Z]*k[a-zA-Z]*|--kill)$/.test(word))) return 'read-only';
  const named = args.filter(word => !word.startsWith('-'));
  return named.some(word => PORTS.includes(Number.parseInt(word, 10)) || holdsData(word, folder)) ? stops : 'changes';
};

/** Classifies ipmitool's power commands. They affect the local host, or another host if `-H` names its controller. */
export const ipmitool: Classifier = ({ args }) => {
  const [, action = ''] = / (?:power|chassis power) (\w+)/.exec(` ${args.join(' ')}`) ?? [];
  if (!/^(off|soft|cycle|reset)$/.test(action)) return undefined;
  const controller = args.includes('-H') ? { hosts: { names: ['hosts that are not named'], known: false } } : {};
  return (/^(off|soft)$/.test(action) ? stopsHost : deferred(restartsHost)).map(effect => ({
    ...effect,
    ...controller,
  }));
};
