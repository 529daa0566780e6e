import { dirname, posix, relative, resolve } from 'node:path';
import type { Outcome } from '../core/diagnostic.ts';
import { shellCommand } from '../core/manual-steps.ts';
import type { Io } from '../io/io.ts';
import { displayPath } from '../io/playbook-paths.ts';
import { readText } from '../io/text-file.ts';
import { whyDistrusted } from '../io/trust.ts';
import type { Config } from '../lint/config.ts';
import { nearestConfig } from '../project/config-file.ts';
import type { LintTree } from './tree.ts';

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
  const { readConfig } = await import('../lint/read-config.ts');
  const { validateConfig } = await import('../generated/config-validator.js');
  const { value, diagnostics } = readConfig({ name, text }, validateConfig);
  return value ? { value: { config: value, folder: dirname(path) }, diagnostics } : { diagnostics };
}

/** Returns a path relative to a folder, in the form that globs and baselines use. */
export function pathFrom(io: Io, folder: string, name: string): string {
  return relative(folder, resolve(io.cwd, name)).replaceAll('\\', posix.sep);
}
