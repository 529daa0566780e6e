// Rebuilds the plan of a recorded run.

import { existsSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { isPlaceholder } from '../../core/commands/placeholder.ts';
import { type Diagnostic, hasErrors, type Outcome } from '../../core/diagnostic.ts';
import type { Inventory } from '../../core/inventory.ts';
import type { ResumeCommandOptions } from '../../core/run-options.ts';
import { visibleLine } from '../../core/visible.ts';
import { recordedPlaybook, recordedShippedFiles } from '../../history/recorded-files.ts';
import { exit, type Io } from '../../io/io.ts';
import { playbookPath } from '../../io/playbook-paths.ts';
import { printDiagnostics } from '../../io/print-diagnostics.ts';
import type { RunMetadata } from '../../runner/journal/format.ts';
import { withAnswers } from '../../runner/recovery/resume/advice/way.ts';
import { readInputs } from '../inputs/inputs.ts';
import { loadInventory } from '../inventory/hosts.ts';
import { planFrom } from '../plan.ts';
import { placeOfInputs } from './changed-files.ts';
import { hasFixedInputs, inputsAgain, type Recorded } from './inputs-again.ts';
import type { LoadedPlan } from './loaded-plan.ts';
import { recordedInputsOf, secretInputsOf } from './recorded-inputs.ts';
import { continuingCommand } from './resume-command.ts';
import { changedInputs } from './run-variables.ts';
import { inputWords } from './suggestions.ts';

export interface Replanned extends LoadedPlan {
  /** The values of `-e` that give those of the command line again, as far as the journal would keep them. */
  readonly inputWords: readonly string[];
  /** The names of the inputs that each resume needs again. */
  readonly secrets: readonly string[];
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
  options: ResumeCommandOptions,
): Promise<Replanned | number> {
  const { about } = recorded;
  const { extraVars = [] } = options;
  if (!options.acceptChanges && printMissingFiles(io, recorded, options)) return exit.refused;
  const there = asBegunIn(io, about);
  const inputs = await inputsAgain(io, recorded, options);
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
  const forbidden = hasFixedInputs(recorded) ? forbiddenChanges(io, recorded, loaded) : [];
  if (forbidden.length > 0) {
    await printDiagnostics(io, forbidden);
    return exit.invalid;
  }
  const now = await recordedInputsOf(there, loaded);
  const typedWords = extraVars.filter(word => !word.startsWith('@') && !isPlaceholder(word));
  const typed = (await readInputs(io, typedWords)).value?.values ?? {};
  const corrected = {
    inputs: Object.fromEntries(Object.entries(now.inputs).filter(([name]) => Object.hasOwn(typed, name))),
    secrets: [],
  };
  return { ...loaded, secrets: now.secrets, inputWords: await inputWords(io, extraVars, corrected) };
}

/**
 * Returns true, and says so, if files of variables are gone, as they may be on the other head node. The run would go on
 * with other values, or with none.
 */
function printMissingFiles(io: Io, { id, about, command }: Recorded, options: ResumeCommandOptions): boolean {
  const paths = [
    ...(about.variables?.sources ?? []).map(({ source }) => source).filter(isAbsolute),
    ...(about.inputFiles ?? []).map(word => resolve(about.cwd, word.slice(1))),
  ];
  const missing = paths.filter(path => !existsSync(path));
  if (missing.length === 0) return false;
  const without = withAnswers(continuingCommand(io, [command, id], about, options), options, { acceptChanges: true });
  io.err.write(`quorate: the run has read files that are gone: ${visibleLine(missing.join(', '))} [plan-changed]\n`);
  io.err.write(`The journal does not have their values. Put them back, and ${command} again.\n`);
  io.err.write(`If you have removed them on purpose:\n  ${visibleLine(without)}\n`);
  return true;
}

function forbiddenChanges(io: Io, recorded: Recorded, loaded: LoadedPlan): readonly Diagnostic[] {
  const secrets = secretInputsOf(io, loaded);
  const changed = changedInputs(recorded.about.variables?.sources ?? [], loaded, recorded.id);
  return changed
    .filter(names => !names.every(name => secrets.has(name)))
    .map(names => {
      const place = placeOfInputs(names, loaded);
      const what = names.length === 1 ? `the input \`${names[0]}\`` : `the inputs of ${place}`;
      return {
        code: 'unknown-input',
        severity: 'error',
        message: `${what} cannot be changed in this ${recorded.command}, which accepts only secret inputs`,
        hint: place.startsWith('-e ') ? 'leave it as it was when the run began' : `undo the edit of ${place}`,
      };
    });
}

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
