// Tests which YAML files are linted if only their folder is named.
import { expect, test } from 'vitest';
import { parseYaml } from '../../src/language/syntax/yaml.ts';
import { isPlaybookFile } from '../../src/lint/is-playbook.ts';
import { lint } from '../../src/lint/lint.ts';
import { modules } from '../../src/modules/index.ts';
import { validatorsOf } from '../support/playbook-world.ts';

const names = modules.map(({ name }) => name);
const ours = (path: string, text: string): boolean =>
  isPlaybookFile({ path, text, node: parseYaml({ name: path, text }).value }, names);

test.each<[string, string]>([
  ['deploy/k8s.yaml', 'apiVersion: v1\nkind: Service\n---\napiVersion: v1\nkind: Service\n'],
  ['deploy/one.yaml', 'apiVersion: v1\nkind: Pod\nspec: { hosts: {} }\n'],
  ['deploy/patch.yaml', '- op: replace\n  path: /spec/replicas\n  value: 3\n'],
  ['deploy/kustomization.yaml', 'resources: [a.yaml]\npatches:\n  - path: patch.yaml\n'],
  ['charts/a/templates/a.yaml', '{{- if .Values.x }}\na: b\n{{- end }}\n'],
  [
    'charts/a/templates/b.yaml',
    'kind: Ingress\nspec:\n  hosts:\n    {{ range .Values.hosts }}\n    - {{ . }}\n    {{ end }}\n',
  ],
  ['charts/a/values.yaml', 'ingress:\n  enabled: true\n  hosts: [a]\n'],
  ['charts/a/Chart.yaml', 'apiVersion: v2\nname: a\nversion: 1.0.0\n'],
  ['requirements.yml', '- src: geerlingguy.docker\n  version: 1.0\n'],
  ['requirements.yml', 'roles:\n  - name: a.b\ncollections:\n  - community.general\n'],
  ['galaxy.yml', 'namespace: a\nname: b\n'],
  ['workflows/ci.yml', 'on: push\njobs:\n  a:\n    steps: [{ run: make }]\n'],
  ['docker-compose.yml', 'services:\n  web:\n    image: a\n    extra_hosts: [a]\n'],
  ['Taskfile.yml', "version: '3'\ntasks:\n  a: { cmds: [make] }\n"],
  ['pre-commit-config.yaml', 'repos:\n  - repo: https://a\n    hooks: [{ id: a }]\n'],
  ['hooks.yaml', '- id: quorate-lint\n  name: lint\n  entry: quorate lint\n  language: system\n'],
  ['molecule/default/molecule.yml', 'driver: { name: docker }\nplatforms: [{ name: a }]\n'],
  ['molecule/default/converge.yml', '- hosts: all\n  roles: [a]\n'],
  ['roles/a/meta/main.yml', 'galaxy_info: { author: a }\ndependencies: []\n'],
  ['group_vars/all/vault.yml', '$ANSIBLE_VAULT;1.1;AES256\n6162\n'],
  ['stack.yaml', 'Resources:\n  A:\n    Type: !Ref B\n'],
  ['mkdocs.yml', 'site_name: a\nnav:\n  - Home: index.md\n'],
  ['alerts.yml', 'groups:\n  - name: a\n    rules: [{ alert: b, expr: c }]\n'],
  ['crd.yaml', '- name: a\n  path: b\n  file: c\n'],
  ['charts/a/templates/env.yaml', '- name: a\n  command: {{ .Values.a }}\n'],
  ['evergreen.yml', 'tasks:\n  - name: a\n    run_on: linux\n    commands: [{ command: shell.exec }]\n'],
  ['users.yml', '- name: a\n  email: b\n  roles: [admin]\n'],
  ['gitlab-ci.yml', 'test:\n  script: !reference [.setup, script]\n'],
  ['retired.yml', '# - hosts: all\n#   tasks: []\n'],
  ['empty.yml', ''],
  ['comment.yml', '# later\n'],
  ['list.yml', '- one\n- two\n'],
])('%s is skipped as unrelated YAML: %j', (path, text) => expect(ours(path, text)).toBe(false));

