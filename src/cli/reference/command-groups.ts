import type { CommandUnknownOpts } from '@commander-js/extra-typings';

const OPERATE = 'Operate a cluster:';

/** The headings of `quorate --help`. A command that is not listed here operates a cluster. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Write and test playbooks:': ['doc', 'new', 'test', 'lab'],
  'Lint playbooks:': ['lint', 'schema'],
  'Get started:': ['demo', 'completion', 'self-check', 'help'],
};

/** Puts each command under the heading of its use. */
export function groupCommands(top: CommandUnknownOpts): void {
  for (const command of top.createHelp().visibleCommands(top)) {
    const [heading = OPERATE] = Object.entries(GROUPS).find(([, names]) => names.includes(command.name())) ?? [];
    command.helpGroup(heading);
  }
}
