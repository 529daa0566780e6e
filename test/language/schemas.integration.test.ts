import { readdir, readFile } from 'node:fs/promises';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readExamples } from '../../scripts/examples.ts';
import { compiledValidators } from '../../scripts/validators.ts';
import { renderDiagnostics } from '../../src/io/render-diagnostics.ts';
import { lint } from '../../src/lint/lint.ts';
import { modules } from '../../src/modules/index.ts';
import { isSchemaName, publishedSchema, schemas } from '../../src/reference/schemas.ts';
import { validatorsOf } from '../support/playbook-world.ts';

const SHIPPED = { playbooks: 'playbooks' };
const ajv = new Ajv2020({ allErrors: true });
const accepts = ajv.compile(publishedSchema('playbook', modules, SHIPPED));
const acceptsTasks = ajv.compile(publishedSchema('tasks', modules, SHIPPED));
const acceptsSpecs = ajv.compile(publishedSchema('argument-specs', modules, SHIPPED));
const byName = new Map(modules.map(m => [m.name, m]));
const validators = validatorsOf(modules);

const shipped = (await readdir('playbooks', { recursive: true })).filter(
  f => f.endsWith('.yml') && !f.startsWith('common/'),
);
const examples = modules.flatMap(m => m.examples.map((e, i) => [`${m.name} ${i + 1}: ${e.title}`, e.yaml] as const));
// The test that runs these examples also lints them.
const run = (await readExamples()).flatMap(({ name, files }) =>
  files.map(file => [`${name}/${file.name}`, file.text] as const),
);

async function printed(path: string, readFileOf: (path: string) => string | undefined): Promise<string> {
  // The folders that examples name have one file.
  const list = (folder: string) => (folder.endsWith('_vars') ? undefined : [{ name: 'some.yml', isFolder: false }]);
  const varsFolders = { readFile: readFileOf, list };
  const found = await lint([path], { readFile: readFileOf, varsFolders, modules: byName, validators });
  return renderDiagnostics(found, { colour: false });
}

describe("our playbooks and examples pass lint and the editor's schema", () => {
  // test/lint/shipped.test.ts lints these.
  test.each(shipped)('playbooks/%s', async name => {
    const path = `playbooks/${name}`;
    accepts(parse(await readFile(path, 'utf8'), { version: '1.2', merge: true }));
    expect(accepts.errors ?? []).toEqual([]);
  });

  test.each(examples)('%s', async (_title, yaml) => {
    expect(await printed('tasks.yml', path => (path === 'tasks.yml' ? yaml : 'etcd_port: 2379\n'))).toBe('');
    accepts(parse(yaml, { version: '1.2' }));
    expect(accepts.errors ?? []).toEqual([]);
    expect(acceptsTasks(parse(yaml, { version: '1.2' }))).toBe(true);
  });
});

test.each(run.filter(([name]) => /(playbook|tasks\/\w+|look)\.yml$/.test(name)))(
  'docs/examples/%s is valid',
  (_name, yaml) => {
    accepts(parse(yaml, { version: '1.2' }));
    expect(accepts.errors ?? []).toEqual([]);
  },
);

describe('the schema of playbooks', () => {
  const wrong = [
    '- hosts: a\n  taks: []',
    '- hosts: a\n  tasks:\n    - ping:\n      debug: { msg: x }',
    '- hosts: a\n  tasks:\n    - name: nothing',
    '- hosts: a\n  tasks: []\n- ping:',
    '- ping:\n  ansible.builtin.debug:',
    '- etcdctl_member: { name: a, state: votr }',
    '- systemd_check: { unit: etcd, timeout: soon }',
    '- file: /etc',
    '- comand: x',
    '- command: x\n  retries: many',
    '- command: { cmd: x, chdr: y }',
    '- command: { cmd: x, repeatable: 3 }',
    '- block: []\n  register: x',
    '- import_tasks: a.yml\n  loop: [1]',
    '- include_tasks: { fil: a.yml }',
    '- hosts: a\n  params: { b: { type: text } }\n  tasks: []',
    '- lineinfile: { path: /a, line: b, state: presnt }',
    '- cmsh_overlay: { overlays: [{ name: a, nodes_absent: node003 }] }',
    '- cmsh_overlay: { overlays: [{ name: a, priority: "500" }] }',
    '- ansible.builtin.linefile: { path: /a }',
  ];
  test.each(wrong)('does not accept %j', yaml => expect(accepts(parse(yaml))).toBe(false));

  test.each([
    '- lineinfile: { dest: /a, line: b, create: yes, state: "{{ a }}" }',
    '- ansible.builtin.apt: name=a update_cache=yes',
    '- mount: { path: /a, state: mounted }\n  when: a',
    '- community.general.ini_file: { path: /a, section: b }',
    '- acme.tools.put: { a: 1 }',
  ])('accepts modules of Ansible: %s', yaml => {
    accepts(parse(yaml));
    expect(accepts.errors ?? []).toEqual([]);
  });

  test('accepts an expression where a number, a boolean or one of several words is wanted', () => {
    expect(accepts(parse('- command: { cmd: x, repeatable: "{{ a }}" }\n  retries: "{{ b }}"'))).toBe(true);
  });
});

describe('the schemas that others rely on', () => {
  test('keep their names and versions', () => {
    const ids = Object.keys(schemas)
      .filter(isSchemaName)
      .map(name => publishedSchema(name, [], SHIPPED).$id);
    expect(ids).toEqual([
      'urn:quorate:schema:playbook:1',
      'urn:quorate:schema:tasks:1',
      'urn:quorate:schema:inventory:1',
      'urn:quorate:schema:argument-specs:1',
      'urn:quorate:schema:test:1',
      'urn:quorate:schema:config:1',
      'urn:quorate:schema:lint:1',
      'urn:quorate:schema:journal:1',
      'urn:quorate:schema:status:1',
    ]);
  });

  test.each(shipped.filter(name => name.includes('/')))('the schema of tasks accepts playbooks/%s', async name => {
    acceptsTasks(parse(await readFile(`playbooks/${name}`, 'utf8'), { version: '1.2', merge: true }));
    expect(acceptsTasks.errors ?? []).toEqual([]);
  });

  test('the schema of tasks rejects plays, and accepts the keywords of handlers', () => {
    expect(acceptsTasks(parse('- hosts: a\n  tasks: [command: x]'))).toBe(false);
    expect(acceptsTasks(parse('- command: x\n  listen: restarts'))).toBe(true);
    expect(acceptsTasks(parse('- command: x\n  listen: restarts\n  nonsense: 1'))).toBe(false);
  });

  test.each([
    ['{ node: { type: str, required: true, choices: [a, b] } }', true],
    ['{ list: { type: list, elements: dict, options: { a: { type: int } } } }', true],
    ['{ node: { type: text } }', false],
    ['{ node: { requird: true } }', false],
    ['{ list: { options: { a: { type: text } } } }', false],
  ])('the schema of argument specs: %s', (options, isRight) => {
    expect(acceptsSpecs(parse(`argument_specs:\n  main:\n    options: ${options}`))).toBe(isRight);
  });
});

test('the generated validators agree with freshly compiled ones', async () => {
  const text = await compiledValidators(modules);
  const { validators: generated } = await import(`data:text/javascript,${encodeURIComponent(text)}`);
  for (const { name } of modules) {
    for (const value of [{}, { nonsense: 1 }, { name: 3, state: 'x' }, null]) {
      expect(generated.module(name)(structuredClone(value))).toEqual(validators.module(name)(structuredClone(value)));
    }
  }
  expect(() => generated.module('nothing')).toThrow('npm run generate');
});
