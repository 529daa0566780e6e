import { decodeUtf8 } from '../../core/ansible/bytes.ts';
import { Failure } from '../../core/failure.ts';
import type { Risk } from '../../core/guard.ts';
import { INPUT_FILE, type LocalFile, type LocalFiles } from '../../core/host.ts';
import { act } from '../../core/module.ts';
import { closedObject, type Static, type TSchema, Type } from '../../core/schema.ts';
import type { Json } from '../../core/value.ts';
import { readCommandLine } from '../../host/shell-analysis/read-command-line.ts';
import { DECRYPT } from '../common/common-params.ts';
import { command } from './command.ts';
import { reportedAs } from './command-result.ts';
import { commandRisks } from './command-risks.ts';
import { requireWords, splitWords } from './command-words.ts';

const {
  cmd: _line,
  argv: _words,
  executable: _ignored,
  stdin: _input,
  stdin_add_newline: _end,
  ...shared
}: Readonly<Record<string, TSchema>> = command.params.properties;

const params = closedObject({
  cmd: Type.String({
    minLength: 1,
    description:
      'The script, a file next to the playbook or in its `files/`, and its arguments. Quoting works like in `command`.',
  }),
  executable: Type.Optional(
    Type.String({
      minLength: 1,
      description: 'The interpreter. Default: the one in the `#!` line of the script, or /bin/sh.',
    }),
  ),
  decrypt: DECRYPT,
  ...shared,
});

type Params = Static<typeof params>;

export const script = act<typeof params, typeof command.returns>({
  name: 'script',
  summary: 'Runs a script of this machine on the host.',
  description: [
    'The script is sent to the host as a temporary file that only its user can read, and is deleted when the job ends. Its interpreter runs it, so',
    'it need not be executable, even if `/tmp` is mounted with `noexec`. Its standard input is empty. Otherwise this module works like `command`;',
    '`creates` and `removes` are paths on the host.',
    '',
    'Every user of the host can see the arguments: pass secrets in `environment`.',
    '',
    'The guards compare the membership before and after the script. They also recognize plain commands in its text, such as',
    '`etcdctl member remove …` and `systemctl stop etcd`.',
  ].join('\n'),
  params,
  returns: command.returns,
  freeForm: 'cmd',
  failureKeeps: true, // The result is complete even if the task fails.
  examples: [
    {
      title: 'A script in files/ next to the playbook, only if its result does not exist yet',
      yaml: ['- script:', '    cmd: prepare.sh --spool /var/lib/etcd', '    creates: /var/lib/etcd'].join('\n'),
    },
    {
      title: 'Run by Python',
      yaml: ['- script:', '    cmd: report.py', '    executable: /usr/bin/python3', '  register: report'].join('\n'),
    },
  ],
  guarded: false,
  lint({ cmd }) {
    const split = typeof cmd === 'string' ? splitWords(cmd) : undefined;
    if (!split || 'words' in split) return [];
    return [{ at: ['cmd'], severity: 'error', message: `the command line cannot be split: ${split.problem}` }];
  },
  localFiles({ cmd }): Readonly<Record<string, string>> {
    const split = typeof cmd === 'string' ? splitWords(cmd) : undefined;
    const [name] = split && 'words' in split ? split.words : [];
    return name === undefined ? {} : { cmd: name };
  },
  repeat({ cmd: _cmd, executable: _executable, decrypt: _decrypt, ...rest }) {
    return command.repeat({ ...rest, argv: ['/bin/sh', INPUT_FILE] });
  },
  async done(probe, given) {
    const result = await command.done?.(probe, asCommand(given, probe.files));
    return result && { ...result, cmd: [...requireWords(given.cmd)], skipped: true };
  },
  heldBack: given => ('creates' in given || 'removes' in given ? { changed: true, msg: '' } : {}),
  risks(given, host, files, environment): readonly Risk[] {
    const line = readCommandLine(['sh', '-c', textOf(fileOf(given, files))], { environment });
    return commandRisks({ ...line, opaque: true }, `script ${given.cmd}`, host);
  },
  isOneJob: true, // A resume finds the outcome in the host's record of the command.
  async apply(host, given) {
    const words = requireWords(given.cmd);
    return await reportedAs([...words], words[0], async () => await command.apply(host, asCommand(given, host.files)));
  },
});

function asCommand(given: Params, files: LocalFiles): Readonly<Record<string, Json>> {
  const { cmd: _cmd, decrypt: _decrypt, executable, ...rest } = given;
  const text = textOf(fileOf(given, files));
  const [, ...args] = requireWords(given.cmd);
  const interpreter = executable === undefined ? interpreterIn(text) : executable.trim().split(/\s+/);
  return { ...rest, argv: [...interpreter, INPUT_FILE, ...args], stdin: text, stdin_add_newline: true };
}

function fileOf({ cmd }: Params, files: LocalFiles): LocalFile {
  const file = files.get('cmd');
  if (!file) throw new Failure('file-not-found', `there is no script ${cmd} on this machine`);
  return file;
}

/** Returns a script's text. Throws Failure `invalid-value` if the file is binary or empty. */
function textOf({ path, bytes }: LocalFile): string {
  const text = bytes.includes(0) ? undefined : decodeUtf8(bytes);
  if (text !== undefined && text.trim() !== '') return text;
  throw new Failure(
    'invalid-value',
    `${path} is ${text === undefined ? 'not a text file' : 'empty'}, so it is not a script`,
    {
      note: 'copy a program with `copy`, and run it with `command`',
    },
  );
}

/** Parses the `#!` line like Linux: everything after the program is a single argument. */
function interpreterIn(text: string): readonly string[] {
  const line = /^#!\s*(\S+)(?:[ \t]+(.*?))?\s*$/m.exec(text.split('\n', 1)[0] ?? '');
  if (!line?.[1]) return ['/bin/sh'];
  return line[2] ? [line[1], line[2]] : [line[1]];
}
