import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { exit, type Io } from '../../io/io.ts';
import { packageVersion } from '../../io/package.ts';
import { documentedCommands, environmentVariables, exitCodes, parametersOf } from '../help/command-reference.ts';

const FILES = [
  ['~/.local/state/quorate', 'The journals of past runs; QUORATE_STATE_DIR names another folder.'],
  ['/etc/quorate/defaults.yml', "The site's defaults for the common inputs, such as backup_dir and keep."],
  ['quorate.yml', 'The configuration of lint and of playbooks in this folder and those below it.'],
] as const;

/** Implements `quorate man`: prints a manual page generated from the command-line definition `top`. */
export async function manCommand(io: Io, top: CommandUnknownOpts): Promise<number> {
  io.out.write(
    [
      `.TH QUORATE 1 "" "quorate ${await packageVersion(io)}" "User Commands"`,
      '.SH NAME',
      `quorate \\- ${escaped(top.description().replace(/^./, first => first.toLowerCase()))}`,
      '.SH SYNOPSIS',
      '.B quorate',
      '.I command',
      '.RI [ options ]',
      '.SH COMMANDS',
      ...documentedCommands(io, top).flatMap(section),
      '.SH EXIT STATUS',
      ...exitCodes.flatMap(([code, meaning]) => item(code, meaning)),
      '.SH ENVIRONMENT',
      ...environmentVariables.flatMap(([name, meaning]) => item(name, meaning)),
      '.SH FILES',
      ...FILES.flatMap(([path, text]) => item(path, text)),
      '.SH SEE ALSO',
      'The folder docs beside the program, and',
      '.BR "quorate doc" .',
      '',
    ].join('\n'),
  );
  return exit.done;
}

function section(command: CommandUnknownOpts): readonly string[] {
  return [
    `.SS ${escaped(command.createHelp().commandUsage(command))}`,
    escaped(sentence(command.description())),
    ...parametersOf(command).flatMap(([name, meaning]) => item(name, meaning)),
  ];
}

const item = (name: string, text: string): readonly string[] => ['.TP', `.B ${escaped(name)}`, escaped(sentence(text))];

const sentence = (text: string): string =>
  `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.!?]$/.test(text) ? '' : '.'}`;

/** Escapes a string so that roff prints it literally, on one line. */
function escaped(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').replaceAll('\\', '\\e').replaceAll('-', '\\-');
  return /^['.]/.test(line) ? `\\&${line}` : line;
}
