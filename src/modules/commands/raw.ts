import { act } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import type { Json } from '../../core/value.ts';
import { ignoredOption } from '../common/common-params.ts';
import { shell } from './shell.ts';

const ignored = Type.Optional(
  Type.String(ignoredOption('`raw` always runs, in the home directory, as in Ansible; use `shell`')),
);

const params = closedObject({
  cmd: Type.String({ minLength: 1, description: 'The command line. In Ansible it has no name: `- raw: uptime`.' }),
  executable: Type.String({ default: '/bin/sh', pattern: '^\\S+$', description: 'The shell.' }),
  creates: ignored,
  removes: ignored,
  chdir: ignored,
});

export const raw = act<typeof params, typeof shell.returns>({
  name: 'raw',
  summary: 'Runs a command line on the host in a shell, like `shell`.',
  description: [
    'In Ansible, `raw` is for hosts without Python. quorate never needs Python, so there is no reason to prefer it to `shell`. `stdout` and `stderr`',
    'keep their last newline.',
  ].join('\n'),
  params,
  returns: shell.returns,
  freeForm: 'cmd',
  failureKeeps: true, // The result is complete even if the task fails.
  examples: [{ title: 'A command line', yaml: '- raw: uptime\n  register: uptime' }],
  guarded: false,
  lint: given => shell.lint?.(given) ?? [],
  changes: given => shell.changes?.(asShell(given)) ?? 'yes',
  repeat: given => shell.repeat(asShell(given)),
  risks: (given, ...place) => shell.risks(asShell(given), ...place),
  commands: given => shell.commands?.(asShell(given)) ?? [],
  byHand: (given, place) => shell.byHand?.(asShell(given), place) ?? [],
  isOneJob: true, // A resume finds the outcome in the host's record of the command.
  apply: async (host, given) => await shell.apply(host, asShell(given)),
});

function asShell(given: Readonly<Record<string, Json>>): Readonly<Record<string, Json>> {
  return { ...given, strip_empty_ends: false, stdin_add_newline: true, repeatable: false };
}
