// Loads that work on this machine: variables, expressions and Vault.
import { encryptVault } from '../../src/language/runtime/vault.ts';
import { type Files, type Load, play, times } from './load.ts';

const VARIABLES = 'group_vars/all.yml';

const users = (count: number): Files => ({
  [VARIABLES]: `users:\n${times(count, n => `  - { name: user${n}, uid: ${n}, shell: /bin/bash, groups: [a, b] }\n`).join('')}`,
});

const holds = (...that: readonly string[]) => ({ assert: { that, quiet: true } });

function vault(count: number, path: string): Files {
  const plain = times(count, n => `secret${n}: secret-value-${n}\n`).join('');
  return {
    password: 'password\n',
    [path]: encryptVault(plain, 'password', Buffer.alloc(32, 1)),
    ...play([holds('secret1 | length > 3')]),
  };
}

const growing = (count: number, fact: string): Files =>
  play([
    { set_fact: { all: `{{ ${fact} }}` }, loop: `{{ range(${count}) | list }}` },
    holds(`all | length == ${count}`),
  ]);

export const languageLoads: readonly Load[] = [
  {
    title: size => `a Vault file with ${size} secrets`,
    size: 200,
    files: size => vault(size, VARIABLES),
    options: ['--vault-password-file', 'password'],
  },
  {
    title: size => `${size} such secrets through \`-e @FILE\``,
    size: 200,
    files: size => vault(size, 'secrets.yml'),
    options: ['--vault-password-file', 'password', '-e', '@secrets.yml'],
  },
  {
    title: size => `one command with ${size} variables`,
    size: 250,
    files: size => ({
      [VARIABLES]: times(size, n => `v${n}: value ${n}\n`).join(''),
      ...play([{ command: 'echo {{ v1 }}' }]),
    }),
  },
  {
    title: size => `a template of ${size} lines with \`regex_replace\``,
    size: 1000,
    files: size => ({
      // A file with 10,000 users would be past the limit on its items.
      ...users(1000),
      'users.j2': `{% for u in (users * ${size / 1000}) | sort(attribute='name') %}\n{{ u.name | regex_replace('^user', 'u') }}:{{ u.uid }}:{{ u.groups | join(',') }}\n{% endfor %}\n`,
      ...play([{ template: { src: 'users.j2', dest: '{{ playbook_dir }}/made', mode: '0644' } }]),
    }),
    reset: 'rm -f made',
  },
  {
    title: size => `${size} calls of a filter plugin`,
    size: 300,
    files: size => ({
      ...users(size),
      'filter_plugins/own.py': "class FilterModule:\n    def filters(self):\n        return {'shout': str.upper}\n",
      ...play([holds(`users | map(attribute='name') | map('shout') | list | length == ${size}`)]),
    }),
  },
  {
    title: size => `a list that grows to ${size} items in a loop`,
    size: 100,
    files: size => growing(size, "all | default([]) + [{'name': 'user' ~ item, 'uid': 1000 + item}]"),
  },
  {
    title: size => `a map that grows to ${size} keys in a loop`,
    size: 100,
    files: size => growing(size, "all | default({}) | combine({'user' ~ item: 1000 + item})"),
  },
  {
    title: size => `filters on ${size} records`,
    size: 500,
    files: size => ({
      ...users(size),
      ...play([
        { set_fact: { names: "{{ users | selectattr('name', 'match', 'user') | map(attribute='name') | unique }}" } },
        holds(
          'names | difference(names[1:]) | length == 1',
          'users | to_nice_yaml | from_yaml | to_json | from_json == users',
        ),
      ]),
    }),
  },
  {
    title: size => `/etc/hosts from the variables of ${size} hosts`,
    size: 100,
    files: size => ({
      hosts: `[nodes]\n${times(size, n => `node${n}\n`).join('')}`,
      ...Object.fromEntries(times(size, n => [`host_vars/node${n}.yml`, `ip: 10.0.${n >> 8}.${n % 256}\n`])),
      'hosts.j2': '{% for name in groups.nodes %}\n{{ hostvars[name].ip }} {{ name }}\n{% endfor %}\n',
      ...play([{ template: { src: 'hosts.j2', dest: '{{ playbook_dir }}/made', mode: '0644' } }]),
    }),
    options: ['--limit', 'here'],
    reset: 'rm -f made',
  },
  {
    title: size => `a role that is included ${size} times`,
    size: 20,
    files: size => ({
      'roles/site/defaults/main.yml': 'site_root: /srv/{{ item }}\n',
      'roles/site/tasks/main.yml': JSON.stringify([{ debug: { var: 'site_root' } }, holds('site_root is abs')]),
      ...play([{ include_role: { name: 'site' }, loop: times(size, n => `site${n}`) }]),
    }),
  },
];
