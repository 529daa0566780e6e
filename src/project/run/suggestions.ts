import { isDeepStrictEqual } from 'node:util';
import { type RunCommandOptions, runOptions } from '../../core/run-options.ts';
import { commandLine, withStateDirectory } from '../../io/command-line.ts';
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
  { playbook, inputs, inputFiles = [] }: Pick<RunMetadata, 'playbook' | 'inputs' | 'inputFiles'>,
  asked: RunCommandOptions,
): Promise<Suggestions> {
  const extraVars = await inputWords(io, asked.extraVars ?? inputFiles, inputs);
  return {
    again: commandLine(io, ['run', playbook], { ...asked, extraVars }, runOptions),
    run: {
      playbook,
      inputs: Object.fromEntries(Object.entries(inputs).map(([name, value]) => [name, `${value}`])),
      allow: asked.allow,
    },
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
