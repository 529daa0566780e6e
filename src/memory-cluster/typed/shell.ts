// Runs commands that a playbook author has written. The model's programs support only the invocations that quorate
// uses, so this file adds the common ones. It rejects any command whose output would have to be made up.
import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Job } from '../../core/transport.ts';
import { MODULE_ENVIRONMENT } from '../../host/read-command.ts';
import { type Exit, failed } from '../commands/program.ts';
import { execute } from '../connection.ts';
import type { Machine } from '../machine.ts';
import type { MemoryCluster } from '../model.ts';
import { typedEtcdctl } from './etcdctl.ts';
import { parseLine } from './parse-line.ts';

export interface Terminal {
  readonly cluster: MemoryCluster;
  readonly machine: Machine;
  readonly job: Job;
  /**
   * Can answer a command before the model does. It is called for every command, and for each part of a command line.
   */
  answer(argv: readonly string[], terminal: Terminal): Promise<Exit | undefined>;
}

export class UnknownCommand extends Error {
  readonly host: string;
  readonly argv: readonly string[];

  constructor(host: string, argv: readonly string[]) {
    super(`${host} does not know ${argv.join(' ')}`);
    this.host = host;
    this.argv = argv;
  }
}

/** Simulates a program as users call it. Returns undefined for unsupported arguments. */
type TypedProgram = (words: readonly string[], terminal: Terminal) => Promise<Exit | undefined> | Exit | undefined;

/** Programs that can go straight to the model, because it rejects any of their options that it does not support. */
const STRICT = new Set(
  'cmsh curl etcd etcdutl getent kubeadm pwd rsync timeout true whoami etcd-snapshot-etcd etcd-snapshot-kube-default'.split(
    ' ',
  ),
);

/** The same goes for these, whose operands are paths. */
const OF_FILES = new Set('cat chmod chown cp ls mkdir mv rm sha1sum sha256sum stat test touch'.split(' '));

/** Resolves the relative paths among a program's operands, because the model has only absolute ones. */
function withAbsolutePaths([path = '', ...words]: readonly string[], cwd = '/root'): readonly string[] {
  const modeAt = /ch(?:mod|own)$/.test(path) ? words.findIndex(word => !word.startsWith('-')) : -1;
  const isRelative = (word: string, at: number): boolean =>
    !/^[-/]/.test(word) && at !== modeAt && words[at - 1] !== '-m';
  return [path, ...words.map((word, at) => (isRelative(word, at) ? posix.resolve(cwd, word) : word))];
}

/**
 * Passes a command to the model only if its arguments match `form`, because the model would handle other forms
 * incorrectly.
 */
const onlyAs =
  (name: string, form: RegExp): TypedProgram =>
  (words, terminal) =>
    form.test(words.join(' ')) ? inModel(terminal, [name, ...words]) : undefined;

const printed = (text: string): Exit => ({ code: 0, stdout: `${text}\n`, stderr: '' });

/** Returns the text of `sh -c TEXT`. */
export function scriptIn([program = '', ...words]: readonly string[]): string | undefined {
  const isShell = /^(?:ba|da)?sh$/.test(posix.basename(program));
  return isShell && words.length === 2 && /^-l?c$/.test(words[0] ?? '') ? words[1] : undefined;
}

/**
 * Runs a user's command. Throws `UnknownCommand` if neither the terminal's `answer` hook nor the model can handle it.
 */
export async function runTyped(terminal: Terminal, argv: readonly string[]): Promise<Exit> {
  const [path = '', ...words] = argv;
  const name = posix.basename(path);
  const script = scriptIn(argv);
  let exit = await terminal.answer(argv, terminal);
  if (script !== undefined) exit ??= await runLine(terminal, script);
  else if (Object.hasOwn(programs, name)) exit ??= await programs[name]?.(words, terminal);
  else if (OF_FILES.has(name)) exit ??= await inModel(terminal, withAbsolutePaths(argv, terminal.job.cwd));
  else if (STRICT.has(name)) exit ??= await inModel(terminal, argv);
  if (!exit) throw new UnknownCommand(terminal.machine.name, argv);
  return exit;
}

async function inModel({ cluster, machine, job }: Terminal, argv: readonly string[]): Promise<Exit | undefined> {
  try {
    return await execute(cluster, machine, { ...job, argv });
  } catch (error) {
    if (error instanceof Failure) throw error;
    return undefined;
  }
}

const withVariables = (terminal: Terminal, assignments: readonly string[]): Terminal => {
  const added = assignments.map(text => [text.slice(0, text.indexOf('=')), text.slice(text.indexOf('=') + 1)]);
  const environment = { ...terminal.job.environment, ...Object.fromEntries(added) };
  return { ...terminal, job: { ...terminal.job, environment } };
};

const isAssignment = (word: string): boolean => /^\w+=/.test(word);

