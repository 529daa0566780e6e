/**
 * The places in which a variable can be set, from the lowest precedence to the highest. The order is Ansible's. As in
 * Ansible, `-e` values also override the last two levels. Declared params do not, so that an include can be used twice.
 * The table in docs/reference/keywords.md is generated from this one.
 */
export const levels = [
  {
    level: 'login',
    about: '`ansible_connection`, `ansible_user` and `ansible_port` as keywords, flags and settings imply them',
  },
  { level: 'role-defaults', about: '`defaults` of a role' },
  { level: 'inventory-all', about: "`vars` of the group `all`, in the inventory's file" },
  { level: 'inventory-groups', about: "`vars` of the other groups, in the inventory's file" },
  { level: 'all-beside-inventory', about: '`group_vars/all` beside the inventory' },
  { level: 'all-beside-playbook', about: '`group_vars/all` beside the playbook' },
  { level: 'groups-beside-inventory', about: '`group_vars/GROUP` beside the inventory' },
  { level: 'groups-beside-playbook', about: '`group_vars/GROUP` beside the playbook' },
  { level: 'inventory-hosts', about: "variables of a host in the inventory's file" },
  { level: 'hosts-beside-inventory', about: '`host_vars/HOST` beside the inventory' },
  { level: 'hosts-beside-playbook', about: '`host_vars/HOST` beside the playbook' },
  { level: 'facts', about: 'facts that were gathered, as by `setup`' },
  { level: 'play', about: '`vars` of the play' },
  { level: 'vars-files', about: '`vars_files` of the play, later files over earlier ones' },
  { level: 'role-vars', about: '`vars` of a role, and above them those of its entry in `roles`' },
  { level: 'block', about: '`vars` of blocks, `import_tasks` and `import_role`, the innermost first' },
  { level: 'task', about: '`vars` of the task' },
  { level: 'included-vars', about: '`include_vars`, those of earlier plays too' },
  { level: 'found', about: 'registers and `set_fact`, those of earlier plays too' },
  { level: 'params', about: 'params: the values of `-e`, or else their defaults' },
  { level: 'role-params', about: 'params of a role, beside its name in `roles` or `dependencies`' },
  {
    level: 'handed',
    about:
      "`vars` of `include_tasks` and `include_role`, the loop's variables, in a task's own conditions its result; the innermost first",
  },
] as const;

export type Level = (typeof levels)[number]['level'];

const ranks = new Map<Level, number>(levels.map(({ level }, rank) => [level, rank]));

/** Comparator for precedence levels. The result is negative if `b` takes precedence over `a`. */
export function byLevel(a: Level, b: Level): number {
  return (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0);
}

/** Inserts a layer into layers that are sorted by falling precedence, before those of its own level. */
export function insertLayer<L extends { readonly level: Level }>(layers: readonly L[], layer: L): readonly L[] {
  const before = layers.filter(other => byLevel(other.level, layer.level) > 0);
  return [...before, layer, ...layers.slice(before.length)];
}
