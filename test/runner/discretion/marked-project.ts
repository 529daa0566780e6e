// A project with a different marker in each source of values. Its playbook uses each marker in each way, and
// ansible-playbook can run it too.
import { createHash } from 'node:crypto';
import { encryptVault } from '../../../src/language/runtime/vault.ts';

const VAULT_PASSWORD = 'sesame';

export const marker = (source: string): string => `m${createHash('sha512').update(source).digest('hex').slice(0, 14)}`;

const encrypted = (text: string): string => encryptVault(text, VAULT_PASSWORD, Buffer.alloc(32, 7));
const definition = (source: string): string => `${source}: ${marker(source)}\n`;

/** The sources of variables. None of their names suggests a secret. */
const VARIABLES = [
  'of_inventory',
  'of_group_vars',
  'of_host_vars',
  'of_vars_files',
  'of_file_for_host',
  'of_include_vars',
  'of_role_defaults',
  'of_role_vars',
  'of_option',
  'of_option_file',
  'of_prompt',
  'of_vault_value',
  'of_vault_file',
  'of_vault_option_file',
];

const expressionsWith = (url: string): Readonly<Record<string, string>> => ({
  ...Object.fromEntries(VARIABLES.map(name => [name, name])),
  env: "lookup('env', 'SETTING')",
  file: "lookup('file', 'keys/file')",
  password: "lookup('password', playbook_dir ~ '/keys/password')",
  pipe: "lookup('pipe', 'cat ' ~ playbook_dir ~ '/keys/pipe')",
  lines: "lookup('lines', 'cat ' ~ playbook_dir ~ '/keys/lines')",
  ini: "lookup('ini', 'key', section='main', file='keys/ini')",
  csvfile: "lookup('csvfile', 'key', file='keys/csvfile', delimiter=',')",
  template: "lookup('template', 'keys/template')",
  unvault: "lookup('unvault', 'keys/unvault')",
  url: `lookup('url', '${url}/value')`,
  hidden_result: 'hidden.stdout',
  result: 'printed.stdout',
  slurped: 'slurped.content | b64decode',
  fact: 'of_fact',
});

/** A run stores the values of these sources until it has finished. */
export const UNTIL_FINISHED = ['result', 'slurped', 'fact'];

/** The markers that no task uses are in the same files as the others. */
export const SOURCES = [...Object.keys(expressionsWith('')), 'unused', 'before_edit', 'after_edit'];

function usesOf(source: string, expression: string): readonly object[] {
  const value = `{{ ${expression} }}`;
  const uses = [
    { command: `echo ${value}` },
    { command: { argv: ['./note', value] }, register: 'noted' },
    { shell: './note "$VALUE" $(cat)', args: { stdin: value }, environment: { VALUE: value } },
    { copy: { dest: `{{ playbook_dir }}/out/${source}`, content: value } },
    { command: `./note {{ item }} ${value}`, loop: ['a', 'b'] },
    { command: './note never', when: `${expression} == ''` },
  ];
  const ofSecret = source.includes('vault')
    ? [{ copy: { dest: `{{ playbook_dir }}/out/${source}`, content: value }, register: 'copied' }]
    : [];
  return [...uses, ...ofSecret].flatMap(use => [use, { ...use, no_log: true }]);
}

/** The uses in which a run shows a value, as Ansible does. None of them may outlast the run. */
function shownUsesOf(_source: string, expression: string): readonly object[] {
  const value = `{{ ${expression} }}`;
  const failing = { shell: `echo ${value}; false` };
  return [
    { debug: { msg: value } },
    { command: './note {{ item.value }}', with_dict: { account: value } },
    { name: 'Include {{ item }}', include_tasks: 'inner.yml', loop: [value] },
    { block: [failing], rescue: [{ debug: { var: 'ansible_failed_result' } }] },
    { ...failing, register: 'tried', until: 'tried.rc == 0', retries: 1, delay: 0, ignore_errors: true },
  ];
}