async function runLine(outer: Terminal, line: string): Promise<Exit | undefined> {
  const commands = parseLine(line);
  if (!commands) return undefined;
  let [terminal, stopsAtErrors, total] = [outer, false, failed(0)];
  for (const { words, after } of commands) {
    if (after === ';' && stopsAtErrors && total.code !== 0) break;
    if ((after === '&&' && total.code !== 0) || (after === '||' && total.code === 0)) continue;
    const [first, ...rest] = words;
    let exit = failed(0);
    if (first === 'set') stopsAtErrors ||= /^-\w*e/.test(rest[0] ?? '');
    else if (first === 'export') terminal = withVariables(terminal, rest.filter(isAssignment));
    else if (first === 'module' && rest[0] === 'load') {
      const loaded = await inModel(terminal, ['bash', '-c', MODULE_ENVIRONMENT, 'module', moduleName(rest[1])]);
      terminal = withVariables(terminal, loaded?.stdout.split('\0').filter(isAssignment) ?? []);
      exit = { ...(loaded ?? failed(1)), stdout: '' };
    } else exit = await withAssignments(words, terminal);
    total = { code: exit.code, stdout: total.stdout + exit.stdout, stderr: total.stderr + exit.stderr };
  }
  return total;
}

const moduleName = (name = ''): string => (name === 'etcd' ? 'etcd/kube-default' : name);

async function withAssignments(words: readonly string[], terminal: Terminal): Promise<Exit> {
  const start = words.findIndex(word => !isAssignment(word));
  if (start < 0) return failed(0);
  return await runTyped(withVariables(terminal, words.slice(0, start)), words.slice(start));
}

const ssh: TypedProgram = (words, terminal) => {
  const start = words.findIndex((word, i) => !word.startsWith('-') && words[i - 1] !== '-o');
  const host = words[start]?.replace(/^root@/, '') ?? '';
  const machine = terminal.cluster.findMachine(host);
  if (!machine || start === words.length - 1) return undefined;
  if (!machine.isReachable) return failed(255, `ssh: connect to host ${host} port 22: No route to host`);
  const remote = { ...terminal, machine, job: { ...terminal.job, environment: {} } };
  return runTyped(remote, ['sh', '-c', words.slice(start + 1).join(' ')]);
};

/** The questions about a unit: the property that each prints, its value for yes, and the exit status for no. */
const UNIT_QUESTIONS = new Map([
  ['is-active', { property: 'ActiveState', yes: 'active', no: 3 }],
  ['is-enabled', { property: 'UnitFileState', yes: 'enabled', no: 1 }],
  ['is-failed', { property: 'ActiveState', yes: 'failed', no: 1 }],
]);

const systemctl: TypedProgram = async (words, terminal) => {
  const [verb, unit = ''] = words.filter(word => !word.startsWith('-'));
  if (verb === 'show' && !words.some(word => word.startsWith('--property='))) return undefined;
  // The model acts on one unit only.
  if (words.filter(word => !word.startsWith('-')).length > 2) return undefined;
  const question = UNIT_QUESTIONS.get(verb ?? '');
  if (!question) return await inModel(terminal, ['systemctl', ...words]);
  const shown = await inModel(terminal, ['systemctl', 'show', `--property=${question.property}`, unit]);
  const state = shown?.stdout.trim().replace(/^\w+=/, '') ?? '';
  const isQuiet = words.includes('--quiet') || words.includes('-q');
  return { code: state === question.yes ? 0 : question.no, stdout: isQuiet ? '' : `${state}\n`, stderr: '' };
};

const sleep: TypedProgram = async ([seconds, more], { cluster, job }) => {
  if (!(Number(seconds) >= 0) || more !== undefined) return undefined;
  await cluster.clock.sleep(Number(seconds) * 1000, job.signal);
  return failed(0);
};

const programs: Readonly<Record<string, TypedProgram>> = {
  sleep,
  ssh,
  systemctl,
  date: onlyAs('date', /^\+%s$/),
  df: onlyAs('df', /^--output=avail --block-size=1M \S+$/),
  find: onlyAs('find', /^\S+ -maxdepth 1 -name [\w.-]+(?:\[0-9\]){14}(?: -mmin -\d+)?$/),
  // A custom module can use helpers that send quorate's own scripts, which have a name and arguments.
  sh: (words, terminal) => (words.length > 2 && words[0] === '-c' ? inModel(terminal, ['sh', ...words]) : undefined),
  echo: words => (words[0]?.startsWith('-') ? undefined : printed(words.join(' '))),
  env: (words, terminal) => (words.every(isAssignment) ? undefined : withAssignments(words, terminal)),
  etcdctl: (words, terminal) =>
    typedEtcdctl(words, terminal.job.environment ?? {}, async given => {
      const exit = await inModel(terminal, ['etcdctl', ...given]);
      if (!exit) throw new UnknownCommand(terminal.machine.name, ['etcdctl', ...words]);
      return exit;
    }),
  false: () => failed(1),
  hostname: (words, { machine }) => (words.length === 0 ? printed(machine.hostname) : undefined),
  reboot: (words, terminal) => (words.length === 0 ? inModel(terminal, ['systemctl', 'reboot']) : undefined),
  useradd: onlyAs('useradd', /^(?:(?:-r|--system) )?[\w-]+$/),
  sudo: (words, terminal) => (words[0]?.startsWith('-') ? undefined : withAssignments(words, terminal)),
};
