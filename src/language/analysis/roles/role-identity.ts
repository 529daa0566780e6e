// Decides which uses of a role are the same, by Ansible's rules.
import type { RoleIdentity } from '../../../core/plan.ts';
import { isMap, type Json } from '../../../core/value.ts';
import { childOf, type Node } from '../../syntax/document.ts';
import type { Role } from '../../syntax/role.ts';
import { toJson } from '../../syntax/to-json.ts';
import type { RoleInvocation } from '../context.ts';

const NAMING_KEYS = ['role', 'name', 'when', 'tags', 'vars'];

export function identityOf(role: Role, { use, node, params, allowsDuplicates }: RoleInvocation): RoleIdentity {
  const vars = writtenValue(node, 'vars') ?? {};
  // Only `include_role` and `import_role` decide on duplicates themselves. Their other keywords belong to the task.
  if (allowsDuplicates !== undefined)
    return { key: canonicalText([role.dir, { ...use.from }, vars]), allowsDuplicates };

  const keys = node.kind === 'map' ? node.entries.map(({ key }) => key) : [];
  const parameterNames = keys.filter(key => params?.has(key) && !NAMING_KEYS.includes(key));
  const parameters = Object.fromEntries(parameterNames.map(key => [key, writtenValue(node, key)]));
  const listOf = (key: string): Json => [writtenValue(node, key) ?? []].flat();
  return {
    key: canonicalText([role.dir, parameters, vars, listOf('when'), listOf('tags')]),
    allowsDuplicates: role.meta?.tree?.allowsDuplicates === true,
  };
}

function writtenValue(node: Node, key: string): Json {
  const value = childOf(node, key);
  return value ? toJson(value) : null;
}

/** Returns JSON that does not depend on the order in which the keys of a map are written. */
function canonicalText(json: Json): string {
  return JSON.stringify(json, (_key, value: Json) =>
    isMap(value) ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1))) : value,
  );
}
