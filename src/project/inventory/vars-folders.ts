import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { Diagnostic } from '../../core/diagnostic.ts';
import { orUndefined } from '../../core/limits/or-undefined.ts';
import type { Plan } from '../../core/plan.ts';
import type { Io } from '../../io/io.ts';
import type { DirectoryEntry, VarsFolders } from '../../language/syntax/files.ts';
import { decryptingReader } from '../inputs/vault.ts';

/** Gives access to files and folders of this machine, and follows links. */
export function varsFolders(io: Io): VarsFolders {
  return {
    readFile: decryptingReader(io),
    list: path => {
      const folder = resolve(io.cwd, path);
      return orUndefined(() => readdirSync(folder).flatMap(name => listedAt(folder, name) ?? []));
    },
  };
}

/** Describes a directory entry. Returns undefined for a dangling link. */
function listedAt(folder: string, name: string): DirectoryEntry | undefined {
  const found = statSync(join(folder, name), { throwIfNoEntry: false });
  return found && { name, isFolder: found.isDirectory() };
}

/**
 * Warns about each folder whose variables apply differently than in Ansible. Ansible gives each play the `group_vars`
 * and `host_vars` beside the play's own file, whereas quorate gives all plays those beside the first playbook.
 * `ofInventory` lists the folders whose variables apply to all plays anyway.
 */
export function otherVarsFolders(
  { cwd }: Pick<Io, 'cwd'>,
  { source, plays }: Plan,
  ofInventory: readonly string[] = [],
): readonly Diagnostic[] {
  const varsIn = (folder: string) =>
    ['group_vars', 'host_vars']
      .map(name => resolve(cwd, folder, name))
      .flatMap(path => (existsSync(path) ? realpathSync(path) : []));
  const shared = ofInventory.flatMap(varsIn);
  const first = varsIn(dirname(source.name));
  // Skip plays that declare params, because they were not written for Ansible.
  const spans = plays.filter(play => play.extraVars).map(({ span }) => span);
  return [...Map.groupBy(spans, span => dirname(span.source.name))].flatMap(([folder, [span]]) => {
    const own = varsIn(folder);
    const only = (some: readonly string[], others: readonly string[]) =>
      some.filter(path => !others.includes(path) && !shared.includes(path)).map(path => relative(cwd, path));
    const messages = [
      ...only(own, first).map(path => `${path} is not read; in Ansible, this play has its variables`),
      ...only(first, own).map(path => `this play has the variables of ${path}; in Ansible, it does not`),
    ];
    const hint = 'move them beside the inventory, where they count for all plays';
    return span
      ? messages.map(message => ({ code: 'invalid-inventory', severity: 'warning', message, span, hint }) as const)
      : [];
  });
}
