import { pathToFileURL } from 'node:url';
import type { Module } from '../../core/module.ts';
import { isModule, whyNoModule } from './check.ts';
import { importFile } from './import-file.ts';
import { compileParams } from './params.ts';
import { resolveQuorate } from './resolve.ts';
import { placeIn, wrapCustomModule } from './wrap.ts';

/** The reason why a user's file could not be loaded as a module. */
export interface NoModule {
  readonly why: string;
  readonly hint: string;
}

/** A file that is to define the module `name`. */
export interface ModuleFile {
  readonly name: string;
  /** The absolute path. */
  readonly path: string;
  /** The path as it appears in messages. */
  readonly shown: string;
}

/**
 * Imports a user's file by running it. Its imports of `quorate` resolve to `dist`, the folder of the running program.
 * Node itself strips the types of a .ts file.
 */
export async function importUserFile(
  path: string,
  shown: string,
  dist: string,
): Promise<{ readonly exported: Readonly<Record<string, unknown>> } | NoModule> {
  try {
    resolveQuorate(dist);
    return { exported: await importFile(pathToFileURL(path).href) };
  } catch (error) {
    return { why: `${shown} cannot be loaded: ${inOneLine(error)}${placeIn(error, path)}`, hint: hintFor(error) };
  }
}

/** Imports and checks a custom module. */
export async function loadModule({ name, path, shown }: ModuleFile, dist: string): Promise<Module | NoModule> {
  const imported = await importUserFile(path, shown, dist);
  if ('why' in imported) return imported;
  const found = imported.exported.default;
  if (!isModule(found, name)) {
    return {
      why: `${shown} ${whyNoModule(found, name)}`,
      hint: 'docs/writing-a-module.md tells what a module is made of',
    };
  }
  try {
    return wrapCustomModule(found, shown, compileParams(found.params));
  } catch (error) {
    return {
      why: `${shown} has \`params\` that are no schema: ${inOneLine(error)}`,
      hint: 'build them with `Type` of quorate',
    };
  }
}

/**
 * True if a file appears to be a module rather than a helper, because it exports something shaped like a module. A file
 * that cannot be imported also counts as one.
 */
export async function definesModule({ path, shown }: ModuleFile, dist: string): Promise<boolean> {
  const looksLikeOne = (value: unknown): boolean =>
    typeof value === 'object' && value !== null && 'kind' in value && ('name' in value || 'params' in value);
  const imported = await importUserFile(path, shown, dist);
  return 'why' in imported || Object.values(imported.exported).some(looksLikeOne);
}

const inOneLine = (error: unknown): string =>
  (error instanceof Error ? `${error.name}: ${error.message}` : String(error)).replace(/(?<!\s)\s*\n\s*/g, ' ');

function hintFor(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX') return 'Node only strips types: no enums, no parameter properties';
  if (code === 'ERR_MODULE_NOT_FOUND')
    return 'what a module needs of quorate, `Type` among it, it imports from `quorate`';
  return 'fix it; `quorate lint --modules FOLDER` shows whether it loads';
}
