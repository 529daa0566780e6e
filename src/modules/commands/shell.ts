import { act } from '../../core/module.ts';
import { closedObject, type Static, type TSchema, Type } from '../../core/schema.ts';
import type { Json } from '../../core/value.ts';
import { command } from './command.ts';
import { reportedAs } from './command-result.ts';

/** The parameters that `shell` shares with `command`, which runs it. */
const {
  cmd: _line,
  argv: _words,
  executable: _ignored,
  expand_argument_vars: _expand,
  ...shared
}: Readonly<Record<string, TSchema>> = command.params.properties;

const params = closedObject({
  cmd: Type.String({ minLength: 1, description: 'The command line, or a script of several lines.' }),
  executable: Type.String({ default: '/bin/sh', pattern: '^\\S+$', description: 'The shell.' }),
  ...shared,
});

type Params = Static<typeof params>;

export const shell = act<typeof params, typeof command.returns>({
  name: 'shell',
  summary: 'Runs a command line on the host in a shell.',
  description: [
    'Works like `command`, but with a shell: pipes, redirections, `$HOME` and `*` work. The shell also interprets the values of variables that you',
    'insert into the line. To avoid that, pass them in `environment`, or use `command` with `argv`.',
    '',
    'The guards recognize commands in the line as they do for `command`: [the risk `unknown-effect`](../reference/risks.md#unknown-effect). If a part of it is unknown, they compare',
    'the membership before and after it.',
  ].join('\n'),
  params,
  returns: command.returns,
  freeForm: 'cmd',
  failureKeeps: true, // The result is complete even if the task fails.
  examples: [
    { title: 'A pipe', yaml: '- shell: df -P /var/lib/etcd | tail -1\n  register: space' },
    {
      title: "With bash's own features",
      yaml: ['- shell:', '    cmd: set -o pipefail; zcat /srv/x.gz | head', '    executable: /bin/bash'].join('\n'),
    },
  ],
  guarded: false,
  lint(given) {
    return typeof given.cmd === 'string' && given.cmd.trim() === ''
      ? [{ at: ['cmd'], severity: 'error', message: '`cmd` is empty' }]
      : [];
  },
  changes: given => command.changes?.(asCommand(given)) ?? 'yes',
  repeat: given => command.repeat(asCommand(given)),
  async done(probe, given) {
    const result = await command.done?.(probe, asCommand(given));
    return result && { ...result, cmd: given.cmd };
  },
  heldBack: given => ({ ...command.heldBack?.(asCommand(given)), cmd: given.cmd }),
  risks: (given, ...place) => command.risks(asCommand(given), ...place),
  commands: given => command.commands?.(asCommand(given)) ?? [],
  byHand: (given, place) => command.byHand?.(asCommand(given), place) ?? [],
  isOneJob: true, // A resume finds the outcome in the host's record of the command.
  apply: async (host, given) =>
    await reportedAs(given.cmd, undefined, async () => await command.apply(host, asCommand(given))),
});

function asCommand({ cmd, executable = '/bin/sh', ...rest }: Params): Readonly<Record<string, Json>> {
  return { ...rest, argv: [executable, '-c', cmd], expand_argument_vars: false };
}
