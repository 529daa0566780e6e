import { expect, test } from 'vitest';
import { lint } from '../../src/lint/lint.ts';
import * as standIns from '../support/playbook-world.ts';

const play = (...tasks: string[]) => `- hosts: headnode\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;

async function findingsOf(path: string, text: string) {
  const { modules, validators } = standIns;
  return await lint([path], { modules, validators, readFile: name => (name === path ? text : undefined) });
}

test.each([
  ['requirements.yml', 'roles:\n  - name: acme.web\ncollections: [acme.site]\n'],
  ['roles/requirements.yml', '- src: acme.web\n  version: v1\n- acme.db\n'],
  ['web/handlers/main.yml', '- name: Both\n  block:\n    - { name: Restart, run: uptime }\n'],
])('the linter reports nothing in a valid %s that is linted alone', async (path, text) => {
  expect(await findingsOf(path, text)).toEqual([]);
});

test("the linter checks tasks in a file that is named like Galaxy's requirements file", async () => {
  const findings = await findingsOf('tasks/requirements.yml', '- { name: Install, nomodule: 1 }\n');
  expect(findings).toMatchObject([{ code: 'unknown-module' }]);
});

test.each([
  ['outcmoe', 'error'],
  ['elsewhere', 'warning'],
])('without an inventory, only a likely typo of a registered name is an error: %s', async (name, severity) => {
  const findings = await findingsOf('a.yml', play('{ run: uptime, register: outcome }', `run: "{{ ${name} }}"`));
  expect(findings.filter(({ code }) => code === 'undefined-name')).toMatchObject([{ severity }]);
});

test.each([
  ['with', { inventory: standIns.inventory }, 'error'],
  ['without', {}, 'warning'],
])(
  '%s an inventory, a likely typo of a variable is an error only if nothing else could define it',
  async (_, known, severity) => {
    const text = play('{ run: "{{ fodler }}", vars: { folder: /srv } }');
    const { modules, validators } = standIns;
    const findings = await lint(['a.yml'], { modules, validators, ...known, readFile: () => text });
    expect(findings.filter(({ code }) => code === 'undefined-name')).toMatchObject([{ severity }]);
  },
);
