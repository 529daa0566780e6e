import { writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { makeFolder } from '../../runner/journal/make-folder.ts';
import { exit, type Io } from '../io.ts';
import { kindOfLocal } from '../load/local-file.ts';
import type { SchemaName } from './schemas.ts';

/** Prints why nothing was written, and returns the exit code. */
export function refuse(io: Io, message: string, hint: string): number {
  io.err.write(`quorate: ${message}\n  → ${hint}\n`);
  return exit.usage;
}

/**
 * Writes files and prints their paths and the next commands. If one of the paths, or one in `taken`, already exists, it
 * writes none of them and says so.
 */
export async function writeNew(
  io: Io,
  files: ReadonlyMap<string, string>,
  next: string,
  taken: readonly string[] = [],
): Promise<number> {
  const kindOf = kindOfLocal(io);
  for (const path of [...files.keys(), ...taken]) {
    if (kindOf(path) !== undefined) return refuse(io, `${path} already exists`, 'use another name, or remove it first');
  }
  for (const [path, text] of files) {
    makeFolder(resolve(io.cwd, dirname(path)));
    await writeFile(resolve(io.cwd, path), text, { flag: 'wx' });
  }
  io.out.write(`${[...files.keys()].join('\n')}\n\n${next}`);
  return exit.done;
}

/**
 * Returns the comment that tells an editor the schema of a file. The path is relative if quorate is installed below the
 * working directory (in `node_modules`), so that it works on other machines too.
 */
export function schemaLine(
  { cwd, packageRoot }: Pick<Io, 'cwd' | 'packageRoot'>,
  file: string,
  name: SchemaName,
): string {
  const schema = join(packageRoot, 'dist/schemas', `${name}.schema.json`);
  const isBelow = !relative(cwd, schema).startsWith('..');
  const address = isBelow ? relative(dirname(resolve(cwd, file)), schema) : pathToFileURL(schema).href;
  return `# yaml-language-server: $schema=${address}\n`;
}
