import { stat } from 'node:fs/promises';
import { dirname, join, posix, relative, resolve } from 'node:path';
import type { Outcome } from '../../core/diagnostic.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Config } from '../../lint/config.ts';
import type { Io } from '../io.ts';
import { displayPath } from '../playbook-paths.ts';
import { readText } from '../text-file.ts';
import { whyDistrusted } from '../trust.ts';
import type { LintTree } from './lint-tree.ts';

/** Configuration files, which are not linted as playbooks. */
export const NAMES = ['quorate.yml', 'quorate.yaml'];

/** A configuration, and the folder that its globs are relative to. */
export interface Configuration {
  readonly config: Config;
  /** The folder's absolute path. */
  readonly folder: string;
}

/**
 * Reads the given configuration, or else `quorate.yml` from the working directory or the nearest folder above it, up to
 * the top of the repository. Without a file, the value is absent and nothing is loaded. Diagnostics: `file-not-found`,
 * `yaml-syntax`, `invalid-config`, and the warning `untrusted-file` for a file that was found but is not used.
 */
export async function loadConfig(io: Io, named: string | undefined, tree: LintTree): Promise<Outcome<Configuration>> {
  const path = named === undefined ? await nearestConfig(io) : resolve(io.cwd, named);
  if (path === undefined) return { diagnostics: [] };
  const distrusted = named === undefined ? whyDistrusted(path) : undefined;
  if (distrusted !== undefined) {
    const message = `${displayPath(io, path)} is not used, because ${distrusted}`;
    const hint = `if you trust the file, name it: --config ${shellCommand([displayPath(io, path)])}`;
    return { diagnostics: [{ code: 'untrusted-file', severity: 'warning', message, hint }] };
  }
  const name = named ?? displayPath(io, path);
  // An automatically discovered configuration could be a link to any file, whose lines would then be quoted in errors.
  const isReadable = named !== undefined || tree.has(path, dirname(path));
  const text = isReadable ? readText(io)(path) : undefined;
  if (text === undefined) {
    const message = `there is no configuration ${name} that can be read`;
    return { diagnostics: [{ code: 'file-not-found', severity: 'error', message }] };
  }
  const { readConfig } = await import('../../lint/read-config.ts');
  const { validateConfig } = await import('../../generated/config-validator.js');
  const { value, diagnostics } = readConfig({ name, text }, validateConfig);
  return value ? { value: { config: value, folder: dirname(path) }, diagnostics } : { diagnostics };
}

/**
 * Searches upward from the working directory for a configuration file. Stops at the top of the repository, the home
 * directory or the file system's boundary, whichever comes first.
 */
export async function nearestConfig({ cwd, env }: Io): Promise<string | undefined> {
  const { dev } = await stat(cwd);
  for (let folder = cwd; ; folder = dirname(folder)) {
    for (const name of NAMES) if (await isThere(join(folder, name))) return join(folder, name);
    if (folder === dirname(folder) || folder === env.HOME || (await isThere(join(folder, '.git')))) return undefined;
    if ((await stat(dirname(folder))).dev !== dev) return undefined;
  }
}

export const isThere = (path: string): Promise<boolean> =>
  stat(path).then(
    () => true,
    () => false,
  );

/** Returns a path relative to a folder, in the form that globs and baselines use. */
export function pathFrom(io: Io, folder: string, name: string): string {
  return relative(folder, resolve(io.cwd, name)).replaceAll('\\', posix.sep);
}
