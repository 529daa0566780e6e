import { readdir, readFile } from 'node:fs/promises';
import { dirname, extname, join, parse, resolve } from 'node:path';
import type { Diagnostic } from '../core/diagnostic.ts';
import { shellCommand } from '../core/manual-steps.ts';
import type { Io } from '../io/io.ts';
import { whyDistrusted } from '../io/trust.ts';
import type { FindModule } from '../language/analysis/modules/custom-modules.ts';
import { kindOfLocal } from './local-file.ts';

export const MODULE_ENDINGS = ['ts', 'mts', 'js', 'mjs'];
export const MODULE_NAME = /^[a-z][a-z0-9_]*$/;

/**
 * Finds custom modules in `modules/` next to the playbook, or above it for a tasks file in another folder, and then in
 * `folders` (`--modules`). Their code runs as the user, so modules that were found must be trusted. The text of each
 * module is added to `files`. `mayRun` decides by path whose code runs; other modules are known only by name.
 */
export function findModules(
  io: Io,
  folders: readonly string[],
  files?: Map<string, string>,
  mayRun: (path: string) => boolean = () => true,
): FindModule {
  const kindOf = kindOfLocal(io);
  const named = new Set(folders.map(folder => resolve(io.cwd, folder)));
  const loaded = new Map<string, ReturnType<FindModule>>();
  // Most of the requested names are not custom modules, so each folder is listed only once.
  const listed = new Map<string, Promise<readonly Candidate[]>>();
  const candidatesFor = (beside: string): Promise<readonly Candidate[]> => {
    return listed.getOrInsertComputed(beside, () =>
      candidatesIn(io, [join(beside, 'modules'), join(beside, '..', 'modules'), ...folders]),
    );
  };
  return async (name, playbook) => {
    if (!MODULE_NAME.test(name)) return undefined;
    for (const { module, folder, shown } of await candidatesFor(dirname(playbook))) {
      if (module !== name || kindOf(shown) !== 'file') continue;
      const path = resolve(io.cwd, shown);
      if (!mayRun(path)) {
        const { unreadModule } = await import('../sdk/custom/unread.ts');
        return unreadModule(name, shown);
      }
      const distrusted = named.has(dirname(path)) ? undefined : whyDistrusted(path);
      if (distrusted !== undefined) {
        const why = `the module ${shown} is not loaded, because ${distrusted}`;
        return {
          code: 'untrusted-file',
          why,
          hint: `its code would run as you; if you trust it, name its folder: --modules ${shellCommand([folder])}`,
        };
      }
      files?.set(shown, await readFile(path, 'utf8').catch(() => ''));
      const { loadModule } = await import('../sdk/custom/load.ts');
      return await loaded.getOrInsertComputed(path, () =>
        loadModule({ name, path, shown }, join(io.packageRoot, 'dist')),
      );
    }
    return undefined;
  };
}

/** A file that may define a module. */
interface Candidate {
  readonly module: string;
  readonly folder: string;
  readonly shown: string;
}

/** Lists the files that may be modules, ordered by folder and then by file extension. */
async function candidatesIn(io: Io, folders: readonly string[]): Promise<readonly Candidate[]> {
  const found = folders.map(async folder => {
    const files = await readdir(resolve(io.cwd, folder)).catch(() => []);
    return MODULE_ENDINGS.flatMap(ending => files.filter(file => extname(file) === `.${ending}`)).map(file => ({
      module: parse(file).name,
      folder,
      shown: join(folder, file),
    }));
  });
  return (await Promise.all(found)).flat();
}

/** Returns a finding for each folder that does not exist. `by` is the option or setting that named the folders. */
export function missingFolders(io: Io, folders: readonly string[], by = '--modules'): readonly Diagnostic[] {
  const missing = folders.filter(folder => kindOfLocal(io)(folder) !== 'directory');
  return missing.map(folder => ({
    code: 'file-not-found',
    severity: 'error',
    message: `there is no folder ${folder}, which ${by} names`,
  }));
}
