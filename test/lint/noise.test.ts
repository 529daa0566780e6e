// Common idioms of Ansible projects, in which lint reports only real problems.
import { expect, test } from 'vitest';
import { withoutRepeats } from '../../src/lint/repeats.ts';
import { modules } from '../../src/modules/index.ts';
import { diagnosticsOfCase } from '../support/diagnostic-case.ts';
import { validatorsOf } from '../support/playbook-world.ts';

type Files = Readonly<Record<string, string>>;

const world = { modules: new Map(modules.map(module => [module.name, module])), validators: validatorsOf(modules) };

const play = (keywords: string, ...tasks: string[]): string =>
  `- hosts: all\n  ${keywords}\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;

const site = (keywords: string, ...tasks: string[]): Files => ({ 'site.yml': play(keywords, ...tasks) });

const withTemplate = (text: string): Files => ({
  ...site('', '{ command: uptime, register: outcome }', 'template: { src: a.j2, dest: "/{{ outcome.rc }}" }'),
  'a.j2': text,
});

const withRoleAbove = (folder: string): Files => ({
  [`${folder}tests/site.yml`]: '- hosts: all\n  roles: [../../]\n',
  [`${folder}tasks/main.yml`]: '- template: { src: a.j2, dest: /a }\n',
  [`${folder}templates/a.j2`]: 'text\n',
});

const MAYBE = '{ command: uptime, register: up, when: inventory_hostname == "a" }';

async function findingsOf(files: Files) {
  const [playbook = ''] = Object.keys(files);
  return diagnosticsOfCase(new Map([...Object.entries(files), ['lint', playbook]]), world);
}

test.each<[string, Files]>([
  ['a role that its test names by a relative path', withRoleAbove('web/')],
  ['the same from the folder of the role', withRoleAbove('')],
  ['defaults for modules that no task uses', site('module_defaults: { dnf: { state: present }, zypper: {} }', 'ping:')],
  ['`public` from an expression', site('', 'include_role: { name: web, public: "{{ true }}" }')],
  ['a template that an expression names', withTemplate('{% include outcome.stdout %}')],
  ['a template that may be missing', withTemplate("{% include 'gone.j2' ignore missing %}")],
  ['a map that is updated', withTemplate("{% set a = {} %}{% set _ = a.update({'b': 1}) %}{{ a.b }}")],
  ['a split at white space from the right', withTemplate("{{ 'a b'.rsplit(None, 1)[0] }}")],
  ['a var for a role that is read later', site('vars: { port: 80 }', 'include_role: { name: "{{ group_names[0] }}" }')],
  ['a result in a branch of an expression', site('', MAYBE, 'debug: { msg: "{{ up.rc if group_names else 0 }}" }')],
  [
    'false for a value that is not set',
    site('vars: { to: false }', `debug: { msg: "{{ '-t ' + to if to else '' }}" }`),
  ],
  ['none for a value that is not set', site('vars: { more: }', '{ debug: { msg: "{{ more.items() }}" }, when: more }')],
  [
    'a key that only the selected items have',
    withTemplate("{{ [{'a': 1}] | selectattr('key', 'defined') | selectattr('key') | map(attribute='key') | list }}"),
  ],
  [
    'colons before the bodies of statements',
    withTemplate("{% for a in group_names: %}{% if a == ':' %}{% elif a: %}{% else: %}{% endif %}{% endfor %}"),
  ],
  [
    'lines between brackets that are not indented',
    site('', 'ping:\n      loop: [a,\n      b]', 'debug: { msg:\n  a }'),
  ],
  ['a variable as a switch', site('vars: { plugin: calico }', `{ ping: , when: plugin == 'flannel' }`)],
  ['output as a condition', site('', '{ command: uptime, register: up }', '{ ping: , when: up.stdout }')],
  [
    'a result under a condition of its own',
    site('', MAYBE, '{ debug: { msg: "{{ up.rc }}" }, when: groups.all | length == 1 }'),
  ],
])('lint reports nothing in %s', async (_, files) => {
  expect(await findingsOf(files)).toEqual([]);
});

test.each<[string, string, Files]>([
  ['error', 'unknown-module', site('module_defaults: { comand: { chdir: / } }', 'ping:')],
  ['error', 'yaml-syntax', site('', 'ping:\n      loop: [a,', 'ping:\n      loop: [b]')],
  ['error', 'undefined-name', withTemplate('{{ outcmoe }}')],
  ['error', 'voter-added', site('', 'command: etcdctl member add a --peer-urls=https://a:2380')],
  ['warning', 'voter-added', site('', '{ command: "etcdctl member add a --peer-urls=https://a:2380", when: 1 < 2 }')],
  ['warning', 'type-mismatch', site('vars: { plugin: calico }', `{ ping: , when: plugin == 'calcio' }`)],
  ['warning', 'type-mismatch', site('vars: { wanted: "on" }', '{ ping: , when: wanted }')],
  ['warning', 'type-mismatch', site('vars: { all: "{{ [1] }} " }', '{ ping: , loop: "{{ all | unique }}" }')],
  ['error', 'type-mismatch', site('vars: { wanted: "off" }', '{ ping: , when: wanted }')],
  [
    'error',
    'unknown-attribute',
    site(
      '',
      '{ slurp: { src: /a }, register: read }',
      'set_fact: { config: "{{ read.content | b64decode }}" }',
      'debug: { msg: "{{ config.port }}" }',
    ),
  ],
  ['warning', 'file-not-found', site('', '{ include_vars: gone.yml, failed_when: false }')],
  ['warning', 'file-not-found', { ...site('roles: [ntp]', 'ping:'), 'galaxy.yml': 'roles: [{ name: ntp }]' }],
  [
    'warning',
    'file-not-found',
    { 'plays/time/site.yml': play('roles: [ntp]', 'ping:'), 'roles/requirements.yml': '- src: ntp' },
  ],
  ['warning', 'invalid-value', site('', 'file: src=/usr/share/zoneinfo/UTC dest=/etc/localtime')],
  ['warning', 'type-mismatch', site('', `debug: { msg: "{{ lookup('password', 'a', crypt='sha512') }}" }`)],
  ['error', 'type-mismatch', site('', `debug: { msg: "{{ lookup('password', 'a', lenght=8) }}" }`)],
  [
    'warning',
    'unknown-attribute',
    site('', '{ debug: { msg: "{{ item.pin }}" }, loop: [{ a: 1 }, { b: 2 }], when: 1 < 2 }'),
  ],
  [
    'warning',
    'invalid-value',
    {
      ...site('roles: [web]', 'ping:'),
      'roles/web/tasks/main.yml': '- include_tasks: debian/all.yml',
      'roles/web/tasks/debian/all.yml': '- include_tasks: install.yml',
      'roles/web/tasks/debian/install.yml': '- ping:',
      'roles/web/tasks/install.yml': '- ping:',
    },
  ],
  ['warning', 'unknown-keyword', { ...site('', '{ import_tasks: a.yml, async: 9 }'), 'a.yml': '- ping:' }],
  [
    'warning',
    'missing-parameter',
    {
      ...site('roles: [web]', 'ping:'),
      'roles/web/meta/argument_specs.yml': 'argument_specs: { main: { options: { port: { required: true } } } }',
    },
  ],
  ['warning', 'unsure-result', site('', MAYBE, 'debug: { msg: "{{ up.rc }}" }')],
])('lint still reports the %s %s', async (severity, code, files) => {
  expect(await findingsOf(files)).toContainEqual(expect.objectContaining({ severity, code }));
});

test('undefined names share one finding that suggests -i, but a likely typo gets its own', async () => {
  const findings = await findingsOf(site('vars: { folder: a }', 'command: a {{ one ~ one ~ two ~ folder ~ fodler }}'));
  expect(withoutRepeats(findings)).toMatchObject([
    { message: '`one` is not defined', hint: expect.stringMatching(/-i; the same in 2 more places, also for `two`$/) },
    { message: '`fodler` is not defined' },
  ]);
});

test.each([
  ['a single value', 'not', ['invalid-value']],
  ['a list', '- main', ['invalid-value']],
  ['a map without `argument_specs`', 'main: { options: { port: { required: true } } }', ['invalid-value']],
  ['only a comment', '---\n# To be written.\n', []],
  ['no entry points yet', 'argument_specs:', []],
])('%s in a file of argument specs gets a warning only if Ansible would ignore its content', async (_, text, codes) => {
  const findings = await findingsOf({ ...site('roles: [web]', 'ping:'), 'roles/web/meta/argument_specs.yml': text });
  expect(findings.map(({ severity, code }) => `${severity} ${code}`)).toEqual(codes.map(code => `warning ${code}`));
});

test.each(['argument_specs.yml', 'main.yml'])('`argument_specs` in meta/%s must be a map or be empty', async file => {
  const findingsWith = (value: string) =>
    findingsOf({ ...site('roles: [web]', 'ping:'), [`roles/web/meta/${file}`]: `argument_specs: ${value}` });
  for (const value of ['main', '[{ main: { options: { port: { required: true } } } }]']) {
    expect(await findingsWith(value)).toMatchObject([
      { severity: 'warning', message: '`argument_specs` is not a map, so no argument of the role is checked' },
    ]);
  }
  for (const value of ['', '[]', '{}', '{ main: {} }']) expect(await findingsWith(value)).toEqual([]);
});