test.each<[string, string]>([
  ['site.yml', '- hosts: all\n  tasks: []\n'],
  ['site.yml', '- import_playbook: a.yml\n'],
  ['site.yml', '- ansible.builtin.import_playbook: a.yml\n'],
  ['site.yml', 'hosts: all\ntasks: []\n'],
  ['site.yml', '- hosts: all\n  tasks:\n    - debug: { msg: hi\n'],
  ['site.yml', '- hosts: all\n\ttasks: []\n'],
  ['site.yml', '- name: a\n  hosts: all\n  vars: { a: {{ b }} }\n'],
  ['site.yml', '- name: a\n  host: headnode\n  tasks:\n    - etcdctl_member: { name: a, state: absent }\n'],
  ['site.yml', '- name: a\n  tasks:\n    - ping:\n'],
  ['site.yml', '- hosts: a\n  tasks:\n    - command: !unsafe kubectl get nodes -o go-template={{.kind}}\n   - ping:\n'],
  ['site.yml', '- hosts: a\n  tasks:\n    - debug: { msg: "{{- a -}}" }\n   - ping:\n'],
  ['steps.yml', '- name: a\n  debug: { msg: hi\n'],
  ['steps.yml', '- debug: { msg: hi }\n'],
  ['steps.yml', '- name: a\n  debgu: { msg: hi }\n  retires: 3\n'],
  ['steps.yml', '- name: a\n  mail: { msg: hi }\n'],
  ['steps.yml', '- name: a\n  community.general.cron: {}\n  when: b\n'],
  ['steps.yml', '- name: a\n  block: []\n'],
  ['tasks/a.yml', '- wholly: unknown\n  other: thing\n'],
  ['roles/a/tasks/main.yml', '- name: a\n  bad: [\n'],
  ['hosts.yml', 'all:\n  hosts:\n    a:\n'],
  ['inventory/prod.yml', 'etcd:\n  hosts: { a: {} }\n  vars: { b: 1 }\nothers:\n  children: { etcd: }\n'],
  ['group_vars/all.yml', 'size: 1\n'],
  ['roles/a/defaults/main.yml', 'size: 1\n'],
])('%s is selected for linting: %j', (path, text) => expect(ours(path, text)).toBe(true));

const SOUND = [
  '- hosts: all\n  tasks:\n    - ping:\n',
  '- hosts: all\n  roles: [web]\n',
  '- import_playbook: other.yml\n',
  '- { hosts: all, tasks: [{ ping: }] }\n',
  '---\n# Why.\n- name: Look\n  hosts: etcd\n  become: true\n  tasks:\n    - name: Nodes\n      command: !unsafe kubectl get nodes -o go-template={{.kind}}\n',
];

/** Returns every variant with one typo or one deleted line. */
function damaged(text: string): readonly string[] {
  return [...text].flatMap((character, at) => {
    const [before, after] = [text.slice(0, at), text.slice(at + 1)];
    return [
      before + after,
      before + after.charAt(0) + character + after.slice(1),
      before.slice(0, before.lastIndexOf('\n') + 1) + text.slice(text.indexOf('\n', at) + 1),
      ...[...'x :-#"\'{[\t\n&*!|'].flatMap(typed => [before + typed + character + after, before + typed + after]),
    ];
  });
}

test.each(SOUND)('lint finds the same typos in a playbook whether the file or its folder is named: %j', async sound => {
  const options = { modules: new Map(modules.map(module => [module.name, module])), validators: validatorsOf(modules) };
  // A playbook of one line can be commented out or deleted entirely.
  const texts = [...new Set(damaged(sound))].filter(text => /^[^#\n]*\w/m.test(text));
  const missed: string[] = [];
  for (const text of texts.filter(one => !ours('site.yml', one))) {
    const findings = await lint(['site.yml'], { ...options, readFile: path => (path === 'site.yml' ? text : '[]') });
    if (findings.length > 0) missed.push(text);
  }
  expect(texts.length).toBeGreaterThan(500);
  expect(missed).toEqual([]);
});
