import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Io } from '../io/io.ts';

/** Configuration files, which are not linted as playbooks. */
export const CONFIG_NAMES = ['quorate.yml', 'quorate.yaml'];

/**
 * Searches upward from the working directory for a configuration file. Stops at the top of the repository, the home
 * directory or the file system's boundary, whichever comes first.
 */
export async function nearestConfig({ cwd, env }: Io): Promise<string | undefined> {
  const { dev } = await stat(cwd);
  for (let folder = cwd; ; folder = dirname(folder)) {
    for (const name of CONFIG_NAMES) if (existsSync(join(folder, name))) return join(folder, name);
    if (folder === dirname(folder) || folder === env.HOME || existsSync(join(folder, '.git'))) return undefined;
    if ((await stat(dirname(folder))).dev !== dev) return undefined;
  }
}
