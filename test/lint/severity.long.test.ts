// The rule for errors: only what is proven wrong fails lint.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type Files, play, playbook, project } from '../support/lint-project.ts';

const WHEN = 'when: inventory_hostname == "a"';
const PARAMS = 'params: { etcd_cluster: { type: string, default: a } }';

const wrong: readonly [string, Files][] = [
  ['invalid-value', playbook('', 'apt: { name: a, state: installed }')],
  ['file-not-found', playbook('', 'include_tasks: gone.yml')],
  ['file-not-found', playbook('', `{ import_tasks: gone.yml, ${WHEN} }`)],
  ['file-not-found', playbook('', 'template: { src: gone.j2, dest: /a }')],
  ['file-not-found', playbook('roles: [gone]', 'ping:')],
  ['unknown-module', playbook('', `{ debgu: { msg: a }, ${WHEN} }`)],
  ['unknown-module', playbook('', 'frobnicate:')],
  ['unknown-parameter', playbook('', 'file: { path: /a, mdoe: "0600" }')],
  ['unknown-parameter', playbook('', `{ etcd_health: { nonsense: 1 }, ${WHEN} }`)],
  ['unknown-filter', playbook('', 'debug: { msg: "{{ 1 | nosuch }}" }')],
  ['unknown-keyword', playbook('', `{ ping: , regster: a, ${WHEN} }`)],
  ['invalid-value', playbook('strategy: lineer', 'ping:')],
];

const unsupported: readonly [string, Files][] = [
  ['invalid-value', playbook('strategy: mitogen_linear', 'ping:')],
  ['invalid-value', playbook('connection: winrm', 'ping:')],
  ['invalid-value', playbook('module_defaults: { group/aws: { region: a } }', 'ping:')],
  ['invalid-value', playbook('roles: ["{{ which }}"]', 'ping:')],
  ['invalid-value', playbook('serial: []', 'ping:')],
  ['invalid-value', playbook('', '{ set_fact: , args: "{{ {} }}" }')],
  ['invalid-value', playbook('', `debug: { msg: "{{ lookup('file', '{{ playbook_dir }}/a') }}" }`)],
  ['unknown-parameter', playbook('', 'reboot: { search_paths: [/sbin] }')],
  ['unknown-parameter', { ...playbook('', 'template: { src: a.j2, dest: /a, remote_src: false }'), 'a.j2': 'a' }],
  ['unknown-parameter', playbook('', 'fetch: { src: /a, dest: a, recursive: true }')],
  ['type-mismatch', playbook('', `debug: { msg: "{{ '1mo' | community.general.to_days(month=28) }}" }`)],
  [
    'include-loop',
    {
      ...playbook('roles: [web]', '{ ping: , notify: again }'),
      'roles/web/tasks/main.yml': '- ping:',
      'roles/web/handlers/main.yml': '- { name: again, include_tasks: ../tasks/main.yml }',
    },
  ],
  ['invalid-value', playbook('', 'ping: ""')],
  ['unknown-keyword', { 'site.yml': `${play('', 'ping:')}- include: other.yml\n` }],
  ['invalid-value', playbook('', 'file: { path: "/a\\n", state: absent }')],
  ['invalid-value', playbook('serial: true', 'ping:')],
  ['type-mismatch', playbook('', `debug: { msg: "{{ groups.keys() - ['all'] }}" }`)],
  ['unknown-module', playbook('', 'community.general.shutdown:')],
  ['unknown-keyword', { ...playbook('', '{ import_tasks: a.yml, changed_when: false }'), 'a.yml': '- ping:' }],
  ['unknown-parameter', { ...playbook('', 'wait_for: { port: 80, send: a }'), 'library/wait_for.py': '' }],
  ['expression-syntax', playbook('', '{ ping: , name: "Show {{ .Kind }}" }')],
  ['undefined-name', playbook('', 'debug: { msg: "{{ lipsum() }}" }')],
  ['empty-playbook', playbook('', 'block: []')],
  ['file-not-found', { 'site.yml': '- import_playbook: acme.site.all' }],
];

