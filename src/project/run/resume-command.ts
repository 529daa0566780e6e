import { withPlaceholder } from '../../core/commands/placeholder.ts';
import { type ResumeCommandOptions, resumeOptions } from '../../core/run-options.ts';
import { commandLine } from '../../io/command-line.ts';
import type { Io } from '../../io/io.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { withAnswers } from '../../runner/recovery/resume/advice/way.ts';

/** Returns the command that resumes or undoes a run. It has a place for each value that the journal lacks. */
export function continuingCommand(
  io: Pick<Io, 'env'>,
  words: readonly [command: 'resume' | 'undo', run: string, ...more: string[]],
  { secrets }: Pick<RunMetadata, 'secrets'>,
  options: Partial<ResumeCommandOptions> = {},
): string {
  return withAnswers(commandLine(io, words, options, resumeOptions), { correctedInputs: secrets.map(withPlaceholder) });
}
