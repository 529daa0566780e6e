// The published schemas must accept every playbook in which lint finds no error.
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { parse, parseDocument } from 'yaml';
import { hasErrors } from '../../src/core/diagnostic.ts';
import { validators } from '../../src/generated/validators.js';
import {
  blockKeywords,
  handlerKeywords,
  importKeywords,
  importPlaybookKeywords,
  includeKeywords,
  includeRoleKeywords,
  type Keywords,
  loopControlKeywords,
  playKeywords,
  roleEntryKeywords,
  taskKeywords,
} from '../../src/language/syntax/keywords.ts';
import { lint } from '../../src/lint/lint.ts';
import { modules } from '../../src/modules/index.ts';
import { publishedSchema } from '../../src/reference/schemas.ts';
import { writtenSchema } from '../../src/sdk/custom/params.ts';
import { foldersOf } from '../support/playbook-world.ts';
import { fixedTest, shareOf } from '../support/sweeps.ts';

const world = { modules: new Map(modules.map(module => [module.name, module])), validators, shipped: 'playbooks' };
const read = (path: string): string | undefined =>
  existsSync(path) && statSync(path).isFile() ? readFileSync(path, 'utf8') : undefined;

const shippedFolders = foldersOf(
  Object.fromEntries(globSync('playbooks/**/*.yml').map(path => [path, read(path) ?? ''])),
);

/** With Ajv's default options; a warning counts as a failure. */
function load(path: string) {
  const fail = (message: unknown): never => expect.fail(`${path}: ${message}`);
  return new Ajv2020({ logger: { log: fail, warn: fail, error: fail } }).compile(JSON.parse(read(path) ?? ''));
}

const accepts = load('schemas/playbook.schema.json');

fixedTest.each(globSync('schemas/**/*.json'))(
  '%s loads in a strict validator',
  path => {
    expect(load(path)).toBeTypeOf('function');
  },
  60_000,
);

describe('the schemas for validators reject what the schema for editors rejects', () => {
  const forEditors = publishedSchema('playbook', modules, { playbooks: 'playbooks', isForEditors: true });
  const editorAccepts = new Ajv2020({ strict: false }).compile(forEditors);
  const acceptsTasks = load('schemas/tasks.schema.json');

  fixedTest.each([
    '{ include_procedure: add-membr, inputs: { node: node003 } }',
    'include_procedure: add-member',
    '{ include_procedure: add-member, inputs: { node: node003, evn: true } }',
    '{ include_procedure: add-member, inputs: { node: node003, even: [true] } }',
    'systemd_check: { unit: etcd, stat: active }',
    'ansible.builtin.lineinfile: { path: /a, line: b, loop: [a] }',
    'ansible.posix.sysctl: { name: a, when: b }',
  ])('%s', text => {
    const task = parse(text);
    const verdicts = [editorAccepts(play(task)), accepts(play(task)), acceptsTasks([task])];
    expect(verdicts).toEqual([false, false, false]);
  });

  fixedTest.each([
    'systemd_check: { state: active }',
    'ansible.builtin.template: { src: a }',
    '{ block: [ping: ], rescue: [{ block: [template: { src: a }] }] }',
  ])('except in a file of tasks, whose play may have defaults: %s', text => {
    const task = parse(text);
    expect([editorAccepts(play(task)), accepts(play(task)), acceptsTasks([task])]).toEqual([false, false, true]);
  });

  fixedTest.each([
    'lineinfile: { path: /a, lin: b }',
    'ansible.posix.sysctl: { nme: a }',
    'community.general.ini_file: { path: /a, backup: perhaps }',
  ])('except what a newer version of the module may take: %s', text => {
    const task = parse(text);
    expect([editorAccepts(play(task)), accepts(play(task)), acceptsTasks([task])]).toEqual([false, true, true]);
  });

  fixedTest('except a choice that a newer collection has', () => {
    expect(accepts(play({ 'community.general.nmcli': { conn_name: 'ib0', state: 'up' } }))).toBe(true);
  });
});

fixedTest('every sound playbook and file of tasks in the repository is valid', async () => {
  const lists = globSync('{playbooks,docs,test,bench}/**/*.yml').flatMap(path => {
    const document = parseDocument(read(path) ?? '', { merge: true, logLevel: 'silent' });
    const value: unknown = document.errors.length === 0 && document.toJS();
    return Array.isArray(value) ? [{ path, value }] : [];
  });
  const rejected: string[] = [];
  for (const { path } of lists.filter(({ value }) => !accepts(value))) {
    const findings = await lint([path], { ...world, strict: true, readFile: read });
    // In a task whose failure is handled, a wrong module or parameter is only a warning.
    const isWrong = findings.some(({ code }) => /^(?:unknown-(?:module|parameter)|invalid-value)$/.test(code));
    if (!hasErrors(findings) && !isWrong) rejected.push(path);
  }
  expect(lists.length).toBeGreaterThan(200);
  expect(rejected).toEqual([]);
});