const notChecked: readonly [string, Files][] = [
  ['file-not-found', playbook('roles: [acme.ntp]', 'ping:')],
  ['file-not-found', playbook('', 'copy: { src: id_rsa, dest: /a, mode: "0600" }')],
  [
    'file-not-found',
    { ...playbook('handlers: [import_tasks: roles/ntp/handlers/main.yml]', 'ping:'), '.gitmodules': '' },
  ],
  ['file-not-found', { ...playbook('roles: [ntp]', 'ping:'), 'elsewhere/ntp/tasks/main.yml': '- ping:' }],
  ['file-not-found', { ...playbook('vars_files: [secrets.yml]', 'ping:'), 'secrets.yml.example': 'a: 1' }],
  ['file-not-found', playbook('', `{ include_tasks: gone.yml, ${WHEN} }`)],
  ['file-not-found', playbook('', '{ block: [ping: ], rescue: [include_tasks: gone.yml] }')],
  ['unknown-module', { ...playbook('', 'frobnicate:'), 'tools/plugins/modules/frobnicate.py': '' }],
  ['file-not-found', { ...playbook('', 'import_tasks: clone/tasks/a.yml'), 'tasks/a.yml': '- ping:' }],
  ['unknown-filter', playbook('', `{ debug: { msg: "{{ 1 | nosuch }}" }, ${WHEN} }`)],
  ['not-checked', playbook('', 'include_tasks: "{{ group_names[0] }}.yml"')],
];

const unproven: readonly [string, Files][] = [
  ['invalid-value', playbook('', 'file: { path: [/a, /b], state: absent }')],
  [
    'unknown-keyword',
    {
      ...playbook('roles: [web]', 'ping:'),
      'roles/web/meta/argument_specs.yml': 'argument_specs: { main: { options: { port: { requried: true } } } }',
    },
  ],
  ['unknown-parameter', playbook('', `{ file: { path: /a, mdoe: "0600" }, ${WHEN} }`)],
  ['type-mismatch', playbook('', `debug: { msg: "{% if group_names %}{{ 'a' + 1 }}{% endif %}" }`)],
  ['type-mismatch', playbook('', `debug: { msg: "{{ 'a' + 1 if group_names else 0 }}" }`)],
  [
    'type-mismatch',
    {
      ...playbook('roles: [web]', 'ping:'),
      'roles/web/defaults/main.yml': 'port: 80',
      'roles/web/tasks/main.yml': `- debug: { msg: "{{ 'a' + port }}" }`,
    },
  ],
];

test.each(wrong)('%#: a proven mistake is the error %s', async (code, files) => {
  const { lint } = await project(files);
  expect(await lint('site.yml', '--no-strict')).toEqual({ findings: [`error ${code}`], exitCode: 3 });
});

describe.each([
  ['unsupported', unsupported],
  ['not-checked', notChecked],
  [undefined, unproven],
])('a doubtful finding (%s)', (kind, cases) => {
  test.each(cases)('%#: %s is a warning, and an error with --strict', async (code, files) => {
    const { lint } = await project(files);
    expect(await lint('site.yml')).toEqual({ findings: [`warning ${kind ?? code}`], exitCode: 0 });
    expect(await lint('site.yml', '--strict')).toEqual({ findings: [`error ${code}`], exitCode: 3 });
  });
});

test.each(unsupported)('%#: a run refuses the unsupported %s, even if a comment accepts it', async (code, files) => {
  const text = files['site.yml']?.replaceAll('\n', ' # quorate-ignore unsupported: for Ansible\n') ?? '';
  const { quorate } = await project({ ...files, 'site.yml': text });
  const said = await quorate('run', 'site.yml', '--syntax-check');
  expect(said).toMatchObject({ exitCode: 3, stderr: expect.stringContaining(`[${code}]`) });
});

test('`params` make a playbook strict, unless the setting says otherwise', async () => {
  const { lint, write } = await project(playbook(`${PARAMS}\n  connection: winrm`, 'ping:'));
  expect((await lint('site.yml')).findings).toEqual(['error invalid-value']);
  await write('quorate.yml', 'strict: false');
  expect((await lint('site.yml')).findings).toEqual(['warning unsupported']);
  expect((await lint('site.yml', '--strict')).findings).toEqual(['error invalid-value']);
});

test('the summary counts each place that was not checked', async () => {
  const { quorate } = await project(playbook('roles: [acme.a, acme.b, acme.c]', 'ping:'));
  expect((await quorate('lint', '.')).stdout).toBe('1 file checked: 0 errors, 1 warning, 3 not checked');
});

