// The schemas in the editor's own server: yaml-language-server, driven through its protocol, with files as `quorate new` writes them.
import { mkdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Site, site } from '../support/cli.ts';
import { type Editor, editor } from '../support/language-server.ts';

let here: Site;
let open: Editor;
let line = '';

beforeAll(async () => {
  here = await site();
  expect(await here.quorate('new', 'playbook', 'mine')).toMatchObject({ exitCode: 0 });
  expect(await here.quorate('new', 'role', 'mine')).toMatchObject({ exitCode: 0 });
  line = await schemaLineOf('mine.yml');
  open = await editor(here.folder);
});
afterAll(async () => {
  await open.close();
  await here.remove();
});

const text = (file: string) => readFile(join(here.folder, file), 'utf8');
async function schemaLineOf(file: string): Promise<string> {
  return `${(await text(file)).split('\n')[0]}\n`;
}
const playbook = (...lines: string[]) => `${line}- hosts: all\n  tasks:\n    ${lines.join('\n    ')}\n`;

describe('in a playbook, the editor', () => {
  test('reports no problem in the output of `quorate new`', async () => {
    expect(line).toBe('# yaml-language-server: $schema=.schemas/playbook.schema.json\n');
    for (const file of [
      'mine.yml',
      'hosts.yml',
      'roles/mine/tasks/main.yml',
      'roles/mine/handlers/main.yml',
      'roles/mine/meta/argument_specs.yml',
    ]) {
      expect([file, await open.findings(file, await text(file))]).toEqual([file, []]);
    }
  });

  test('offers the parameters of a module', async () => {
    const offered = await open.completions('mine.yml', playbook('- etcdctl_member:', '    ¦'));
    expect(offered).toEqual(expect.arrayContaining(['name', 'peer_url', 'state', 'cacert']));
    expect(offered).not.toContain('hosts');
  });

  test('offers the values of an enumeration', async () => {
    const offered = await open.completions('mine.yml', playbook('- etcdctl_member:', '    state: ¦'));
    expect(offered).toEqual(['learner', 'voter', 'absent']);
  });

  test('offers only supported modules, keywords and kinds of step at the start of a task', async () => {
    const offered = await open.completions('mine.yml', playbook('- ¦'));
    expect(offered).toEqual(expect.arrayContaining(['etcd_health', 'register', 'block', 'include_role', 'meta']));
    expect(offered.filter(label => /^with_|^ansible\.builtin\.|^local_action$/.test(label))).toEqual([]);
  });

  test('offers the names of procedures, and the inputs of the one that is called', async () => {
    const names = await open.completions('mine.yml', playbook('- include_procedure: ¦'));
    expect(names).toEqual(expect.arrayContaining(['add-member', 'defragment']));
    const call = playbook('- include_procedure: defragment', '  inputs:', '    ¦');
    const inputs = await open.completions('mine.yml', call);
    expect(inputs).toEqual(expect.arrayContaining(['full_at', 'keep']));
    expect(inputs).not.toContain('node');
  });

  test('offers `hosts` and `import_playbook` at the start of a play', async () => {
    const offered = await open.completions('mine.yml', `${line}- ¦\n`);
    expect(offered).toEqual(expect.arrayContaining(['hosts', 'import_playbook']));
  });

  test.each([
    ['a module', ['- etcdctl_mem¦ber:', '    state: voter'], /Adds a member[\s\S]*```yaml\n- etcdctl_member:/],
    ['a parameter', ['- etcdctl_member:', '    sta¦te: voter'], /`learner`: [\s\S]*Allowed Values:[\s\S]*`absent`/],
    ['a keyword', ['- command: x', '  reg¦ister: y'], /The variable that stores the result/],
    ['a keyword with examples', ['- command: x', '  loo¦p: [1]'], /once for each item[\s\S]*Example[\s\S]*node001/],
  ])('shows the documentation of %s', async (_, lines, says) => {
    expect(await open.hover('mine.yml', playbook(...lines))).toMatch(says);
  });

  test.each([
    ['a value outside an enumeration', ['- etcdctl_member:', '    state: votr'], /^5: .*"learner", "voter", "absent"/],
    ['an unknown parameter', ['- command:', '    cmd: x', '    chdr: y'], /^6: Property chdr is not allowed/],
    ['an unknown procedure', ['- include_procedure: defrag'], /^4: .*"defragment"/],
    [
      'an unknown input',
      ['- include_procedure: defragment', '  inputs: { kep: 3 }'],
      /^5: Property kep is not allowed/,
    ],
    ['a missing input', ['- include_procedure: add-member', '  inputs: { keep: 3 }'], /Missing property "node"/],
    [
      'an input of the wrong type',
      ['- include_procedure: defragment', '  inputs: { keep: [3] }'],
      /^5: Incorrect type/,
    ],
    ['a missing parameter', ['- copy: { content: x }'], /Missing property "dest"/],
    ['an unknown parameter of a module of Ansible', ['- lineinfile: { pth: /a }'], /Property pth is not allowed/],
    ['an unknown keyword', ['- command: x', '  notfy: y'], /^5: Property notfy is not allowed/],
  ])('reports %s', async (_, lines, says) => {
    expect(await open.findings('mine.yml', playbook(...lines))).toEqual([expect.stringMatching(says)]);
  });

  test('accepts an expression where one of several words, a number or a boolean is wanted', async () => {
    const lines = [
      '- etcdctl_member: { name: a, state: "{{ wanted }}" }',
      '  retries: "{{ n }}"',
      '- { include_procedure: add-member, inputs: { node: node003, keep: "{{ n }}" } }',
      '- { copy: { content: x }, args: { dest: /a } }',
      '- file: { dest: /a }',
      '- ansible.builtin.command: { cmd: x, repeatable: "{{ again }}" }',
    ];
    expect(await open.findings('mine.yml', playbook(...lines))).toEqual([]);
  });
});

describe('in the other files', () => {
  test('the editor reports an invalid task, and a play, in a file of tasks', async () => {
    const file = 'roles/mine/tasks/main.yml';
    const schema = await schemaLineOf(file);
    expect(await open.findings(file, `${schema}- stat: { pth: /etc }\n`)).toContainEqual(
      expect.stringMatching(/pth is not allowed/),
    );
    expect(await open.findings(file, `${schema}- hosts: all\n`)).toContainEqual(
      expect.stringMatching(/hosts is not allowed/),
    );
  });

  test('the editor reports an unknown key of a host in an inventory', async () => {
    const schema = await schemaLineOf('hosts.yml');
    const wrong = `${schema}all:\n  hosts:\n    a: { adress: 10.0.0.1 }\n`;
    expect(await open.findings('hosts.yml', wrong)).toEqual([
      expect.stringMatching(/^4: Property adress is not allowed/),
    ]);
    const below = `${schema}all:\n  children:\n    racks:\n      children:\n        first: { hosts: { a: { adress: x } } }\n        second:\n`;
    expect(await open.findings('hosts.yml', below)).toEqual([
      expect.stringMatching(/^6: Property adress is not allowed/),
    ]);
  });

  test('the editor offers the keys of an inventory group at any depth', async () => {
    const schema = await schemaLineOf('hosts.yml');
    const offered = await open.completions(
      'hosts.yml',
      `${schema}all:\n  children:\n    racks:\n      children:\n        first:\n          ¦\n`,
    );
    expect(offered).toEqual(expect.arrayContaining(['hosts', 'children', 'vars']));
  });

  test('the editor reports an unknown type in argument specs, and marks keys that only Ansible reads', async () => {
    const file = 'roles/mine/meta/argument_specs.yml';
    const options = (lines: string) => `argument_specs:\n  main:\n    options:\n      node: { ${lines} }\n`;
    const schema = await schemaLineOf(file);
    expect(await open.findings(file, schema + options('type: text'))).toEqual([expect.stringMatching(/^5: .*"str"/)]);
    expect(await open.findings(file, schema + options('requird: true'))).toEqual([
      expect.stringMatching(/requird is not allowed/),
    ]);
    expect(await open.findings(file, schema + options('aliases: [host]'))).toEqual([
      expect.stringMatching(/nothing comes of it/),
    ]);
  });
});

test('the editor also finds a schema by a relative path', async () => {
  await mkdir(join(here.folder, 'node_modules'));
  await symlink(fileURLToPath(new URL('../..', import.meta.url)), join(here.folder, 'node_modules/quorate'));
  const relative = '# yaml-language-server: $schema=../node_modules/quorate/schemas/tasks.schema.json\n';
  expect(await open.findings('ops/a.yml', `${relative}- stat: { path: /etc }\n`)).toEqual([]);
  expect(await open.findings('ops/a.yml', `${relative}- comand: x\n`)).toEqual(['2: Property comand is not allowed.']);
});

test('the language server has made no network request', () => {
  expect(open.reached()).toBe(0);
});
