import { readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { reservedModules } from '../core/modules/reserved-names.ts';
import type { Io } from '../io/io.ts';
import { definesModule, loadModule, type NoModule } from '../sdk/custom/load.ts';
import { MODULE_ENDINGS, MODULE_NAME } from './own-modules.ts';

/**
 * Lists the files that may hold the modules tested at `path`. They are beside the tests, or in a `modules/` folder next
 * to the tests' folder. For a single test file, only files with the same base name are listed.
 */
export async function modulesTestedAt(io: Io, path: string, isFolder: boolean): Promise<readonly string[]> {
  const folder = isFolder ? path : dirname(path);
  const files: string[] = [];
  for (const place of new Set([join(folder, '.'), join(folder, '..', 'modules')])) {
    for (const entry of await readdir(resolve(io.cwd, place)).catch(() => [])) {
      const [name, ending = '', ...more] = entry.split('.');
      if (more.length > 0 || !MODULE_ENDINGS.includes(ending)) continue;
      if (!isFolder && name !== basename(path).split('.')[0]) continue;
      const text = await readFile(resolve(io.cwd, place, entry), 'utf8').catch(() => '');
      // The folder may contain unrelated programs, which must not be started.
      if (/["']quorate["']/.test(text)) files.push(join(place, entry));
    }
  }
  return files.sort();
}

/**
 * Returns the reason why a run would not load this file as a module. Returns undefined if the file would load, or if it
 * is only a helper that modules import.
 */
export async function whyNotLoaded(io: Io, shown: string): Promise<NoModule | undefined> {
  const [name = ''] = basename(shown).split('.');
  const file = { name, shown, path: resolve(io.cwd, shown) };
  const dist = join(io.packageRoot, 'dist');
  if (!(await definesModule(file, dist))) return undefined;
  const hint = 'rename the file and the module';
  if (!MODULE_NAME.test(name))
    return { why: `${shown} is never loaded: a module's name has lower-case letters, digits and _`, hint };
  if (reservedModules.has(name)) return { why: `${shown} is never loaded: quorate has a module \`${name}\``, hint };
  const loaded = await loadModule(file, dist);
  return 'why' in loaded ? loaded : undefined;
}