function playbookWith(url: string, uses = usesOf): object {
  const expressions = Object.entries(expressionsWith(url));
  const all = expressions.map(([, expression]) => `{{ ${expression} }}`);
  const request = { uri: { url: `${url}/${all.join('/')}` } };
  return {
    hosts: 'web',
    gather_facts: false,
    vars_prompt: [{ name: 'of_prompt' }],
    vars_files: ['vars/plain.yml', 'vars/vault.yml', 'vars/{{ inventory_hostname }}.yml'],
    roles: ['settings'],
    tasks: [
      { include_vars: 'vars/included.yml' },
      { name: 'Read a key', command: 'cat keys/hidden_result', register: 'hidden', changed_when: false, no_log: true },
      { command: 'cat keys/result', register: 'printed', changed_when: false, check_mode: false },
      { slurp: { src: '{{ playbook_dir }}/keys/slurped' }, register: 'slurped' },
      { set_fact: { of_fact: "{{ lookup('file', 'keys/fact') }}" } },
      ...expressions.flatMap(([source, expression]) => uses(source, expression)),
      request,
      { ...request, no_log: true },
      { command: `false ${all.join(' ')}`, no_log: true, ignore_errors: true },
      { name: 'Use the edited value', command: './note {{ edited }}' },
      { name: 'Check the port', command: 'test {{ web_port }} = 443', environment: { ALL: all.join(' ') } },
    ],
  };
}

/** The name `port` is reserved, and the warning of Ansible would quote the marker in the line above it. */
export const groupVars = (port: number, edited: string): string =>
  `${definition('of_group_vars')}web_port: ${port}\nedited: ${marker(edited)}\nother: { login: ${marker('unused')} }\n`;

/** `url` is that of a server which answers each request with the marker `url`. */
export const markedFiles = (url: string, port: number): Readonly<Record<string, string>> => ({
  'site.yml': JSON.stringify([playbookWith(url)], undefined, 1),
  'shown.yml': JSON.stringify([playbookWith(url, shownUsesOf)], undefined, 1),
  'inner.yml': '- command: ./note {{ item }}\n',
  hosts: `[web]\nweb1 ansible_connection=local ansible_python_interpreter=/usr/bin/python3 of_inventory=${marker('of_inventory')}\n`,
  'group_vars/all.yml': groupVars(port, 'before_edit'),
  'host_vars/web1.yml': `${definition('of_host_vars')}of_vault_value: !vault ${JSON.stringify(encrypted(marker('of_vault_value')))}\n`,
  'vars/plain.yml': `${definition('of_vars_files')}${definition('unused')}`,
  'vars/vault.yml': encrypted(definition('of_vault_file')),
  'vars/web1.yml': definition('of_file_for_host'),
  'vars/included.yml': definition('of_include_vars'),
  'roles/settings/defaults/main.yml': definition('of_role_defaults'),
  'roles/settings/vars/main.yml': definition('of_role_vars'),
  'given.yml': `${definition('of_option_file')}${definition('unused')}`,
  'given-vault.yml': encrypted(definition('of_vault_option_file')),
  'vault-password': VAULT_PASSWORD,
  ...Object.fromEntries(
    ['file', 'password', 'pipe', 'lines', 'template', 'hidden_result', ...UNTIL_FINISHED].map(name => [
      `keys/${name}`,
      marker(name),
    ]),
  ),
  'keys/ini': `[main]\nkey = ${marker('ini')}\n`,
  'keys/csvfile': `key,${marker('csvfile')}\n`,
  'keys/unvault': encrypted(marker('unvault')),
  note: '#!/bin/sh\necho "$@" >> out/noted\n',
  'out/noted': '',
});

export const OPTIONS = [
  ...['site.yml', '-i', 'hosts', '--vault-password-file', 'vault-password'],
  ...['-e', `of_option=${marker('of_option')}`, '-e', '@given.yml', '-e', '@given-vault.yml'],
];

export const ENVIRONMENT = { SETTING: marker('env') };

/** Returns the sources whose marker a text gives away, as it is or by the beginning of a usual hash. */
export function sourcesIn(text: string): readonly string[] {
  const formsOf = (value: string): readonly string[] => [
    value,
    Buffer.from(value).toString('base64'),
    ...['md5', 'sha1', 'sha256'].flatMap(hash =>
      [value, `${value}\n`].map(content => createHash(hash).update(content).digest('hex').slice(0, 12)),
    ),
  ];
  return SOURCES.filter(source => formsOf(marker(source)).some(form => text.includes(form)));
}