test('a variable that another file of the project sets is not reported', async () => {
  const files = playbook('', 'debug: { msg: "{{ site_name }} {{ nowhere }}" }');
  const { quorate } = await project({ ...files, 'inventories/north/group_vars/all.yml': 'site_name: north' });
  expect((await quorate('lint', '.')).stderr.match(/^warning.*/gm)).toEqual([expect.stringContaining('`nowhere`')]);
});

test('a minor warning is shown only if the playbook is strict, or `rules` asks for it', async () => {
  const tasks = [`{ command: uptime, register: up, ${WHEN} }`, 'debug: { msg: "{{ up.rc }}" }'];
  const { lint, write } = await project(playbook('', ...tasks));
  expect((await lint('site.yml')).findings).toEqual([]);
  expect((await lint('site.yml', '--strict')).findings).toEqual(['warning unsure-result']);
  await write('quorate.yml', 'rules: { unsure-result: warning }');
  expect((await lint('site.yml')).findings).toEqual(['warning unsure-result']);
});

test('a project for Ansible gets no advice on style, but --fix still applies it', async () => {
  const files = playbook('become: yes', 'command: systemctl restart sshd');
  const { lint, quorate } = await project({ ...files, 'ansible.cfg': '' });
  expect((await lint('.')).findings).toEqual([]);
  expect((await lint('.', '--strict')).findings).toEqual(['warning boolean-string', 'warning command-for-module']);
  expect((await quorate('lint', '.', '--fix')).stdout).toContain('yes → true');
});

test('the test of a role can use it under any name', async () => {
  const { lint } = await project({ 'tests/test.yml': play('roles: [clone]', 'ping:'), 'tasks/main.yml': '- ping:' });
  expect(await lint('.')).toEqual({ findings: [], exitCode: 0 });
});

test('a missing role in a sample playbook is reported only if that file is named explicitly', async () => {
  const { lint } = await project({ 'docs/sample.yml': play('roles: [acme.ntp]', 'ping:') });
  expect((await lint('.')).findings).toEqual([]);
  expect((await lint('docs/sample.yml', '.')).findings).toEqual(['warning not-checked']);
});

test('a file of variables that is a template is not taken for broken YAML', async () => {
  const { lint } = await project({
    ...playbook('', 'ping:'),
    'app/vars/main.yml': 'a: 1\n{% set b = {\n"c": 1 } %}\n',
  });
  expect((await lint('.')).findings).toEqual([]);
});

test('the result of an include in a loop has more than `results`', async () => {
  const tasks = ['{ include_tasks: a.yml, loop: [1], register: done }', 'debug: { msg: "{{ done.msg }}" }'];
  const { lint } = await project({ ...playbook('', ...tasks), 'a.yml': '- ping:' });
  expect((await lint('site.yml')).findings).toEqual([]);
});

test('the source of a collection finds its own roles', async () => {
  const { lint } = await project({
    ...playbook('roles: [acme.site.web]', 'ping:'),
    'galaxy.yml': 'namespace: acme\nname: site\n',
    'roles/web/tasks/main.yml': '- ping:',
  });
  expect((await lint('site.yml')).findings).toEqual([]);
});

test.each(['', 'roles: [web]'])('%#: a file that only a computed include can name is checked', async roles => {
  const { lint } = await project({
    ...playbook(roles, 'ping:'),
    'roles/web/tasks/main.yml': '- include_tasks: "{{ ansible_os_family }}.yml"',
    'roles/web/tasks/Debian.yml': '- debgu:',
  });
  expect(await lint('.')).toEqual({ findings: ['error unknown-module'], exitCode: 3 });
});

test('broken YAML in the handlers of a role is an error', async () => {
  const { lint } = await project({
    ...playbook('roles: [web]', 'ping:'),
    'roles/web/tasks/main.yml': '- ping:',
    'roles/web/handlers/main.yml': 'name: a\n  ping:\n- name: b\n',
  });
  expect(await lint('.')).toEqual({ findings: ['error yaml-syntax'], exitCode: 3 });
});

test('lint accepts a file of variables as an argument', async () => {
  const { lint } = await project({ 'site-vars.yml': 'site: north\nport: 2379\n' });
  expect(await lint('site-vars.yml')).toEqual({ findings: [], exitCode: 0 });
});

