import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Diagnostic } from '../core/diagnostic.ts';
import type { Io } from '../io/io.ts';
import { whyDistrusted } from '../io/trust.ts';

/** The folders next to a playbook or inventory that quorate reads implicitly. */
const LOOKED_INTO = [
  'group_vars',
  'host_vars',
  'roles',
  'vars',
  'files',
  'templates',
  'tasks',
  'handlers',
  'library',
  'module_utils',
  'collections',
  'plugins',
  'filter_plugins',
  'lookup_plugins',
  'test_plugins',
];

/**
 * Reports files that other users have put next to a playbook or inventory in a folder that everybody can write to, such
 * as /tmp. In other folders, nobody else can write, or the user shares them with those who can.
 */
export function untrustedNeighbours(io: Io, folder: string): readonly Diagnostic[] {
  const there = statSync(resolve(io.cwd, folder), { throwIfNoEntry: false });
  const isOpen = there !== undefined && (there.mode & 0o1000) !== 0 && (there.mode & 0o022) !== 0;
  return (isOpen ? LOOKED_INTO : []).flatMap((name): readonly Diagnostic[] => {
    const why = whyDistrusted(resolve(io.cwd, folder, name));
    if (why === undefined) return [];
    const message = `${join(folder, name)} could change what the run does, and ${why}`;
    return [{ code: 'untrusted-file', severity: 'error', message, hint: 'work in a folder of your own' }];
  });
}
