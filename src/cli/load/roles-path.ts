import { posix } from 'node:path';
import type { ReadFile } from '../../language/syntax/files.ts';
import type { Io } from '../io.ts';
import { AnsibleConfig, ansibleConfig } from './ansible-config.ts';

/** Where Ansible looks for roles and collections if nothing else is configured. */
const USUAL_ROLES = '~/.ansible/roles:/usr/share/ansible/roles:/etc/ansible/roles';
const USUAL_COLLECTIONS = '~/.ansible/collections:/usr/share/ansible/collections';

/** The folders of Ansible's `roles_path`, and those with the collections of its `collections_path`. */
export function rolesPathOf(io: Io): readonly string[] {
  return foldersOf(ansibleConfig(io), USUAL_ROLES, USUAL_COLLECTIONS);
}

/** The configuration as lint sees it, which reads only the files under lint. */
export function configIn(readFile: ReadFile): AnsibleConfig {
  return new AnsibleConfig('ansible.cfg', readFile('ansible.cfg') ?? '', {});
}

/** Like `rolesPathOf`, but returns only the folders that `config` names, without defaults. */
export function rolesPathIn(config: AnsibleConfig): readonly string[] {
  return foldersOf(config, '', '');
}

function foldersOf(config: AnsibleConfig, roles: string, collections: string): readonly string[] {
  const installed = config.folders('collections_path', collections);
  return [
    ...config.folders('roles_path', roles),
    ...installed.map(folder => posix.join(folder, 'ansible_collections')),
  ];
}