const others = new Map([
  ['a', '- ping:\n'],
  ['tasks.yml', '- ping:\n'],
  ['other.yml', '- hosts: all\n  tasks: [ping: ]\n'],
  ['roles/a/tasks/main.yml', '- ping:\n'],
]);

async function isSound(text: string): Promise<boolean> {
  return !hasErrors(
    await lint(['play.yml'], {
      ...world,
      strict: true,
      varsFolders: shippedFolders,
      readFile: path => (path === 'play.yml' ? text : (others.get(path) ?? read(path))),
    }),
  );
}

/** The playbooks that the schema rejects although lint accepts them. */
async function wronglyRejected(playbooks: readonly unknown[]): Promise<readonly string[]> {
  const rejected: string[] = [];
  for (const playbook of playbooks.filter(one => !accepts(one))) {
    const text = JSON.stringify(playbook);
    if (await isSound(text)) rejected.push(text);
  }
  return rejected;
}

const scalars = [null, true, 1, 1.5, '', 'a', '30', 'yes', '{{ omit }}', '{% if 1 %}1{% endif %}'];
const values = [...scalars, [], ['a'], [2], [['a']], [{ a: 1 }], {}, { a: 1 }];
const play = (task: object) => [{ hosts: 'all', tasks: [task] }];

describe('with a value of each kind, the schema accepts what lint accepts', () => {
  fixedTest.each<[string, Keywords, (given: object) => unknown]>([
    ['a play', playKeywords, given => [{ hosts: 'all', tasks: [{ ping: null }], ...given }]],
    ['an imported playbook', importPlaybookKeywords, given => [{ import_playbook: 'other.yml', ...given }]],
    ['a role', roleEntryKeywords, given => [{ hosts: 'all', roles: [{ role: 'a', ...given }] }]],
    ['a task', taskKeywords, given => play({ ping: null, ...given })],
    [
      'a handler',
      { listen: handlerKeywords.listen },
      given => [{ hosts: 'all', handlers: [{ ping: null, ...given }] }],
    ],
    ['a block', blockKeywords, given => play({ block: [{ ping: null }], ...given })],
    ['an include', includeKeywords, given => play({ include_tasks: 'tasks.yml', ...given })],
    ['an import', importKeywords, given => play({ import_tasks: 'tasks.yml', ...given })],
    ['an included role', includeRoleKeywords, given => play({ include_role: { name: 'a' }, ...given })],
    ['a loop', loopControlKeywords, given => play({ ping: null, loop: [1], loop_control: given })],
  ])('keywords of %s', async (_, keywords, around) => {
    const playbooks = Object.keys(keywords).flatMap(key => values.map(value => around({ [key]: value })));
    expect(await wronglyRejected(playbooks)).toEqual([]);
  });

  test('inputs of a shipped playbook', async () => {
    const inputs = ['node', 'even', 'stable_for', 'api_hosts'].flatMap(key =>
      values.map(value => ({ node: 'node003', [key]: value })),
    );
    const playbookOf = (given: unknown) => [
      { hosts: 'headnode', tasks: [{ include_procedure: 'add-member', inputs: given }] },
    ];
    const sample = shareOf([...values, ...inputs], { every: 5, turn: 0 });
    expect(await isSound(JSON.stringify(playbookOf({ node: 'node003' })))).toBe(true);
    expect(await wronglyRejected(sample.map(playbookOf))).toEqual([]);
  });

  fixedTest.each(modules)('parameters of $name', async ({ name, params, examples }) => {
    const tasks: readonly Record<string, unknown>[] = examples.flatMap(({ yaml }) => parse(yaml));
    const example = tasks.map(task => task[name]).find(given => typeof given === 'object');
    const maps = Object.keys(writtenSchema(params).properties ?? {}).flatMap(key =>
      values.map(value => ({ ...example, [key]: value })),
    );
    expect(await wronglyRejected([...values, ...maps].map(given => play({ [name]: given })))).toEqual([]);
  });
});

fixedTest('rarely used forms pass both lint and the schema', async () => {
  const text = `
- hosts: localhost
  user: root
  vars:
  module_defaults:
    systemd_check: { unit: etcd }
  tasks:
    - systemd_check: { state: active }
    - file: path=/srv/x state=directory
    - etcdctl_member:
      args: { name: node003, state: absent }
    - local_action: command uptime
    - systemd_check: { unit: etcd, timeout: '30' }
    - systemd_check: { unit: etcd, state: '{% if check_mode %}active{% else %}inactive{% endif %}' }
    - ansible.builtin.include_tasks: tasks.yml
      with_items: [1]
    - include_tasks: tasks.yml
      args: { apply: { run_once: true } }
    - import_role: { name: a }
      args: { tasks_from: main }
    - ansible.legacy.ping:
- ansible.builtin.import_playbook: other.yml
`;
  expect(await isSound(text)).toBe(true);
  accepts(parse(text));
  expect(accepts.errors).toBeNull();
  expect(accepts(play({ ping: null, connection: 'network_cli' }))).toBe(true);
  expect(accepts(play({ docker_image: { name: 'a' } }))).toBe(true);
});
