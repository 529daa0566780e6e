// Gives a resume its inputs: from the journal, from the files of `-e @FILE`, from its own `-e`, and from the terminal.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { withPlaceholder } from '../../core/commands/placeholder.ts';
import type { Diagnostic, Outcome } from '../../core/diagnostic.ts';
import type { ResumeCommandOptions } from '../../core/run-options.ts';
import { joinWithAnd } from '../../core/units/lists.ts';
import { usesShippedPlaybook } from '../../history/recorded-files.ts';
import { ask } from '../../io/ask.ts';
import type { Io } from '../../io/io.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { INPUTS } from '../../runner/journal/variable-digests.ts';
import { withAnswers } from '../../runner/recovery/resume/advice/way.ts';
import { readInputs } from '../inputs/inputs.ts';
import { type InputValues, inEarlierForm } from './input-types.ts';
import { continuingCommand } from './resume-command.ts';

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
  if (hasFixedInputs(recorded) || Object.keys(recorded.about.inputs).length === 0) return undefined;
  return 'To correct an input, add -e NAME=VALUE to the resume';
}

export async function inputsAgain(io: Io, recorded: Recorded, options: ResumeCommandOptions): Promise<Outcome<Inputs>> {
  const { id, about, command } = recorded;
  const { extraVars = [] } = options;
  const there = { ...io, cwd: about.cwd };
  const files = (about.inputFiles ?? []).filter(word => existsSync(resolve(about.cwd, word.slice(1))));
  const inFiles = await readInputs(there, files);
  const typed = await readInputs(there, newWords(io, about, extraVars));
  const diagnostics: Diagnostic[] = [...inFiles.diagnostics, ...typed.diagnostics];
  if (!inFiles.value || !typed.value) return { diagnostics };

  const earlier = overlaid([
    { values: about.inputs, written: about.writtenInputs ?? {} },
    without(inFiles.value, [...Object.keys(about.inputs), ...about.secrets]),
  ]);
  const answers = { ...typed.value.values };
  const missing: string[] = [];
  for (const name of about.secrets.filter(one => !Object.hasOwn(answers, one))) {
    const answer = await ask(io, `${name} (not kept in the journal, and not shown): `, { secret: true });
    if (answer === undefined) missing.push(name);
    else answers[name] = answer;
  }
  if (missing.length > 0) {
    diagnostics.push({
      code: 'missing-input',
      severity: 'error',
      message: `the journal does not keep the value of ${joinWithAnd(missing.map(name => `\`${name}\``))}`,
      hint: `give the run's values again: ${withAnswers(continuingCommand(io, [command, id], about, options), options)}`,
    });
  }
  const given = { ...typed.value, values: answers };
  const layers: InputValues[] = [earlier, given];
  for (const name of Object.keys(answers).filter(one => !Object.hasOwn(given.fileOf ?? {}, one))) {
    const known = about.variables?.sources.find(({ source, names }) => source === INPUTS && names?.join() === name);
    const inFile = Object.hasOwn(earlier.fileOf, name) ? earlier.values[name] : undefined;
    const form = await inEarlierForm(there, given, { ...known, name, inFile }, id);
    if (form && 'code' in form) diagnostics.push(form);
    else if (form) layers.push(form);
  }
  const origins = { files: [...files, ...(typed.value.files ?? [])], source: typed.value.source };
  return { value: { ...overlaid(layers), ...origins, isRecorded: true }, diagnostics };
}

/** Names files from the folder in which the run began. One that the run has already keeps its precedence. */
function newWords(
  { cwd }: Io,
  { cwd: begunIn, inputFiles = [], secrets }: RunMetadata,
  words: readonly string[],
): readonly string[] {
  const known = new Set(inputFiles.map(word => resolve(begunIn, word.slice(1))));
  return words.flatMap(word => {
    // A printed command may be pasted as it is. The resume then asks for the value.
    if (secrets.some(name => word === withPlaceholder(name))) return [];
    if (!word.startsWith('@')) return [word];
    const path = resolve(cwd, word.slice(1));
    if (known.has(path)) return [];
    return [cwd === begunIn ? word : `@${path}`];
  });
}

function without({ values, written = {}, fileOf = {} }: InputValues, names: readonly string[]): Required<InputValues> {
  const rest = <T>(all: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(all).filter(([name]) => !names.includes(name)));
  return { values: rest(values), written: rest(written), fileOf: rest(fileOf) };
}

/** The later layers win. */
function overlaid(layers: readonly InputValues[]): Required<InputValues> {
  let all: Required<InputValues> = { values: {}, written: {}, fileOf: {} };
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