test('time and memory do not multiply with conditional includes', async () => {
  const includes = Array.from({ length: 1000 }, (_, i) => `{ include_tasks: outer.yml, when: part == ${i} }`);
  const { lint } = await project({
    ...playbook('vars: { family: a, source: b, part: 0 }', ...includes),
    'outer.yml': "- { include_tasks: inner.yml, when: family == 'a' }",
    'inner.yml': "- { command: echo one, register: answer, when: source == 'b' }",
  });
  expect(await lint('site.yml')).toEqual({ findings: [], exitCode: 0 });
});

describe('accepting findings', () => {
  const VOTER = '{ command: "etcdctl member add a --peer-urls=https://a:2380", run_once: true }';

  test.each(wrong)('%#: a baseline accepts the error %s', async (_, files) => {
    const { lint } = await project(files);
    await lint('site.yml', '--write-baseline');
    expect(await lint('site.yml', '--baseline', 'quorate-baseline.json')).toEqual({ findings: [], exitCode: 0 });
  });

  test('a parse error cannot be suppressed', async () => {
    const { lint } = await project(playbook('', 'debug: msg: a # quorate-ignore yaml-syntax: why # noqa: yaml'));
    const { findings, exitCode } = await lint('site.yml', '--write-baseline');
    expect(findings).toContain('error yaml-syntax');
    expect(exitCode).toBe(3);
  });

  test('an accepted error does not hide one that would harm the cluster', async () => {
    const { lint } = await project(playbook('', 'frobnicate: # quorate-ignore unknown-module: installed later', VOTER));
    expect(await lint('site.yml')).toEqual({ findings: ['error voter-added'], exitCode: 3 });
  });

  test.each(['not-checked', 'file-not-found'])('a comment can name %s', async code => {
    const { lint } = await project(playbook(`roles: [acme.ntp] # quorate-ignore ${code}: from Galaxy`, 'ping:'));
    expect((await lint('site.yml')).findings).toEqual([]);
    expect((await lint('site.yml', '--strict')).findings).toEqual([]);
  });

  test.each([
    ['# noqa: command-instead-of-module', ['warning boolean-string']],
    ['# noqa 303 yaml[truthy]', []],
    ['# noqa: yaml', ['warning command-for-module']],
    ['# noqa: no-changed-when', ['warning command-for-module', 'warning boolean-string']],
  ])('%s applies to its whole task, and to no other', async (comment, left) => {
    const task = `name: Restart\n      command: systemctl restart sshd ${comment}\n      become: yes`;
    const { lint } = await project(playbook('', task, '{ ping: , become: no }'));
    expect((await lint('site.yml')).findings).toEqual([...left, 'warning boolean-string']);
  });

  describe.each([
    { version: 1, findings: [] },
    { version: 2, findings: [] },
    { version: 3, rules: ['boolean-string'], findings: [] },
  ])('a baseline of version $version that is older than a rule', baseline => {
    const config = { 'quorate.yml': 'baseline: b.json\nmax_warnings: 0\n', 'b.json': JSON.stringify(baseline) };

    test("shows the rule's warnings, but counts new ones only after the baseline is rewritten", async () => {
      const { lint, quorate, write } = await project({ ...config, ...playbook('connection: winrm', 'ping:') });
      expect(await lint('site.yml')).toEqual({ findings: ['warning unsupported'], exitCode: 0 });
      expect((await quorate('lint', 'site.yml')).stderr).toContain('the limit leaves out 1 warning');
      await lint('site.yml', '--write-baseline');
      await write('site.yml', play('connection: winrm\n  serial: []', 'ping:'));
      expect(await lint('site.yml')).toEqual({ findings: ['warning unsupported'], exitCode: 3 });
    });

    test.each(['{ ping: , become: yes }', VOTER])('still fails for %s', async task => {
      const { lint } = await project({ ...config, ...playbook('', task) });
      expect((await lint('site.yml')).exitCode).toBe(3);
    });
  });

  test('--fix keeps the rules of the baseline', async () => {
    const { lint, write, folder } = await project(playbook('', '{ ping: , become: yes }'));
    const read = async () => JSON.parse(await readFile(join(folder, 'quorate-baseline.json'), 'utf8'));
    await lint('site.yml', '--write-baseline');
    await write('quorate-baseline.json', JSON.stringify({ ...(await read()), rules: ['boolean-string'] }));
    await write('site.yml', play('', '{ ping: , become: yes }', '{ ping: , become: no }'));
    await lint('site.yml', '--fix', '--baseline', 'quorate-baseline.json');
    expect((await read()).rules).toEqual(['boolean-string']);
  });
});
