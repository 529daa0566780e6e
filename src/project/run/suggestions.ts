import { isDeepStrictEqual } from 'node:util';
import { withPlaceholder } from '../../core/commands/placeholder.ts';
import { type RunCommandOptions, runOptions } from '../../core/run-options.ts';
import { commandLine, withStateDirectory } from '../../io/command-line.ts';
import type { Io } from '../../io/io.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { inputText } from '../../runner/recovery/earlier-runs/earlier-run.ts';
import type { Suggestions } from '../../runner/run-deps.ts';
import { readInputs } from '../inputs/inputs.ts';
import { inputFilesAmong } from './recorded-inputs.ts';

type GivenInputs = Pick<RunMetadata, 'inputs' | 'secrets'>;

/** Returns the commands to suggest for the run `id`, with its original options. */
export async function suggestionsFor(
  io: Pick<Io, 'env' | 'cwd'>,
  id: string,
  { playbook, inputs, secrets, inputFiles = [] }: GivenInputs & Pick<RunMetadata, 'playbook' | 'inputFiles'>,
  asked: RunCommandOptions,
): Promise<Suggestions> {
  const extraVars = await inputWords(io, asked.extraVars ?? inputFiles, { inputs, secrets });
  return {
    again: commandLine(io, ['run', playbook], { ...asked, extraVars }, runOptions),
    run: {
      playbook,
      inputs: Object.fromEntries(Object.entries(inputs).map(([name, value]) => [name, inputText(value)])),
      allow: asked.allow,
    },
    details: commandLine(io, ['runs', 'show', id]),
    prefix: withStateDirectory(io, ''),
  };
}

/** Returns `-e` options for the inputs: files by their name, and a placeholder for each value that is not kept. */
export async function inputWords(
  io: Pick<Io, 'env' | 'cwd'>,
  given: readonly string[],
  { inputs, secrets }: GivenInputs,
): Promise<readonly string[]> {
  const files = await inputFilesAmong(io, given);
  const inFiles = (await readInputs(io, files)).value?.values ?? {};
  const others = Object.entries(inputs).filter(([name, value]) => !isDeepStrictEqual(inFiles[name], value));
  return [
    ...files,
    ...others.map(([name, value]) =>
      typeof value === 'string' ? `${name}=${value}` : JSON.stringify({ [name]: value }),
    ),
    ...secrets.map(withPlaceholder),
  ];
}
