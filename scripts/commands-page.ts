// docs/reference/commands.md, made from the real command line.
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import {
  documentedCommands,
  environmentVariables,
  exitCodes,
  parametersOf,
} from '../src/cli/help/command-reference.ts';
import { createProgram } from '../src/cli/program.ts';
import type { Io } from '../src/io/io.ts';
import { traits } from '../src/lab/site/traits.ts';
import { markdownTable } from './markdown-table.ts';

const silent = { isTTY: false, columns: 80, write: () => {} };

/** No command is run, and nothing of this machine may reach the page. */
const io: Io = {
  ...{ out: silent, err: silent, input: process.stdin, env: {}, cwd: '/', packageRoot: '/', user: '' },
  clock: { now: () => 0, sleep: async () => {} },
  random: () => '',
  catchInterrupts: () => ({ stop: AbortSignal.abort(), abort: AbortSignal.abort() }),
};

export const commands = documentedCommands(io, createProgram([], io).top);

/** `quorate runs show`. */
export function fullName(command: CommandUnknownOpts): string {
  return command.parent ? `${fullName(command.parent)} ${command.name()}` : command.name();
}

export function commandsPage(notice: string): string {
  const index = commands.map(command => {
    const name = fullName(command);
    return [`[\`${name}\`](#${name.replaceAll(' ', '-')})`, command.description()];
  });
  return [
    `# Commands\n\n${notice}\n`,
    markdownTable(['command', 'purpose'], index),
    `## Exit codes\n\n${namedTable('code', exitCodes)}`,
    `## Environment variables\n\n${namedTable('variable', environmentVariables)}`,
    ...commands.map(section),
    `## Traits of a site\n\nFor \`quorate lab up --site\`. Further traits choose [how BCM behaves where that is not documented](open-questions.md).\n\n${namedTable('trait', Object.entries(traits))}`,
  ].join('\n');
}

function section(command: CommandUnknownOpts): string {
  const usage = `## ${fullName(command)}\n\n\`${command.createHelp().commandUsage(command)}\`\n`;
  const parameters = parametersOf(command);
  return parameters.length === 0 ? usage : `${usage}\n${namedTable('argument or option', parameters)}`;
}

function namedTable(title: string, rows: readonly (readonly [string, string])[]): string {
  return markdownTable(
    [title, 'meaning'],
    rows.map(([name, meaning]) => [`\`${name}\``, meaning]),
  );
}
