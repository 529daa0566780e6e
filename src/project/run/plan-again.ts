// Rebuilds the plan of a recorded run.

import { type Diagnostic, hasErrors, type Outcome } from '../../core/diagnostic.ts';
import type { Inventory } from '../../core/inventory.ts';
import type { ResumeCommandOptions } from '../../core/run-options.ts';
import type { Json } from '../../core/value.ts';
import { recordedPlaybook, recordedShippedFiles, usesShippedPlaybook } from '../../history/recorded-files.ts';
import { ask } from '../../io/ask.ts';
import { commandLine } from '../../io/command-line.ts';
import { exit, type Io } from '../../io/io.ts';
import { playbookPath } from '../../io/playbook-paths.ts';
import { printDiagnostics } from '../../io/print-diagnostics.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { readInputs } from '../inputs/inputs.ts';
import { loadInventory } from '../inventory/hosts.ts';
import { planFrom } from '../plan.ts';
import { editedInputs } from './input-files.ts';
import { type LoadedPlan, maskOf } from './run-origin.ts';
import { inputWords } from './suggestions.ts';

export interface Recorded {
  readonly id: string;
  readonly about: RunMetadata;
  readonly command: 'resume' | 'undo';
}

export interface Replanned extends LoadedPlan {
  /** The inputs on this command line, and those that were edited in their files. */
  readonly givenInputs: Readonly<Record<string, Json>>;
  /** The values of `-e` that give those of the command line again, without the secret ones. */
  readonly inputWords: readonly string[];
}

/** Returns an `Io` with the working directory and the random seed of the original run. */
export const asBegunIn = (io: Io, { cwd, seed }: RunMetadata): Io => ({
  ...io,
  cwd,
  ...(seed === undefined ? {} : { seed: () => seed }),
});

/**
 * Rebuilds the plan with the original options and inputs. It uses the current version of the user's files, and the
 * version of the shipped files that the run started with.
 */
export async function planAgain(
  io: Io,
  recorded: Recorded,
  { extraVars = [] }: ResumeCommandOptions,
): Promise<Replanned | number> {
  const { about } = recorded;
  const there = asBegunIn(io, about);
  const typed = await readInputs(io, extraVars);
  const edited = hasFixedInputs(recorded) ? { values: {} } : await editedInputs(there, about);
  const changed = typed.value && {
    ...typed.value,
    values: { ...edited.values, ...typed.value.values },
    written: { ...withoutKeys(edited.written, typed.value.values), ...typed.value.written },
  };
  const inputs = await inputsAgain(io, recorded, changed ? { ...typed, value: changed } : typed);
  if (!inputs.value || hasErrors(inputs.diagnostics)) {
    await printDiagnostics(io, inputs.diagnostics);
    return exit.invalid;
  }
  const playbook = recordedPlaybook(there, about);
  const beside = playbookPath(there, playbook);
  const hosts = asBegun(await loadInventory(there, about.options.inventory, beside), about);
  const texts = recordedShippedFiles(there, about);
  const loaded = await planFrom(there, playbook, { ...about.options, texts }, hosts, inputs);
  if (typeof loaded === 'number') return loaded;
  const mask = maskOf(loaded, io);
  const words = await inputWords(io, extraVars, typed.value?.values ?? {}, about.secrets);
  return { ...loaded, givenInputs: changed?.values ?? {}, inputWords: words.filter(word => mask.text(word) === word) };
}

/** The inputs of a shipped playbook name the members on which its completed steps have worked. */
export const hasFixedInputs = ({ about, command }: Recorded): boolean =>
  command === 'undo' || usesShippedPlaybook(about);

const withoutKeys = (texts: Readonly<Record<string, string>> = {}, others: object): Record<string, string> =>
  Object.fromEntries(Object.entries(texts).filter(([name]) => !Object.hasOwn(others, name)));

/** The inventory groups of the active and the passive head node. */
const HEAD_GROUPS = ['headnode', 'passive_headnode'] as const;

/**
 * Restores the groups from the start of the run, because the groups of BCM change during a run (a node becomes an etcd
 * host). The hosts are the current ones: on the other head node, `local` means another machine. The groups of the head
 * nodes are current too, because BCM accepts changes only on the active one.
 */
function asBegun(now: Outcome<Inventory>, { options, inventory }: RunMetadata): Outcome<Inventory> {
  if (!now.value || options.inventory !== undefined) return now;
  const groups = new Map(Object.entries(inventory.groups));
  for (const name of HEAD_GROUPS) {
    const heads = now.value.groups.get(name);
    if (heads) groups.set(name, heads);
  }
  return { ...now, value: { ...now.value, groups } };
}

/** Returns the inputs from the journal, with the corrected and the secret ones from the command line or the terminal. */
async function inputsAgain(
  io: Io,
  { id, about, command }: Recorded,
  { value: typed, diagnostics }: Outcome<Inputs>,
): Promise<Outcome<Inputs>> {
  const values: Record<string, Json> = { ...typed?.values };
  const problems: Diagnostic[] = [...diagnostics];
  const areFixed = hasFixedInputs({ id, about, command });
  for (const name of Object.keys(values).filter(one => areFixed && !about.secrets.includes(one))) {
    problems.push({
      code: 'unknown-input',
      severity: 'error',
      message: `the input \`${name}\` cannot be changed in this ${command}, which accepts only secret inputs`,
      hint: about.secrets.length > 0 ? `these: ${about.secrets.join(', ')}` : 'this run has none',
    });
  }
  for (const name of about.secrets.filter(one => !Object.hasOwn(values, one))) {
    const answer = await ask(io, `${name} (secret, not kept in the journal): `, { secret: true });
    if (answer !== undefined) values[name] = answer;
    else {
      problems.push({
        code: 'missing-input',
        severity: 'error',
        message: `the input \`${name}\` is secret, so the journal does not keep it`,
        hint: `give the input again: ${commandLine(io, ['resume', id])} -e ${name}=…`,
      });
    }
  }
  const text = typed?.source.text ?? '';
  const written = { ...withoutKeys(about.writtenInputs, values), ...typed?.written };
  return {
    value: { source: { name: '-e', text }, values: { ...about.inputs, ...values }, written, isRecorded: true },
    diagnostics: problems,
  };
}
