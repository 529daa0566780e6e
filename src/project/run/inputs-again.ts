// Gives a resume its inputs: from the journal, from the files of `-e @FILE`, from its own `-e`, and from the terminal.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Outcome } from '../../core/diagnostic.ts';
import { type ResumeCommandOptions, resumeOptions } from '../../core/run-options.ts';
import { joinWithAnd } from '../../core/units/lists.ts';
import { usesShippedPlaybook } from '../../history/recorded-files.ts';
import { ask } from '../../io/ask.ts';
import { commandLine } from '../../io/command-line.ts';
import type { Io } from '../../io/io.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { withAnswers } from '../../runner/recovery/resume/advice/way.ts';
import { readInputs, withPlaceholder } from '../inputs/inputs.ts';

export interface Recorded {
  readonly id: string;
  readonly about: RunMetadata;
  readonly command: 'resume' | 'undo';
}

/** The inputs of a shipped playbook name the members on which its completed steps have worked. */
export const hasFixedInputs = ({ about, command }: Recorded): boolean =>
  command === 'undo' || usesShippedPlaybook(about);

/** Returns what the end of a run says about the inputs of a resume. */
export function noteOnInputs(recorded: Recorded): string | undefined {
  const { inputs, secrets } = recorded.about;
  if (secrets.length > 0) return `The resume asks for ${joinWithAnd(secrets)} again, or takes -e NAME=VALUE`;
  if (hasFixedInputs(recorded) || Object.keys(inputs).length === 0) return undefined;
  return 'To correct an input, add -e NAME=VALUE to the resume';
}

type Layer = Pick<Inputs, 'values' | 'written' | 'fileOf'>;

export async function inputsAgain(io: Io, recorded: Recorded, options: ResumeCommandOptions): Promise<Outcome<Inputs>> {
  const { id, about, command } = recorded;
  const { extraVars = [] } = options;
  const line = withAnswers(commandLine(io, [command, id], options, resumeOptions), options);
  const there = { ...io, cwd: about.cwd };
  const files = (about.inputFiles ?? []).filter(word => existsSync(resolve(about.cwd, word.slice(1))));
  const inFiles = await readInputs(there, files);
  const typed = await readInputs(there, newWords(io, about, extraVars));
  const diagnostics = [...inFiles.diagnostics, ...typed.diagnostics];
  if (!inFiles.value || !typed.value) return { diagnostics };

  const inputs = overlaid([
    { values: about.inputs, written: about.writtenInputs ?? {} },
    without(inFiles.value, overriddenInputs(recorded)),
    typed.value,
  ]);
  const values = { ...inputs.values };
  const missing: string[] = [];
  for (const name of about.secrets.filter(one => !Object.hasOwn(values, one))) {
    const answer = await ask(io, `${name} (not kept in the journal, and not shown): `, { secret: true });
    if (answer === undefined) missing.push(name);
    else values[name] = answer;
  }
  if (missing.length > 0) {
    diagnostics.push({
      code: 'missing-input',
      severity: 'error',
      message: `the journal does not keep the value of ${joinWithAnd(missing.map(name => `\`${name}\``))}`,
      hint: `give the run's values again: ${withAnswers(line, { correctedInputs: missing.map(withPlaceholder) })}`,
    });
  }
  const origins = { files: [...files, ...(typed.value.files ?? [])], source: typed.value.source };
  return { value: { ...inputs, ...origins, values, isRecorded: true }, diagnostics };
}

/** Names files from the folder in which the run began. One that the run has already keeps its precedence. */
function newWords(
  { cwd }: Io,
  { cwd: begunIn, inputFiles = [] }: RunMetadata,
  words: readonly string[],
): readonly string[] {
  const known = new Set(inputFiles.map(word => resolve(begunIn, word.slice(1))));
  return words.flatMap(word => {
    if (!word.startsWith('@')) return [word];
    const path = resolve(cwd, word.slice(1));
    if (known.has(path)) return [];
    return [cwd === begunIn ? word : `@${path}`];
  });
}

/** Returns the inputs whose value does not come from a file, even if one has it. Format 13 has the files' values too. */
function overriddenInputs(recorded: Recorded): readonly string[] {
  const { inputs, secrets, variables, overridden = [] } = recorded.about;
  return variables || hasFixedInputs(recorded) ? [...Object.keys(inputs), ...secrets] : overridden;
}

function without({ values, written = {}, fileOf = {} }: Layer, names: readonly string[]): Required<Layer> {
  const rest = <T>(all: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(all).filter(([name]) => !names.includes(name)));
  return { values: rest(values), written: rest(written), fileOf: rest(fileOf) };
}

/** The later layers win. */
function overlaid(layers: readonly Layer[]): Required<Layer> {
  let all: Required<Layer> = { values: {}, written: {}, fileOf: {} };
  for (const { values, written, fileOf } of layers) {
    const below = without(all, Object.keys(values));
    all = {
      values: { ...all.values, ...values },
      written: { ...below.written, ...written },
      fileOf: { ...below.fileOf, ...fileOf },
    };
  }
  return all;
}
