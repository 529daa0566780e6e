// When a role that is listed more than once runs again.
import { expect, test } from 'vitest';
import { playOf, projectWith } from '../playbook-tests/project.ts';

test('a dependency that was skipped for one role runs for the next, and not again for another keyword', async () => {
  const visit = (role: string) => `- set_fact: { visited: "{{ visited | default([]) + ['${role}'] }}" }\n`;
  const roles = '  roles: [{ role: first, when: false }, second, { role: ground, become: false }]\n';
  const play = playOf('node001', `assert: { that: "visited | join(' ') == 'ground second'" }`);
  const here = await projectWith(`${play}${roles}  gather_facts: false\n`, '', {
    'roles/first/meta/main.yml': 'dependencies: [ground]\n',
    'roles/second/meta/main.yml': 'dependencies: [ground]\n',
    ...Object.fromEntries(['first', 'second', 'ground'].map(role => [`roles/${role}/tasks/main.yml`, visit(role)])),
  });
  expect((await here.quorate('test')).said).toContain('1 passed, 0 failed');
});

test.each(['import_tasks', 'include_tasks'])(
  'a role whose only task is an %s with run_once is completed only on the host that has run it',
  async how => {
    const check = `assert: { that: "hostvars.node002.runner == 'node002'" }`;
    const here = await projectWith(`${playOf('node001,node002', check)}  roles: [ground, ground]\n`, '', {
      'roles/ground/tasks/main.yml': `- { ${how}: note.yml, run_once: true }\n`,
      'roles/ground/tasks/note.yml': '- set_fact: { runner: "{{ inventory_hostname }}" }\n',
    });
    expect((await here.quorate('test')).said).toContain('1 passed, 0 failed');
  },
);
