import { readdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Module } from '../../core/module.ts';
import { exit, type Io } from '../../io/io.ts';
import { printDiagnostics, refuse } from '../../io/print-diagnostics.ts';
import { didYouMean } from '../../language/hints/did-you-mean.ts';
import { modules } from '../../modules/index.ts';
import { libraryModulesOf } from '../../project/ansible/modules.ts';
import { findModules, missingFolders } from '../../project/own-modules.ts';
import { schemaText } from '../../reference/schema-text.ts';
import { isSchemaName, publishedSchema, schemas } from '../../reference/schemas.ts';

/**
 * Implements `quorate schema [NAME]`: prints a JSON Schema that includes the custom modules in modules/ and in
 * `folders`, and the Ansible modules in library/. `--list` lists the schemas.
 */
export async function schemaCommand(
  io: Io,
  name: string,
  options: { modules?: readonly string[]; list?: true; editor?: true },
): Promise<number> {
  if (options.list) {
    const rows = Object.entries(schemas).map(([key, { about }]) => `${key.padEnd(16)}${about}\n`);
    io.out.write(rows.join(''));
    return exit.done;
  }
  if (!isSchemaName(name)) {
    const hint = didYouMean(name, Object.keys(schemas)) ?? `there are ${Object.keys(schemas).join(', ')}`;
    return refuse(io, `there is no schema ${name}`, hint);
  }
  const own = await ownModules(io, options.modules ?? []);
  if (!own) return exit.invalid;
  const variant = {
    playbooks: resolve(io.packageRoot, 'playbooks'),
    isForEditors: options.editor,
    libraryModules: await libraryModulesOf(io),
  };
  io.out.write(schemaText(publishedSchema(name, [...modules, ...own], variant)));
  return exit.done;
}

/** Returns all custom modules. If one can't be loaded, prints why and returns undefined. */
async function ownModules(io: Io, folders: readonly string[]): Promise<readonly Module[] | undefined> {
  const missing = missingFolders(io, folders);
  if (missing.length > 0) {
    await printDiagnostics(io, missing);
    return undefined;
  }
  const find = findModules(io, folders);
  const own: Module[] = [];
  for (const folder of ['modules', ...folders]) {
    const entries = await readdir(resolve(io.cwd, folder)).catch(() => []);
    for (const name of new Set(entries.flatMap(entry => /^([a-z][a-z0-9_]*)\.m?[jt]s$/.exec(entry)?.[1] ?? []))) {
      const found = await find(name, 'any.yml');
      if (found && 'why' in found) {
        io.err.write(`quorate: ${found.why}\n  → ${found.hint}\n`);
        return undefined;
      }
      if (found) own.push(found);
    }
  }
  return own;
}
