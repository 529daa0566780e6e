// Content shared by the manual page and the command reference, in addition to each command's help.
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { exit, type Io } from '../../io/io.ts';
import { labProgram } from '../commands/lab.ts';

const EXIT_MEANINGS: Readonly<Record<(typeof exit)[keyof typeof exit], string>> = {
  [exit.done]: 'success',
  [exit.defect]: 'an internal error',
  [exit.usage]: 'the command line is wrong',
  [exit.invalid]: 'the playbook, the inventory or an input is invalid',
  [exit.failed]: 'a task failed, or the cluster has a problem',
  [exit.unreachable]: 'a host was unreachable, and no task failed',
  [exit.refused]: 'a guard refused a change, or nobody could confirm it',
  [exit.locked]: 'another run holds the lock',
  [exit.interrupted]: 'interrupted, or `no` at the prompt',
};

export const exitCodes = Object.entries(EXIT_MEANINGS);

export const environmentVariables = Object.entries({
  QUORATE_STATE_DIR:
    'the state directory, for journals and locks (default: `quorate` in XDG_STATE_HOME; for root with two head nodes, /cm/shared/quorate/state)',
  QUORATE_DEFAULTS: "the file with the site's defaults for the common inputs (default: /etc/quorate/defaults.yml)",
  QUORATE_IDENTITY: '`off` keeps runs from writing the key `quorate/identity`',
  QUORATE_NOHUP: 'set by the launcher under `nohup`, so that a run goes on after a hang-up; do not set it yourself',
  QUORATE_ANSIBLE_PYTHON: 'the Python that has ansible-core (default: that of the command `ansible`, then python3)',
  QUORATE_UNLOCKED_KEY:
    'a decrypted key to use if that for off-site copies has a passphrase; quorate sets it after it has asked',
  XDG_STATE_HOME: 'the folder of the state directory (default: ~/.local/state)',
  NO_COLOR: 'turns colours off, as does TERM=dumb',
  SUDO_USER: 'the user that journals and locks name',
  ANSIBLE_CONFIG: 'the configuration of Ansible; its other ANSIBLE_* variables count like its settings',
});

/** The commands that a user can type, with subcommands in place of their parents. */
export function documentedCommands(io: Io, top: CommandUnknownOpts): readonly CommandUnknownOpts[] {
  const { lab } = labProgram(io, new AbortController().signal);
  return visibleCommands(top).flatMap(one => withSubcommands(one.name() === 'lab' ? lab : one));
}

function visibleCommands(command: CommandUnknownOpts): readonly CommandUnknownOpts[] {
  return command
    .createHelp()
    .visibleCommands(command)
    .filter(one => one.name() !== 'help');
}

function withSubcommands(command: CommandUnknownOpts): readonly CommandUnknownOpts[] {
  const below = visibleCommands(command);
  return below.length > 0 ? below.flatMap(withSubcommands) : [command];
}

/** The arguments and options of a command, each with its meaning. */
export function parametersOf(command: CommandUnknownOpts): readonly (readonly [name: string, meaning: string])[] {
  const help = command.createHelp();
  const options = help.visibleOptions(command).filter(({ long }) => long !== '--help');
  return [
    ...help.visibleArguments(command).map(one => [one.name(), help.argumentDescription(one)] as const),
    ...options.map(one => [one.flags, help.optionDescription(one)] as const),
  ].filter(([, meaning]) => meaning !== '');
}
