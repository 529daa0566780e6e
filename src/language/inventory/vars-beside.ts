import { posix } from 'node:path';
import type { Level } from '../../core/precedence.ts';
import type { DirectoryEntry, VarsFolders } from '../syntax/files.ts';
import type { Findings } from '../syntax/findings.ts';
import { checkAnsibleName } from './ansible-names.ts';
import type { GivenVars } from './merge-vars.ts';
import { readVarsFile } from './vars-file.ts';

const besides = {
  inventory: { all: 'all-beside-inventory', groups: 'groups-beside-inventory', hosts: 'hosts-beside-inventory' },
  playbook: { all: 'all-beside-playbook', groups: 'groups-beside-playbook', hosts: 'hosts-beside-playbook' },
} as const satisfies Record<string, Record<string, Level>>;

/** The extensions in the order Ansible tries them, starting with the bare file or folder name. The first match wins. */
const ENDINGS = ['', '.yml', '.yaml', '.json'];

/**
 * Reads `group_vars/` and `host_vars/` in a folder. The vars of a group or host are in a file NAME.yml, NAME.yaml,
 * NAME.json or NAME, or in a folder NAME. The files in such a folder are read alphabetically, and later ones override
 * earlier ones.
 */
export function varsBeside(
  folder: string,
  beside: keyof typeof besides,
  folders: VarsFolders,
  found: Findings,
): GivenVars[] {
  const levels = besides[beside];
  const groups = varsIn(posix.join(folder, 'group_vars'), folders, found);
  const hosts = varsIn(posix.join(folder, 'host_vars'), folders, found);
  return [
    ...groups.map(({ name, vars }) => ({
      level: name === 'all' ? levels.all : levels.groups,
      of: { group: name },
      vars,
    })),
    ...hosts.map(({ name, vars }) => ({ level: levels.hosts, of: { host: name }, vars })),
  ];
}

type Named = Pick<GivenVars, 'vars'> & { readonly name: string };

function varsIn(folder: string, folders: VarsFolders, found: Findings): readonly Named[] {
  const listed = folders.list(folder) ?? [];
  const byName = Map.groupBy(
    listed.filter(({ name }) => isRead(name)),
    ({ name, isFolder }) => (isFolder ? name : withoutEnding(name)),
  );
  return [...byName]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([name, candidates]) => {
      const rank = (one: DirectoryEntry) => ENDINGS.indexOf(one.name.slice(name.length));
      const [first, ...others] = candidates.toSorted((a, b) => rank(a) - rank(b));
      if (!first) return [];
      const path = posix.join(folder, first.name);
      const paths = first.isFolder ? filesIn(path, folders) : [path];
      const vars = paths.flatMap(file => {
        const text = folders.readFile(file);
        const source = { name: file, text: text ?? '' };
        if (text !== undefined) return readVarsFile(source, found);
        found.error('file-not-found', { source, start: 0, end: 0 }, `${file} cannot be read`);
        return [];
      });
      for (const other of others) notRead(posix.join(folder, other.name), path, found);
      for (const entry of vars) checkAnsibleName(entry, found);
      return [{ name, vars: new Map(vars.map(entry => [entry.key, entry])) }];
    });
}

/** Warns that a vars file is shadowed by another. Ansible ignores it silently. */
function notRead(path: string, instead: string, found: Findings): void {
  const span = { source: { name: path, text: '' }, start: 0, end: 0 };
  found.warning('invalid-inventory', span, `${path} is not read, because there is ${instead}`, {
    hint: `keep one of them, or make them files of one folder`,
  });
}

function filesIn(folder: string, folders: VarsFolders): readonly string[] {
  const listed = folders.list(folder) ?? [];
  const sorted = listed.filter(({ name }) => isRead(name)).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return sorted.flatMap(({ name, isFolder }) => {
    const path = posix.join(folder, name);
    if (isFolder) return name.includes('.') ? [] : filesIn(path, folders);
    return ENDINGS.includes(posix.extname(name)) ? [path] : [];
  });
}

/** Excludes hidden files and editor backups. */
function isRead(name: string): boolean {
  return !name.startsWith('.') && !name.endsWith('~');
}

function withoutEnding(name: string): string {
  return name.replace(/\.(?:yml|yaml|json)$/, '');
}
