// Where playbooks are. Commands that read no playbook need this too, so it imports neither the analysis nor the modules.

import { readdir } from 'node:fs/promises';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { isShippedName } from '../core/commands/next-command.ts';
import type { Io } from './io.ts';

/** True for the playbooks that come with quorate, and for the files that they include. */
export function isShippedFile(io: Io, path: string): boolean {
  return resolve(io.cwd, path).startsWith(join(io.packageRoot, 'playbooks/'));
}

/**
 * Returns the path of a playbook: a name with a slash or an extension is a path, any other the name of a shipped
 * playbook.
 */
export function playbookPath(io: Io, name: string): string {
  return isShippedName(name) ? displayPath(io, join(io.packageRoot, 'playbooks', `${name}.yml`)) : name;
}

/** Returns the names of the shipped playbooks, sorted. */
export async function shippedNames(io: Io): Promise<readonly string[]> {
  const files = await readdir(join(io.packageRoot, 'playbooks'));
  return files.flatMap(file => (file.endsWith('.yml') ? [file.slice(0, -'.yml'.length)] : [])).sort();
}

/** Returns a path for messages, relative to the working directory if that is shorter. */
export function displayPath(io: Io, path: string): string {
  const short = relative(io.cwd, path);
  return isAbsolute(short) || short.startsWith('..') ? path : short;
}
