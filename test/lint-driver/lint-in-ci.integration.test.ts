// CI pipelines rely on an exit code that reflects the findings, and on reports that their tools can read.
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { quorate } from '../support/lint-command.ts';

const play = (task: string): string => `- hosts: all\n  tasks:\n    - ${task}\n`;
const SOUND = play('ping:');
const WARNING = play('ping:\n      become: yes');
const BROKEN = play('debgu: { msg: hi }');

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-ci-'));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
}

const lint = (...words: string[]) => quorate(['lint', ...words], folder, process.env);
const report = async (format: string, ...words: string[]) =>
  JSON.parse((await lint('--format', format, ...words)).stdout);
const git = (...words: string[]) => execa('git', words, { cwd: folder });

describe('the exit code of lint', () => {
  test.each([
    [SOUND.replace('hosts', 'host'), 'plays/b.yml:1:3'],
    [`${play('command: !unsafe kubectl get nodes -o go-template={{.kind}}')}   - ping:\n`, '[yaml-syntax]'],
  ])('a broken playbook in a folder is found: %j', async (text, finding) => {
    await write({ 'plays/a.yml': SOUND, 'plays/b.yml': text });
    expect(await lint('plays')).toMatchObject({ exitCode: 3, stderr: expect.stringContaining(finding) });
  });

  test('a YAML template for another program is not reported as a broken playbook', async () => {
    await write({
      'plays/a.yml': SOUND,
      'plays/files/beat.yml': 'output:\n  hosts: [a]\n{% if debug %}level: 1{% endif %}\n',
    });
    expect((await lint('plays')).exitCode).toBe(0);
  });

  test.each([
    ['name={{ member_name }}\n', 0],
    ['{% if %}\n', 3],
    ['name={{ 1 | nofilter }}\n', 3],
  ])('the template %j gets the same findings whatever its extension', async (text, exitCode) => {
    const using = (src: string) => play(`template: { src: ${src}, dest: /etc/etcd.conf }`);
    await write({ 'a.yml': using('etcd.conf'), 'etcd.conf': text, 'b.yml': using('etcd.j2'), 'etcd.j2': text });
    const [{ code, severity, message }] = (await report('json', 'b.yml')).findings;
    const hint = 'to see the line, add etcd.conf to the paths of this command';
    expect((await report('json', 'a.yml')).findings).toMatchObject([
      { code, severity, message: `etcd.conf, line 1: ${message}`, file: 'a.yml', line: 3, hint },
    ]);
    expect((await report('json', 'a.yml', 'etcd.conf')).findings).toMatchObject([{ code, message, file: 'etcd.conf' }]);
    expect((await lint('a.yml')).exitCode).toBe(exitCode);
  });

  test('custom template delimiters cannot make lint print the contents of a file', async () => {
    const markers = `variable_start_string: 'token=', variable_end_string: ';'`;
    await write({ 'a.yml': play(`template: { src: keys.txt, dest: /a, ${markers} }`), 'keys.txt': 'token=made_up;\n' });
    const { stderr } = await lint('a.yml');
    expect(stderr).toContain('keys.txt, line 1');
    expect(stderr).not.toContain('made_up');
  });

  test.each(['vendor', 'vendor/', './vendor', './vendor/**'])(
    'a broken file does not count with exclude: [%s]',
    async glob => {
      await write({ 'quorate.yml': `exclude: [${glob}]\n`, 'a.yml': SOUND, 'vendor/b.yml': BROKEN });
      expect((await lint('.')).exitCode).toBe(0);
    },
  );

  test('in an excluded role, warnings do not count, also not in a baseline; errors do', async () => {
    const tasks = 'vendor/roles/r/tasks/main.yml';
    await write({ 'a.yml': '- hosts: all\n  roles: [vendor/roles/r]\n', [tasks]: '- ping:\n  become: yes\n' });
    await lint('--write-baseline', '.');
    await write({ 'quorate.yml': 'exclude: [vendor/**]\nmax_warnings: 0\n' });
    expect(await lint('.')).toMatchObject({ exitCode: 0, stderr: '' });
    expect(await lint('.', '--baseline', 'quorate-baseline.json')).toMatchObject({ exitCode: 0, stderr: '' });
    expect((await lint(tasks)).exitCode).toBe(3);
    await write({ [tasks]: '- pnig:\n' });
    expect((await lint('.')).exitCode).toBe(3);
  });

  test.each(['---\n', '', '# none yet\n'])('an empty part of a role is valid: %j', async text => {
    const parts = ['handlers', 'tasks', 'defaults', 'vars', 'meta'].map(part => `roles/r/${part}/main.yml`);
    await write(Object.fromEntries(parts.map(part => [part, text])));
    expect(await lint(...parts)).toMatchObject({ exitCode: 0, stderr: '' });
  });

  test('files that git ignores are skipped, unless they are named or tracked', async () => {
    await write({ '.gitignore': 'venv/\n', 'a.yml': SOUND, 'venv/lib/x/tasks/main.yml': '- nosuch_module: {}\n' });
    await git('init', '--quiet');
    expect((await lint('.')).exitCode).toBe(0);
    expect((await lint('venv')).stderr).toContain('[unknown-module]');
    await git('add', '--force', 'venv');
    expect((await lint('.')).stderr).toContain('[unknown-module]');
  });
});

