import { posix } from 'node:path';
import type { Diagnostic, Outcome } from '../core/diagnostic.ts';
import type { Inventory } from '../core/inventory.ts';
import type { Source } from '../core/source.ts';
import type { Io } from '../io/io.ts';
import { readText } from '../io/text-file.ts';
import type { ReadOptions } from '../language/analysis/analyze-playbook.ts';
import { readInventories } from '../language/inventory/inventory.ts';
import { varsBeside } from '../language/inventory/vars-beside.ts';
import { Findings } from '../language/syntax/findings.ts';
import { inventorySources } from '../project/inventory/sources.ts';
import type { Configuration } from './config.ts';
import type { LintTree } from './tree.ts';

/**
 * Reads the inventory. One that is `given` on the command line can be anywhere; one from a configuration must be among
 * the files under lint.
 */
export async function inventoryText(
  io: Io,
  given: string | undefined,
  { config, folder }: Configuration,
  tree: LintTree,
): Promise<Outcome<readonly Source[]> | undefined> {
  const name = given ?? config.inventory;
  if (name === undefined) return undefined;
  if (given === undefined && !tree.has(name, folder)) {
    const message = `${name}, the inventory in quorate.yml, was not read: it is outside the linted folder`;
    return { diagnostics: [{ code: 'outside-file', severity: 'warning', message, hint: 'name it with -i' }] };
  }
  // Accept a pipe from the command line, as in `-i <(program)`, but not a pipe in the repository.
  if (given !== undefined) {
    const programs: string[] = [];
    const read = await inventorySources(io, given, async (_, path) => void programs.push(path));
    return programs[0] === undefined ? read : notRun(programs[0]);
  }
  const text = readText(io)(name);
  if (text !== undefined) return { value: [{ name, text }], diagnostics: [] };
  const message = `there is no inventory ${name} that can be read`;
  return { diagnostics: [{ code: 'file-not-found', severity: 'error', message } satisfies Diagnostic] };
}

/** Warns that lint does not run an inventory program, so its hosts and their variables are unknown. */
function notRun(name: string): Outcome<readonly Source[]> {
  const message = `${name} is a program, and lint runs none`;
  return {
    diagnostics: [
      { code: 'invalid-inventory', severity: 'warning', message, hint: 'a run uses the output of this program' },
    ],
  };
}

/** Parses the inventory, with the variables next to it. */
export function inventoryFrom(
  { value: sources, diagnostics }: Outcome<readonly Source[]>,
  { validators, varsFolders, limited = work => work() }: ReadOptions,
): Outcome<Inventory> {
  if (!sources) return { diagnostics };
  const found = new Findings();
  const besides = [...new Set(sources.map(({ name }) => posix.dirname(name)))];
  const given = varsFolders ? besides.flatMap(folder => varsBeside(folder, 'inventory', varsFolders, found)) : [];
  const read = limited(() => readInventories(sources, validators.inventory, given));
  return { ...read, diagnostics: [...read.diagnostics, ...found.diagnostics] };
}
