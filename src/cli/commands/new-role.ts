import { join } from 'node:path';
import type { Io } from '../../io/io.ts';
import { refuse } from '../../io/print-diagnostics.ts';
import { schemaLine, writeNew } from '../new-files.ts';

/**
 * Implements `quorate new role`: creates tasks, handlers, defaults and argument specs that pass lint. Never overwrites
 * a file.
 */
export async function newRole(io: Io, name: string, { folder }: { readonly folder: string }): Promise<number> {
  if (!/^[a-z][a-z0-9_-]*$/.test(name)) {
    return refuse(
      io,
      `${name} is not a valid name for a role`,
      'use lower-case letters, digits, - and _, such as time_zone; --folder sets the folder',
    );
  }
  const dir = join(folder, name);
  // Names in a role start with the role's name, so that two roles can't use the same name for different things.
  const path = `${name.replaceAll('-', '_')}_path`;
  const tasks = join(dir, 'tasks/main.yml');
  const handlers = join(dir, 'handlers/main.yml');
  const specs = join(dir, 'meta/argument_specs.yml');
  const files = new Map([
    [tasks, schemaLine(io, tasks, 'tasks') + tasksText(name, path)],
    [handlers, schemaLine(io, handlers, 'tasks') + handlersText(name, path)],
    [join(dir, 'defaults/main.yml'), defaultsText(name, path)],
    [specs, schemaLine(io, specs, 'argument-specs') + specsText(name, path)],
  ]);
  const next = `quorate lint ${dir}    what can be known before a run

In a play of a playbook beside ${folder}/:

  roles:
    - role: ${name}
      ${path}: /tmp/${name}
`;
  return await writeNew(io, files, next, [dir], ['tasks', 'argument-specs']);
}

const tasksText = (name: string, path: string): string => `- name: There is {{ ${path} }}
  file:
    path: "{{ ${path} }}"
    state: directory
    mode: "0755"
  notify: ${name} has changed
`;

const handlersText = (name: string, path: string): string => `- name: ${name} has changed
  debug:
    msg: "{{ ${path} }} is new on {{ inventory_hostname }}"
`;

const defaultsText = (
  name: string,
  path: string,
): string => `# The default values of the variables of ${name}. meta/argument_specs.yml describes each variable.
${path}: /tmp/${name}
`;

const specsText = (name: string, path: string): string => `argument_specs:
  main:
    short_description: What ${name} does, in one sentence
    options:
      ${path}:
        type: path
        description: The folder to create
`;
