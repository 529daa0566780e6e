import type { Caller } from '../core/commands/next-command.ts';
import { shellCommand } from '../core/manual-steps.ts';
import {
  type LoginOptions,
  loginOptions,
  type OptionValues,
  type RunCommandOptions,
  type RunOption,
  type RunOptionTable,
} from '../core/run-options.ts';
import type { Io } from './io.ts';

/**
 * Builds a shell-quoted quorate command to suggest to the user. It consists of `words` and the user's options that
 * should be repeated.
 */
export function commandLine<Table extends RunOptionTable>(
  { env }: Pick<Io, 'env'>,
  words: readonly string[],
  options: Partial<OptionValues<Table>> = {},
  table?: Table,
): string {
  return withStateDirectory({ env }, shellCommand(['quorate', ...words, ...tableWords(options, table ?? {})]));
}

/** Makes a suggested command use the same state directory as this invocation. */
export function withStateDirectory({ env }: Pick<Io, 'env'>, command: string): string {
  if (env.QUORATE_STATE_DIR === undefined) return command;
  return `QUORATE_STATE_DIR=${shellCommand([env.QUORATE_STATE_DIR])} ${command}`;
}

function tableWords(options: object, table: RunOptionTable): readonly string[] {
  const values = new Map(Object.entries(options));
  return Object.entries(table).flatMap(([name, row]) => optionWords(row, values.get(name)));
}

/** Returns the inventory and login options of this invocation, which every suggested command repeats. */
export function callerOf(options: LoginOptions & Pick<RunCommandOptions, 'inventory'>): Caller {
  return { inventory: options.inventory, login: tableWords(options, loginOptions) };
}

/** Converts an option back to command-line arguments. Returns none if it was not given or must not be repeated. */
function optionWords({ flags, type, suggested }: RunOption, value: unknown): readonly string[] {
  if (suggested === 'never' || value === undefined || value === false) return [];
  // If an option has several names, the last one is the usual one.
  const flag = (suggested === 'short' ? flags.match(/^-\w/) : flags.match(/--[a-z-]+/g))?.at(-1) ?? '';
  if (type === 'flag') return [flag];
  if (type === 'level') return [`-${flag.slice(1).repeat(Number(value))}`];
  return (Array.isArray(value) ? value : [value]).flatMap(one => [flag, String(one)]);
}
