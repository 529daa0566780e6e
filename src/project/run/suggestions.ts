import { isDeepStrictEqual } from 'node:util';
import { formatCommand, STATUS } from '../../core/commands/next-command.ts';
import { type RunCommandOptions, runOptions } from '../../core/run-options.ts';
import { callerOf, commandLine, withStateDirectory } from '../../io/command-line.ts';
import type { Io } from '../../io/io.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import type { Suggestions } from '../../runner/run-deps.ts';
import { readInputs } from '../inputs/inputs.ts';
import { inputFilesAmong } from './recorded-inputs.ts';

/**
 * Returns the commands to suggest for the run `id`, with its original options. They contain no secrets, because secret
 * inputs are asked for again.
 */
export async function suggestionsFor(
  io: Pick<Io, 'env' | 'cwd'>,
  id: string,
  { playbook, options, inputs, inputFiles = [] }: Pick<RunMetadata, 'playbook' | 'options' | 'inputs' | 'inputFiles'>,
  asked: RunCommandOptions,
): Promise<Suggestions> {
  const extraVars = await inputWords(io, asked.extraVars ?? inputFiles, inputs);
  const site = { etcd_cluster: typeof inputs.etcd_cluster === 'string' ? inputs.etcd_cluster : '' };
  return {
    again: commandLine(io, ['run', playbook], { ...asked, extraVars }, runOptions),
    status: withStateDirectory(io, formatCommand({ ...STATUS, site }, callerOf(options))),
    details: commandLine(io, ['runs', 'show', id]),
    prefix: withStateDirectory(io, ''),
  };
}

/**
 * Returns `-e` options for the inputs: files by their name, all others by their value, including values typed at a
 * prompt.
 */
export async function inputWords(
  io: Pick<Io, 'env' | 'cwd'>,
  given: readonly string[],
  inputs: RunMetadata['inputs'],
): Promise<readonly string[]> {
  const files = await inputFilesAmong(io, given);
  const inFiles = (await readInputs(io, files)).value?.values ?? {};
  const others = Object.entries(inputs).filter(([name, value]) => !isDeepStrictEqual(inFiles[name], value));
  return [
    ...files,
    ...others.map(([name, value]) =>
      typeof value === 'string' ? `${name}=${value}` : JSON.stringify({ [name]: value }),
    ),
  ];
}
