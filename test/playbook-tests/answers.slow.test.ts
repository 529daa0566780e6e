// Correct playbooks pass `quorate test`, without stubs (`answers`) or with those that the failing test prints.
import { describe, expect, test } from 'vitest';
import { playOf, printedAnswers, project, projectWith, testFile } from './project.ts';

const GIVEN = 'given: { platform: systemd, services: [agent], files: { /opt/a/tool: x, /etc/agent/: "" } }';

describe('a task passes `quorate test` without a stub', () => {
  test.each([
    ['node001', 'file: { path: /var/lib/etcd, state: directory, owner: etcd, group: etcd, recurse: true }'],
    ['node001', 'file: { path: /opt/a, state: directory, owner: etcd, mode: "u=rwX,go=", recurse: true }'],
    ['node001', 'file: { path: /opt/a, state: absent }'],
    ['node001', 'copy: { content: x, dest: /etc/default/agent }'],
    ['node001', 'copy: { content: x, dest: /etc/sudoers.d/agent, mode: "0440" }'],
    ['node001', 'copy: { content: x, dest: /etc/agent/key, group: etcd }'],
    ['node001', 'copy: { content: x, dest: "~/note" }'],
    ['node001', 'copy: { content: y, dest: /opt/a/tool, backup: true }'],
    ['node001', 'copy: { src: /opt/a/tool, dest: /usr/local/bin/tool, remote_src: true }'],
    ['node001', 'copy: { src: /opt/a, dest: /srv/, remote_src: true }'],
    ['localhost', 'copy: { content: x, dest: "{{ playbook_dir }}/report.md" }'],
    ['localhost', 'copy: { content: x, dest: report.md }\n    - slurp: { src: "{{ playbook_dir }}/report.md" }'],
    ['localhost', 'wait_for: { host: node002, port: 22, search_regex: OpenSSH }'],
    ['node001', '{ command: cat tool chdir=/opt/a, changed_when: false }'],
    ['node001', '{ shell: systemctl is-enabled etcd && systemctl is-active -q etcd, changed_when: false }'],
    ['localhost', 'slurp: { src: "{{ playbook_dir }}/site.yml" }'],
  ])('on %s, %s', async (host, task) => {
    const here = await projectWith(playOf(host, task), `${GIVEN}\nexpect: { idempotent: true }`);
    expect((await here.quorate('test', '--strict')).said).toContain('1 passed');
  });

  test('a service, with all its properties', async () => {
    const playbook = playOf('node001', 'service: { name: agent, state: restarted, enabled: true }', 'tempfile: {}');
    const here = await projectWith(playbook, GIVEN);
    expect((await here.quorate('test')).said).toContain('1 passed');
  });
});

test("a failing test lists all missing stubs in the playbook's terms, and passes once they are added", async () => {
  const playbook = playOf(
    'node001,node002',
    'package: { name: agent }',
    'file: { path: /opt/tool, src: /opt/a/tool, state: link }',
    'file: { path: /opt/b, state: directory }',
    'copy: { content: x, dest: /opt/b/rule, validate: visudo -cf %s }',
    'systemd_service: { name: agent, state: reloaded }',
    '{ wait_for: { port: 9100, timeout: 30 }, register: waited }',
    `command: "announce {{ waited.elapsed }} {{ lookup('pipe', 'git describe') }}"`,
  );
  const here = await projectWith(playbook, GIVEN);
  const answers = printedAnswers((await here.quorate('test')).stdout);
  expect(answers).toEqual([
    { module: 'package', result: { changed: true } },
    { module: 'file', params: { path: '/opt/tool' }, result: { changed: true } },
    { command: 'visudo -cf %s', stdout: '' },
    { module: 'systemd_service', params: { name: 'agent' }, result: { changed: true } },
    { module: 'wait_for', params: { port: 9100 }, result: {} },
    { command: 'git describe', stdout: '' },
    { command: 'announce 0', stdout: '' },
  ]);
  const keys = `${GIVEN}\nrun: { playbook: site.yml }\nanswers: ${JSON.stringify(answers)}\nexpect: { files: [{ path: /opt/b/rule, hosts: [node002] }] }`;
  await here.write('site.test.yml', testFile(keys));
  expect((await here.quorate('test', '--strict')).said).toContain('1 passed');
});

test('if a task needs something that a stubbed task would have created, the hint points to `given`', async () => {
  const playbook = playOf('node001', 'package: { name: agent }', 'service: { name: agent, state: started }');
  const { stdout } = await (await projectWith(playbook, 'answers: [module: package]')).quorate('test');
  expect(stdout).toMatch(/there is no unit agent.*→ an answered task creates nothing.*`given.services`/s);
});

test('an etcdctl command that would reach no member fails instead of asking for a stub', async () => {
  const { stdout } = await (await projectWith(playOf('node001', 'command: etcdctl role list'))).quorate('test');
  expect(stdout).toContain('context deadline exceeded');
});

describe('`repeat: [kill]` tries both outcomes of a task that must run only once', () => {
  test.each([
    [playOf('node003', 'reboot:', 'wait_for_member: { name: node003 }'), ''],
    [
      playOf('node001', 'uri: { url: "http://tickets/", method: POST }'),
      'answers: [{ module: uri, times: 1, does: touch /tmp/sent }]\nexpect: { files: [{ path: /tmp/sent, hosts: [node001] }] }',
    ],
  ])('%s', async (playbook, keys) => {
    const { said } = await (await projectWith(playbook, `${keys}\nrepeat: [kill]`)).quorate('test');
    expect(said).toMatch(/ \d+ trials.*1 passed/s);
  });
});

test('`quorate test` terminates although a task retries endlessly', async () => {
  const here = await projectWith(playOf('node001', '{ name: Try, command: "false", retries: 1000000, delay: 0 }'));
  expect((await here.quorate('test')).stdout).toContain('the run does not get past “Try”');
});

test('a test that asks for too many members gets an error that names the limit', async () => {
  const here = await projectWith(playOf('node001', 'ping:'), 'given: { members: 99 }');
  expect((await here.quorate('test')).stderr).toContain('`given.members` must be 7 or less, not 99');
});

describe('the test of a playbook that takes and checks a snapshot', () => {
  async function outputOf(testCase: object): Promise<string> {
    const tasks = [{ etcd_snapshot: {}, register: 'taken' }, { etcd_snapshot_check: { path: '{{ taken.path }}' } }];
    const here = await project({
      'site.yml': JSON.stringify([{ hosts: 'headnode', gather_facts: false, tasks }]),
      'site.test.yml': JSON.stringify([{ run: { playbook: 'site.yml' }, ...testCase }]),
    });
    return (await here.quorate('test', 'site.test.yml')).stdout;
  }

  test('passes without a stub on a host that lacks etcdctl', async () => {
    expect(await outputOf({ name: 'passes' })).toContain('✔ passes');
  });

  test('names its unused stubs if it fails', async () => {
    const answers = [{ command: 'rsync *', rc: 11 }];
    const output = await outputOf({ name: 'fails', answers, expect: { task: 'etcd_snapshot' } });
    expect(output).toMatch(/✘ fails.*never asked for: [^\n]*rsync \*/s);
  });
});
