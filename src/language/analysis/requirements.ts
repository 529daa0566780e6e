import { posix } from 'node:path';
import { entry, type Node } from '../syntax/document.ts';
import { foldersAbove } from '../syntax/project-plugins.ts';
import type { Analysis } from './analysis.ts';

/**
 * True in lint for a role that Galaxy installs: `requirements.yml` or `galaxy.yml` beside the playbook, in a folder
 * above it, or in `roles/` there lists it, or its name says that it is one of a collection. A run needs the role itself.
 */
export function isRequired(analysis: Analysis, [playbook = '']: readonly string[], role: string): boolean {
  if (analysis.hosts === 'known') return false;
  if (/^\w+\.\w+\.\w+$/.test(role)) return true;
  const above = new Set([...foldersAbove(playbook), posix.join(playbook, '../..')]);
  const files = [...above]
    .flatMap(folder => [folder, posix.join(folder, 'roles')])
    .flatMap(one => ['requirements.yml', 'requirements.yaml', 'galaxy.yml'].map(name => posix.join(one, name)));
  return files.some(file => rolesIn(analysis.files.get(file)?.node).includes(role));
}

/** The names of the roles: a list, or the `roles` of a map. */
function rolesIn(node: Node | undefined): readonly string[] {
  const list = node?.kind === 'map' ? entry(node, 'roles')?.value : node;
  return (list?.kind === 'list' ? list.items : []).flatMap(item => {
    const name = item.kind === 'map' ? (entry(item, 'name') ?? entry(item, 'src') ?? entry(item, 'role'))?.value : item;
    const text = name?.kind === 'scalar' && typeof name.value === 'string' ? name.value : '';
    // A source without a name: the last part of its URL.
    return text === '' ? [] : [text, text.replace(/^.*\//, '').replace(/\.git$/, '')];
  });
}
