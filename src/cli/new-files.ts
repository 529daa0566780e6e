import { copyFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { exit, type Io } from '../io/io.ts';
import { refuse } from '../io/print-diagnostics.ts';
import { kindOfLocal } from '../project/local-file.ts';
import type { SchemaName } from '../reference/schemas.ts';
import { makeFolder } from '../runner/journal/make-folder.ts';

/**
 * Writes files and prints their paths and the next commands. If one of the paths, or one in `taken`, already exists, it
 * writes none of them and says so.
 */
export async function writeNew(
  io: Io,
  files: ReadonlyMap<string, string>,
  next: string,
  taken: readonly string[] = [],
  schemas: readonly SchemaName[] = [],
): Promise<number> {
  const kindOf = kindOfLocal(io);
  for (const path of [...files.keys(), ...taken]) {
    if (kindOf(path) !== undefined) return refuse(io, `${path} already exists`, 'use another name, or remove it first');
  }
  for (const [path, text] of files) {
    makeFolder(resolve(io.cwd, dirname(path)));
    await writeFile(resolve(io.cwd, path), text, { flag: 'wx' });
  }
  await provideSchemas(io, schemas);
  io.out.write(`${[...files.keys()].join('\n')}\n\n${next}`);
  return exit.done;
}

type Place = Pick<Io, 'cwd' | 'packageRoot'>;

/** The folder of a project that has its copies of the schemas for editors. */
const SCHEMA_FOLDER = '.schemas';

const installedSchema = ({ packageRoot }: Place, name: SchemaName): string =>
  join(packageRoot, 'dist/schemas', `${name}.schema.json`);

/** Returns the path of a schema within the project: the installed one if quorate is in `node_modules`, or else a copy. */
function schemaOfProject(place: Place, name: SchemaName): string {
  const installed = relative(place.cwd, installedSchema(place, name));
  return installed.startsWith('node_modules/') ? installed : join(SCHEMA_FOLDER, `${name}.schema.json`);
}

/** Returns the comment that tells an editor the schema of a file. The path is relative, so it works in every clone. */
export function schemaLine(place: Place, file: string, name: SchemaName): string {
  const path = relative(dirname(resolve(place.cwd, file)), resolve(place.cwd, schemaOfProject(place, name)));
  return `# yaml-language-server: $schema=${path}\n`;
}

/** Copies the schemas that new files name into the project, unless it has them. */
async function provideSchemas(io: Io, names: readonly SchemaName[]): Promise<void> {
  const missing = names.filter(name => kindOfLocal(io)(schemaOfProject(io, name)) === undefined);
  if (missing.length === 0) return;
  makeFolder(resolve(io.cwd, SCHEMA_FOLDER));
  for (const name of missing) await copyFile(installedSchema(io, name), resolve(io.cwd, schemaOfProject(io, name)));
  io.err.write(`The schemas for your editor are in ${SCHEMA_FOLDER}/.\n`);
}
