import { posix } from 'node:path';
import type { Io } from '../io/io.ts';
import type { ReadFile } from '../language/syntax/files.ts';
import { AnsibleConfig, ansibleConfig } from './ansible/config.ts';

/** Ansible's default search paths for roles and collections. */
const USUAL_ROLES = '~/.ansible/roles:/usr/share/ansible/roles:/etc/ansible/roles';
const USUAL_COLLECTIONS = '~/.ansible/collections:/usr/share/ansible/collections';

/**
 * Returns the folders to search for roles: Ansible's `roles_path`, and the collection folders from its
 * `collections_path`.
 */
export function rolesPathOf(io: Io): readonly string[] {
  return rolesPathIn(ansibleConfig(io), USUAL_ROLES, USUAL_COLLECTIONS);
}

/** Like `rolesPathOf`, but without the default folders unless they are given. */
export function rolesPathIn(config: AnsibleConfig, roles = '', collections = ''): readonly string[] {
  const installed = config.folders('collections_path', collections);
  return [
    ...config.folders('roles_path', roles),
    ...installed.map(folder => posix.join(folder, 'ansible_collections')),
  ];
}

/** Reads ansible.cfg for lint, which may read only the files being linted. */
export function configIn(readFile: ReadFile): AnsibleConfig {
  return new AnsibleConfig('ansible.cfg', readFile('ansible.cfg') ?? '', {});
}
