import { expect, test } from 'vitest';
import { Linter } from '../../src/lint/lint.ts';
import * as standIns from '../support/playbook-world.ts';

const play = (...tasks: string[]) => `- hosts: headnode\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;

test('after a file changes, the linter rechecks only that file and the playbooks that include it', async () => {
  const texts = new Map([
    ['a.yml', play('include_tasks: shared.yml')],
    ['b.yml', play('run: uptime')],
    ['shared.yml', '- run: uptime\n'],
  ]);
  const begun: string[] = [];
  const linter = new Linter({ ...standIns, readFile: path => texts.get(path), begin: path => begun.push(path) });
  await linter.check([...texts.keys()]);
  expect(linter.findings).toEqual([]);

  begun.length = 0;
  texts.set('shared.yml', '- run: "{{ nowhere }}"\n');
  await linter.update('shared.yml');
  expect(linter.findings).toMatchObject([{ code: 'undefined-name', span: { source: { name: 'shared.yml' } } }]);
  expect(begun).toEqual(['shared.yml', 'a.yml']);

  texts.set('shared.yml', '- run: uptime\n');
  await linter.update('shared.yml');
  expect(linter.findings).toEqual([]);

  texts.set('a.yml', play('run: uptime'));
  texts.set('shared.yml', '- nomodule: 1\n');
  await linter.update('a.yml');
  await linter.update('shared.yml');
  expect(linter.findings).toMatchObject([{ code: 'unknown-module' }]);
});

async function findingsOf(path: string, text: string) {
  const { modules, validators } = standIns;
  const linter = new Linter({ modules, validators, readFile: name => (name === path ? text : undefined) });
  await linter.check([path]);
  return linter.findings;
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
    const linter = new Linter({ modules, validators, ...known, readFile: () => text });
    await linter.check(['a.yml']);
    expect(linter.findings.filter(({ code }) => code === 'undefined-name')).toMatchObject([{ severity }]);
  },
);
