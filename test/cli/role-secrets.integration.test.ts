// A role argument with `no_log` in its spec is masked in all output and records, however its value is passed.
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { builtProgram } from '../support/built-program.ts';

/** Each way has a secret of its own, so that a failure names it. */
const SECRETS = [
  'beside-its-name',
  'of-include-role',
  'of-import-role',
  'of-the-play',
  'of-a-plain-param',
  'of-the-inventory',
  'of-group-vars',
  'of-the-defaults',
  'of-role-vars',
  'of-a-dependency',
  'of-a-fact',
  'of-a-loop',
  'of-a-template',
  'in-a-map',
  'in-a-list-of-maps',
  'in-a-map-in-a-map',
  'of-a-handler',
  'of-a-task-of-its-own',
  'of-a-wrong-type',
].map(way => `Zq9-${way}-Zq9`);

const secret = (way: string): string => {
  const found = SECRETS.find(one => one === `Zq9-${way}-Zq9`);
  if (found === undefined) throw new Error(way);
  return found;
};

const SPEC = 'options: { password: { no_log: true } }';
const role = (name: string, spec = SPEC): Readonly<Record<string, string>> => ({
  [`roles/${name}/meta/argument_specs.yml`]: `argument_specs: { main: { ${spec} } }\n`,
  [`roles/${name}/tasks/main.yml`]: [
    '- name: "named {{ password }}"',
    '  debug: { msg: "{{ password }} {{ password | string | b64encode }}" }',
    `- shell: "echo '{{ password }}'; false"`,
    '  ignore_errors: true',
    '',
  ].join('\n'),
});

const FILES: Readonly<Record<string, string>> = {
  ...role('app'),
  ...role('with_defaults'),
  'roles/with_defaults/defaults/main.yml': `password: ${secret('of-the-defaults')}\n`,
  ...role('with_vars'),
  'roles/with_vars/vars/main.yml': `password: ${secret('of-role-vars')}\n`,
  'roles/needs/meta/main.yml': `dependencies: [ { role: app, password: ${secret('of-a-dependency')} } ]\n`,
  ...role('nested', 'options: { password: { type: dict, options: { key: { no_log: true }, user: {} } } }'),
  ...role(
    'listed',
    'options: { password: { type: list, elements: dict, options: { key: { no_log: true }, user: {} } } }',
  ),
  ...role(
    'deep',
    'options: { password: { type: dict, options: { in: { type: dict, options: { key: { no_log: true } } } } } }',
  ),
  ...role('counts', 'options: { password: { type: int, no_log: true } }'),
  ...role('wakes'),
  'roles/wakes/tasks/main.yml': '- command: "true"\n  notify: woken\n',
  'roles/wakes/handlers/main.yml': '- name: woken\n  debug: { msg: "{{ password }}" }\n',
  'group_vars/all.yml': `beside: ${secret('of-group-vars')}\n`,
  'hosts.yml': `all:\n  hosts:\n    here: { connection: local, vars: { listed: ${secret('of-the-inventory')} } }\n`,
  'site.yml': `
- hosts: all
  params:
    given: { type: string }
  vars: { own: ${secret('of-the-play')}, half: of-a-template }
  roles: [ { role: app, password: ${secret('beside-its-name')} } ]
  tasks:
    - debug: { msg: "before the role: {{ own }} {{ given }} {{ listed }} {{ beside }}" }
    - include_role: { name: app }
      vars: { password: ${secret('of-include-role')} }
    - import_role: { name: app }
      vars: { password: ${secret('of-import-role')} }
    - include_role: { name: app }
      vars: { password: "{{ item }}" }
      loop: [ "{{ own }}", "{{ given }}", "{{ listed }}", "{{ beside }}", ${secret('of-a-loop')} ]
      loop_control: { label: entry }
    - include_role: { name: app }
      vars: { password: "{{ own }}" }
    - include_role: { name: app }
      vars: { password: "{{ given }}" }
    - include_role: { name: app }
      vars: { password: "{{ listed }}" }
    - include_role: { name: app }
      vars: { password: "{{ beside }}" }
    - include_role: { name: app }
      vars: { password: "Zq9-{{ half }}-Zq9" }
    - include_role: { name: with_defaults }
    - include_role: { name: with_vars }
    - include_role: { name: needs }
    - set_fact: { found: "Zq9-{{ 'fact' | regex_replace('^', 'of-a-') }}-Zq9" }
      no_log: true
    - include_role: { name: app }
      vars: { password: "{{ found }}" }
    - include_role: { name: nested }
      vars: { password: { user: shown-user, key: ${secret('in-a-map')} } }
    - include_role: { name: listed }
      vars: { password: [ { user: shown-user, key: ${secret('in-a-list-of-maps')} } ] }
    - include_role: { name: deep }
      vars: { password: { in: { key: ${secret('in-a-map-in-a-map')} } } }
    - validate_argument_spec:
        argument_spec: { port: { type: int, no_log: true } }
        provided_arguments: { port: ${secret('of-a-task-of-its-own')} }
      ignore_errors: true
    - import_role: { name: wakes }
      vars: { password: ${secret('of-a-handler')} }
`,
  'wrong.yml': `
- hosts: all
  tasks:
    - include_role: { name: counts }
      vars: { password: ${secret('of-a-wrong-type')} }
`,
};

let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-role-secrets-'));
  for (const [path, text] of Object.entries(FILES)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function quorate(...words: readonly string[]): Promise<string> {
  const { all } = await execa(process.execPath, [builtProgram, ...words], {
    cwd: folder,
    env: { PATH: process.env.PATH, HOME: folder, QUORATE_STATE_DIR: join(folder, 'state') },
    extendEnv: false,
    reject: false,
    stdin: 'ignore',
    all: true,
  });
  return all;
}

const SITE = ['site.yml', '-i', 'hosts.yml', '-e', `given=${secret('of-a-plain-param')}`];
const shown = (text: string): readonly string[] =>
  text.split('\n').filter(line => SECRETS.some(one => line.includes(one) || line.includes(btoa(one).slice(0, 20))));

test.each([
  ['in check mode', 'shown-user', ['run', ...SITE, '--check', '--diff', '-v']],
  ['in a plan', 'site.yml', ['plan', ...SITE]],
  ['in a run', 'shown-user', ['run', ...SITE, '--diff', '-v']],
  ['as JSON', 'shown-user', ['run', ...SITE, '--diff', '--json']],
  ['in errors before the run', 'type-mismatch', ['lint', 'wrong.yml']],
  ['in JSON output', 'type-mismatch', ['lint', 'wrong.yml', '--format', 'json']],
  ['in the list of tasks', 'site.yml', ['run', ...SITE, '--list-tasks', '--list-hosts']],
])("a role's no_log argument is masked: %s", async (_name, sign, words) => {
  const text = await quorate(...words);
  expect(text).toContain(sign);
  expect(shown(text)).toEqual([]);
});

test("a role's no_log argument is masked in the journal and in `runs show`", async () => {
  const runs = await readdir(join(folder, 'state/runs'));
  const texts = runs.map(run => readFile(join(folder, 'state/runs', run, 'journal.jsonl'), 'utf8'));
  expect(shown((await Promise.all(texts)).join('\n'))).toEqual([]);
  expect(shown(await quorate('runs', 'show', runs.toSorted().at(-1) ?? '', '--json'))).toEqual([]);
});
