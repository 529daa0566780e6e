import type { ClusterAccess } from '../../core/cluster.ts';
import { Failure } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';
import type { Out, Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { act } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { absolutePath, expandWord } from '../../host/host-path.ts';
import { PATTERN_MATCHES, readCommand } from '../../host/read-command.ts';
import { type CommandLine, readCommandLine } from '../../host/shell-analysis/read-command-line.ts';
import { ignoredOption, WARN } from '../common/common-params.ts';
import {
  type CommandResult,
  commandResult,
  lastOutputLine,
  resultOf,
  timesOf,
  whyNotStarted,
} from './command-result.ts';
import { commandRisks } from './command-risks.ts';
import { requireWords, shellWord, splitWords } from './command-words.ts';

const params = closedObject({
  cmd: Type.Optional(
    Type.String({ description: 'The command line. It is split into words like in a shell, but no shell runs.' }),
  ),
  argv: Type.Optional(
    Type.Array(Type.String(), {
      minItems: 1,
      description: 'The command as a list of words, which are passed on unchanged.',
    }),
  ),
  chdir: Type.Optional(Type.String({ 'x-quorate-path': true, description: 'The working directory.' })),
  creates: Type.Optional(
    Type.String({
      description: 'A path, or a pattern such as `/srv/*.done`; if it exists, the command does not run.',
    }),
  ),
  removes: Type.Optional(
    Type.String({ description: 'A path, or a pattern; if it does not exist, the command does not run.' }),
  ),
  stdin: Type.Optional(Type.String({ description: 'The standard input of the command.' })),
  stdin_add_newline: Type.Boolean({
    default: true,
    description: 'Add a newline to the end of `stdin` if it has none.',
  }),
  strip_empty_ends: Type.Boolean({
    default: true,
    description: 'Remove empty lines from the end of `stdout` and `stderr`.',
  }),
  expand_argument_vars: Type.Boolean({
    default: true,
    description: 'Expand `$NAME`, and `~` at the beginning of a word.',
  }),
  executable: Type.Optional(Type.String(ignoredOption('no shell runs; to choose one, use `shell`'))),
  warn: WARN,
  environment: Type.Optional(
    Type.Record(Type.String(), Type.String(), { description: 'Additional environment variables.' }),
  ),
  repeatable: Type.Boolean({
    default: false,
    description: 'The command can safely run more than once, so `resume` may repeat it.',
  }),
});

type Params = Static<typeof params>;

export const command = act({
  name: 'command',
  summary: 'Runs a command on the host, without a shell.',
  description: [
    'Fails if the exit status is not 0, unless `failed_when` says otherwise. `$HOME` and `~` are expanded as in Ansible; `*`, `|` and `>` are passed',
    "on unchanged. If you need a shell, use `shell` or write `argv: [bash, -c, '…']`.",
    '',
    'In the free form, `creates=`, `removes=` and `chdir=` are parameters, as in Ansible. Relative paths begin in `chdir`.',
    '',
    '`until` and `retries` repeat a command, unless it changes a membership or stops a member. `resume` assumes that a command must run only',
    'once: it reads the outcome of an interrupted one from the host, or asks whether it was completed. This does not apply to commands that are known to be read-only',
    '(`etcdctl member list`, `systemctl show`, `cat` …), to `touch`, `mkdir`, `sync` and `logger`, to commands with `repeatable: true`, and to tasks with both `changed_when: false` and `check_mode: false`.',
    '',
    'The guards recognize commands that change a membership or stop a member (`etcdctl member remove`, `systemctl stop etcd`, `reboot`,',
    'deleting its data with `rm`), even behind `sudo`, `ssh` or `timeout` and in shell scripts: [the risk `unknown-effect`](../reference/risks.md#unknown-effect). For any other',
    'command, they compare the membership before and after it. If there is a module for the purpose, prefer it.',
  ].join('\n'),
  params,
  returns: commandResult,
  answer: ({ rc }) => rc === 0, // The verdict that the task shows: "yes" or "no".
  freeForm: 'cmd',
  failureKeeps: true, // The result is complete even if the task fails.
  examples: [
    { title: 'A plain command', yaml: '- command: uname -r\n  register: kernel' },
    {
      title: 'As a list, only if the result does not exist yet',
      yaml: [
        '- command:',
        '    argv: [tar, -xf, /cm/shared/etcd tools.tar, -C, /opt/etcd]',
        '    creates: /opt/etcd/etcdctl',
      ].join('\n'),
    },
    {
      title: 'Repeated until it prints the expected answer',
      yaml: [
        '- command:',
        '    cmd: curl -sS http://localhost:8080/ready',
        '  register: ready',
        "  until: ready.stdout == 'ok'",
        '  retries: 5',
      ].join('\n'),
    },
  ],
  guarded: false,
  lint(given) {
    if ('cmd' in given && 'argv' in given) {
      return [
        { at: ['argv'], severity: 'error', message: 'command takes either cmd or argv', hint: 'remove one of them' },
      ];
    }
    if (!('cmd' in given) && !('argv' in given)) {
      const hint = 'write the command as cmd or argv';
      return [{ at: [], severity: 'error', message: 'command needs `cmd` or `argv`', hint }];
    }
    if (typeof given.cmd !== 'string') return [];
    const split = splitWords(given.cmd);
    if ('problem' in split) {
      return [{ at: ['cmd'], severity: 'error', message: `the command line cannot be split: ${split.problem}` }];
    }
    const word = shellWord(given.cmd);
    if (word === undefined) return [];
    return [
      {
        at: ['cmd'],
        severity: 'warning',
        message: `no shell runs, so \`${word}\` is passed to ${split.words[0]} as an argument`,
        hint: "if you need a shell, use the module shell, or argv: [bash, -c, '…']",
      },
    ];
  },
  repeat: given =>
    given.repeatable || risksOf(given, '').every(({ kind }) => kind === 'start' || kind === 'unit') ? 'safe' : 'never',
  async done(probe, given) {
    const { creates, removes } = given;
    if (creates !== undefined && (await pathExists(creates, given, probe))) return notRun(given, creates, 'exists');
    if (removes !== undefined && !(await pathExists(removes, given, probe))) {
      return notRun(given, removes, 'does not exist');
    }
    return undefined;
  },
  heldBack: given => ({
    ...resultOf(wordsOf(given), { code: 0, stdout: '', stderr: '', durationMs: 0 }, given),
    msg: 'Command would have run if not in check mode',
    changed: (given.creates ?? given.removes) !== undefined,
  }),
  byHand(given, { host }) {
    const set = Object.entries(given.environment ?? {}).map(([name, value]) => `${name}=${shellCommand([value])} `);
    const run = `${set.join('')}${shellCommand(wordsOf(given))}`;
    const fed =
      given.stdin === undefined
        ? run
        : `printf %s ${shellCommand([inputOf(given.stdin, given.stdin_add_newline)])} | ${run}`;
    return [{ host, command: given.chdir === undefined ? fed : `cd ${shellCommand([given.chdir])} && ${fed}` }];
  },
  changes(given) {
    const { isReadOnly, changes } = analyzeCommand(given);
    if (isReadOnly) return 'no';
    return changes ? 'yes' : 'unknown';
  },
  risks: (given, host, _files, ofTask) => risksOf({ ...given, environment: { ...ofTask, ...given.environment } }, host),
  commands: given => analyzeCommand(given).commands,
  isOneJob: true, // A resume finds the outcome in the host's record of the command.
  async apply(host, given) {
    const argv = wordsOf(given);
    const words = given.expand_argument_vars ? await expandWords(argv, host, given.environment) : argv;
    const startMs = host.clock.now();
    const out = await host.run(words, {
      showsOutput: true,
      ...withoutUndefined({
        input: given.stdin === undefined ? undefined : inputOf(given.stdin, given.stdin_add_newline),
        cwd: given.chdir,
        environment: given.environment,
      }),
    });
    const result = { ...resultOf(argv, out, given), ...timesOf(startMs, out) };
    if (out.code === 0) return result;
    const note = noteOnEtcdctl(argv, out, host.cluster.access);
    const notStarted = whyNotStarted(words, out);
    if (notStarted !== undefined)
      throw new Failure('command-failed', notStarted.msg, { result: { ...result, ...notStarted }, note });
    const message = `${argv[0]} ended with status ${out.code}${lastOutputLine(result)}`;
    throw new Failure('command-failed', message, { result: { ...result, msg: 'non-zero return code' }, note });
  },
});

/**
 * Checks whether a path or glob matches anything on the host. Relative paths are resolved against the command's working
 * directory.
 */
async function pathExists(pattern: string, { chdir }: Params, probe: Probe): Promise<boolean> {
  const path = await absolutePath(
    chdir === undefined || /^[~/$]/.test(pattern) ? pattern : `${chdir}/${pattern}`,
    probe,
  );
  const argv = /[*?[]/.test(path) ? ['sh', '-c', PATTERN_MATCHES, 'sh', path] : ['test', '-e', path];
  return (await probe.read(readCommand(argv))).code === 0;
}

/**
 * Expands variables and `~`. A script passed to a shell with `-c` is left for the shell to expand, which keeps the
 * values out of the process arguments that every user of the host can see.
 */
async function expandWords(
  words: readonly string[],
  probe: Probe,
  environment: Params['environment'],
): Promise<readonly string[]> {
  if (SHELL.test(words[0] ?? '') && words.some(word => /^-\w*c$/.test(word))) return words;
  const expanded: string[] = [];
  for (const word of words) {
    const value = /^~|\$/.test(word) ? await expandWord(word, probe, environment) : word;
    if (value !== word && probe.holdsSecret?.(value)) {
      throw new Failure(
        'invalid-value',
        `${word} is a secret, and every user of the host could read it as an argument`,
        {
          note: 'use `shell`, or a program that reads the variable itself, with `expand_argument_vars: false`',
        },
      );
    }
    expanded.push(value);
  }
  return expanded;
}

const SHELL = /^(\S*\/)?(ba|da|z|k)?sh$/;

function risksOf(given: Params, host: string): readonly Risk[] {
  return commandRisks(analyzeCommand(given), shellCommand(wordsOf(given)), host);
}

/** Analyzes what the command does. */
function analyzeCommand(given: Params): CommandLine {
  const { chdir, stdin, environment } = given;
  return readCommandLine(wordsOf(given), {
    folder: chdir,
    input: stdin,
    environment,
  });
}

function wordsOf({ cmd, argv }: Params): readonly string[] {
  if (argv !== undefined && cmd !== undefined) throw new Failure('invalid-value', 'command takes either cmd or argv');
  if (argv !== undefined) return argv;
  if (cmd === undefined) throw new Failure('missing-parameter', 'command needs cmd or argv');
  return requireWords(cmd);
}

/**
 * Returns a note if etcdctl was not found. Under BCM, it is on the PATH only after its environment module is loaded,
 * which needs a login shell.
 */
function noteOnEtcdctl(argv: readonly string[], { code, stderr }: Out, { module }: ClusterAccess): string | undefined {
  if (code !== 127 || module === undefined) return undefined;
  const line = /^(\S*\/)?(ba|da)?sh$/.test(argv[0] ?? '') ? (argv.at(-1) ?? '') : shellCommand(argv);
  if (!/\betcdctl\b/.test(line) && !/\bmodule: (command )?not found/.test(stderr)) return undefined;
  const inner = line.replace(/^\s*module load \S+\s*(&&|;)\s*/, '');
  return `etcdctl is in an environment module: argv: [bash, -lc, ${JSON.stringify(`module load ${module} && ${inner}`)}]`;
}

function inputOf(stdin: string, addNewline: boolean): string {
  return addNewline && !stdin.endsWith('\n') ? `${stdin}\n` : stdin;
}

function notRun(given: Params, path: string, why: string): CommandResult {
  const out = { code: 0, stdout: `skipped, since ${path} ${why}`, stderr: '', durationMs: 0 };
  return { ...resultOf(wordsOf(given), out, given), msg: `Did not run command since '${path}' ${why}` };
}
