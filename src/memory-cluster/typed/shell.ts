// Runs commands that a playbook author has written. The model's programs support only the invocations that quorate
// uses, so this folder adds the common ones. It rejects any command whose output would have to be made up.
import { posix } from 'node:path';
import { parseNodeList } from '../../host/node-list.ts';
import { partsOf, strftime } from '../../language/runtime/python/date-format.ts';
import { type Exit, failed, lines } from '../commands/program.ts';
import { etcdctl } from './etcdctl/etcdctl.ts';
import { typedFilePrograms } from './files.ts';
import { isAssignment, runLine, withVariables } from './run-line.ts';
import { systemctl } from './systemctl.ts';
import {
  followedBy,
  inModel,
  linesOf,
  successWith,
  type Terminal,
  type TypedProgram,
  UnknownCommand,
} from './terminal.ts';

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
  if (script !== undefined) exit ??= await runLine(terminal, script, runTyped);
  else if (Object.hasOwn(programs, name)) exit ??= await programs[name]?.(words, terminal, path);
  if (!exit) throw new UnknownCommand(terminal.machine.name, argv);
  return exit;
}

/**
 * Passes a command to the model only if its arguments match `form`, because the model would handle other forms
 * incorrectly.
 */
const onlyAs =
  (form: RegExp): TypedProgram =>
  (words, terminal, program) =>
    form.test(words.join(' ')) ? inModel(terminal, [program, ...words]) : undefined;

/** Programs that can go straight to the model, because it rejects any of their options that it does not support. */
const STRICT =
  'cmsh curl etcd etcdutl getent kubeadm pwd timeout true whoami etcd-snapshot-etcd etcd-snapshot-kube-default'.split(
    ' ',
  );

/** A custom module can use helpers that send quorate's own scripts, which have a name and arguments. */
const ownScript: TypedProgram = (words, terminal, program) =>
  words.length > 2 && words[0] === '-c' ? inModel(terminal, [program, ...words]) : undefined;

const withAssignments: TypedProgram = (words, terminal) => {
  const start = words.findIndex(word => !isAssignment(word));
  if (start < 0 || words[0]?.startsWith('-')) return undefined;
  return runTyped(withVariables(terminal, words.slice(0, start)), words.slice(start));
};

async function runOn(host: string, words: readonly string[], terminal: Terminal): Promise<Exit | undefined> {
  const machine = terminal.cluster.findMachine(host);
  if (!machine || words.length === 0) return undefined;
  if (!machine.isReachable) return failed(255, `ssh: connect to host ${host} port 22: No route to host`);
  const remote = { ...terminal, machine, job: { ...terminal.job, environment: {} } };
  return await runTyped(remote, ['sh', '-c', words.join(' ')]);
}

const ssh: TypedProgram = (words, terminal) => {
  const start = words.findIndex((word, i) => !word.startsWith('-') && words[i - 1] !== '-o');
  return runOn(words[start]?.replace(/^root@/, '') ?? '', words.slice(start + 1), terminal);
};

/** Without `-S`, pdsh ends with 0 even if the command fails. */
const pdsh: TypedProgram = async ([option, list = '', ...words], terminal) => {
  const { nodes, malformed } = parseNodeList(list);
  if (option !== '-w' || malformed.length > 0 || words[0]?.startsWith('-')) return undefined;
  let total = failed(0);
  for (const node of nodes) {
    const exit = await runOn(node, words, terminal);
    if (!exit) return undefined;
    const labelled = (text: string): string => lines(linesOf(text).map(line => `${node}: ${line}`));
    const failure = `pdsh@${terminal.machine.hostname}: ${node}: ssh exited with exit code ${exit.code}\n`;
    const stderr = labelled(exit.stderr) + (exit.code === 0 ? '' : failure);
    total = followedBy(total, { code: 0, stdout: labelled(exit.stdout), stderr });
  }
  return total;
};

const sleep: TypedProgram = async ([seconds, more], { cluster, job }) => {
  if (!(Number(seconds) >= 0) || more !== undefined) return undefined;
  await cluster.clock.sleep(Number(seconds) * 1000, job.signal);
  return failed(0);
};

const date: TypedProgram = (words, terminal, program) => {
  const [, format] = /^\+((?:%[YmdHMSFT]|[\w:.-])+)$/.exec(words.join(' ')) ?? [];
  if (format === undefined) return onlyAs(/^\+%s$/)(words, terminal, program);
  return successWith(`${strftime(format, partsOf(terminal.cluster.clock.now(), true))}\n`);
};

const programs: Readonly<Record<string, TypedProgram>> = {
  ...Object.fromEntries(STRICT.map(name => [name, onlyAs(/^/)])),
  ...typedFilePrograms,
  date,
  df: onlyAs(/^--output=avail --block-size=1M \S+$/),
  echo: words => (words[0]?.startsWith('-') ? undefined : successWith(`${words.join(' ')}\n`)),
  env: withAssignments,
  etcdctl,
  false: () => failed(1),
  find: onlyAs(/^\S+ -maxdepth 1 -name [\w.-]+(?:\[0-9\]){14}(?: -mmin -\d+)?$/),
  hostname: (words, { machine }) => (words.length === 0 ? successWith(`${machine.hostname}\n`) : undefined),
  pdsh,
  reboot: (words, terminal) => (words.length === 0 ? inModel(terminal, ['systemctl', 'reboot']) : undefined),
  sh: ownScript,
  sleep,
  ssh,
  sudo: withAssignments,
  systemctl,
  useradd: onlyAs(/^(?:(?:-r|--system) )?[\w-]+$/),
};