describe('fixes', () => {
  test('--fix keeps a byte order mark', async () => {
    await write({ 'a.yml': `\ufeff${WARNING}` });
    await lint('--fix', 'a.yml');
    expect(await readFile(join(folder, 'a.yml'), 'utf8')).toBe(`\ufeff${WARNING.replace('yes', 'true')}`);
  });

  test('the patch for a file with CRLF applies', async () => {
    const text = BROKEN.replaceAll('\n', '\r\n');
    await write({ 'a.yml': text });
    await write({ 'p.diff': (await lint('--diff', 'a.yml')).stdout });
    await git('apply', 'p.diff');
    expect(await readFile(join(folder, 'a.yml'), 'utf8')).toBe(text.replace('debgu', 'debug'));
  });
});

describe('reports', () => {
  test('--output creates its folder; if it cannot, the findings are still shown', async () => {
    await write({ 'a.yml': WARNING });
    expect((await lint('--format', 'junit', '--output', 'reports/lint.xml', 'a.yml')).exitCode).toBe(0);
    expect(await readFile(join(folder, 'reports/lint.xml'), 'utf8')).toContain('<testsuites');
    const { exitCode, stderr } = await lint('--format', 'junit', '--output', 'reports/lint.xml/a/b.xml', 'a.yml');
    expect(stderr).toMatch(/boolean-string[\s\S]*the folder reports\/lint.xml\/a cannot be created/);
    expect(exitCode).toBe(2);
  });

  test('machine-readable reports list every position of a grouped warning, which counts once towards the limit', async () => {
    await write({ 'a.yml': '- hosts: all\n  tasks:\n    - command: echo {{ one }} {{ two }} {{ three }}\n' });
    const { stdout, exitCode } = await lint('--format', 'json', '--max-warnings', '1', 'a.yml');
    expect(JSON.parse(stdout)).toMatchObject({ findings: { length: 3 }, summary: { warnings: 3 } });
    expect(exitCode).toBe(0);
  });

  test('`rules` can turn the warning about a conditionally added voter into an error', async () => {
    const task = '{ command: "etcdctl member add a --peer-urls=https://a:2380", when: group_names }';
    await write({
      'a.yml': `- hosts: all\n  tasks:\n    - ${task}\n`,
      'strict.yml': 'rules: { voter-added: error }\n',
    });
    expect(await lint('a.yml')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('[voter-added]') });
    expect((await lint('a.yml', '--config', 'strict.yml')).exitCode).toBe(3);
  });

  test('junit fails if there are too many warnings', async () => {
    await write({ 'a.yml': WARNING });
    const { stdout } = await lint('--format', 'junit', '--max-warnings', '0', 'a.yml');
    expect(stdout).toContain('<testsuites name="quorate lint" tests="2" failures="1"');
    expect(stdout).toContain('<failure type="max-warnings" message="too many warnings: 1, and the limit is 0">');
  });

  test.each(['gitlab', 'sarif', 'github', 'junit'])(
    'the %s report lists each file once, relative to the root of the repository',
    async format => {
      await write({ '.git/HEAD': '', 'plays/a.yml': WARNING });
      const { stdout } = await lint('--format', format, 'plays/a.yml');
      expect(stdout).toMatch(/["=]plays\/a\.yml[",]/);
      for (const paths of [['./a.yml', 'a.yml'], [join(folder, 'plays/a.yml'), '.'], ['../plays']])
        expect((await quorate(['lint', '--format', format, ...paths], join(folder, 'plays'))).stdout).toBe(stdout);
      await symlink('plays/a.yml', join(folder, 'link.yml'));
      expect((await lint('--format', format, 'link.yml')).stdout).toBe(stdout);
    },
  );

  test('a copy of a file does not take over its fingerprints', async () => {
    await write({ 'b.yml': WARNING });
    const [before] = await report('gitlab', '.');
    await write({ 'a.yml': WARNING });
    const [copy, after] = await report('gitlab', '.');
    expect(after).toEqual(before);
    expect(copy.fingerprint).not.toContain(before.fingerprint);
  });

  test('sarif: a finding without a position becomes a notification', async () => {
    await write({ 'a.yml': WARNING });
    const [{ results, invocations }] = (await report('sarif', 'a.yml', 'no-such-folder')).runs;
    expect(results).toMatchObject([{ locations: [{ physicalLocation: { artifactLocation: { uri: 'a.yml' } } }] }]);
    const message = { text: 'there is no file or folder no-such-folder' };
    expect(invocations).toMatchObject([
      { executionSuccessful: false, toolExecutionNotifications: [{ level: 'error', message }] },
    ]);
  });

  test('sarif: braces are doubled in messages, not in fixes; rules have a full description', async () => {
    await write({ 'a.yml': play('debug:\n        msg: {{ inventory_hostname }}') });
    const [{ results, tool }] = (await report('sarif', 'a.yml')).runs;
    expect(results[0].message.text).toContain('{{{{ inventory_hostname }}}}');
    expect(results[0].fixes[0].artifactChanges[0].replacements[0].insertedContent.text).toBe(
      '"{{ inventory_hostname }}"',
    );
    expect(tool.driver.rules[0].fullDescription.text).toMatch(/\w/);
  });

  test('--no-suppressed leaves out what is in the baseline', async () => {
    await write({ 'a.yml': WARNING });
    await lint('--write-baseline', 'a.yml');
    const words = ['a.yml', '--baseline', 'quorate-baseline.json'];
    expect((await report('sarif', ...words)).runs[0].results).toHaveLength(1);
    expect((await report('sarif', '--no-suppressed', ...words)).runs[0].results).toEqual([]);
  });
});
