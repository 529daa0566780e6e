import { describe, expect, test } from 'vitest';
import { playbookWith } from './drop-ins.ts';
import { playOf, projectWith, testFile } from './project.ts';

const PING = playOf('node001', 'ping:');

describe('a passing test lists its assumptions, and --strict fails until the test accepts them', () => {
  test.each([
    [
      'LimitNOFILE',
      playbookWith({ lines: 'LimitNOFILE=10' }),
      '',
      "not modelled: LimitNOFILE in [Service] of etcd's unit",
    ],
    [
      'max-request-bytes',
      playbookWith({ lines: 'Environment=ETCD_MAX_REQUEST_BYTES=8' }),
      '',
      'the setting max-request-bytes',
    ],
    ['snapshot-cout', playbookWith({ lines: 'Environment=ETCD_SNAPSHOT_COUT=8' }), '', 'the setting snapshot-cout'],
    ['User', playbookWith({ lines: '[Unit]\nUser=kv' }), '', "User in [Unit] of etcd's unit"],
    ['daemon-reload', playbookWith({ lines: 'User=kv', reloads: false }), '', 'no daemon-reload followed'],
    [
      'daemon-reload',
      playbookWith({ lines: 'Restart=no', reloads: false }) +
        playOf('etcd_members', 'systemd_service: { daemon_reload: true }'),
      '',
      'no daemon-reload came before its start',
    ],
    ['kv_servers', PING + playOf('kv_servers', 'ping:'), '', 'ran on no host: the play for kv_servers'],
    ['late', playOf('node001', 'group_by: { key: early }') + playOf('late', 'ping:'), '', 'the play for late'],
    [
      'kubectl drain *',
      PING,
      'answers: [command: kubectl drain *]',
      'never asked for: the answer for `kubectl drain *`',
    ],
  ])('%s', async (name, playbook, keys, line) => {
    const here = await projectWith(playbook, keys);
    expect(await here.quorate('test')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(line) });

    const strict = await here.quorate('test', '--strict');
    expect(strict).toMatchObject({ exitCode: 4, stdout: expect.stringContaining(line) });
    const accept = /accept: .*/.exec(strict.stdout)?.[0];
    expect(accept).toBe(`accept: ["${name}"]`);

    await here.write(
      'site.test.yml',
      testFile(`given: { platform: systemd }\nrun: { playbook: site.yml }\n${keys}\n${accept}`),
    );
    expect(await here.quorate('test', '--strict')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining(line),
    });
  });
});

test('a passing test lists its stubs and simulated services, also in JUnit, and --strict allows them', async () => {
  const playbook = playOf(
    'node001',
    'command: drain <a>',
    'user: { name: x }',
    'service: { name: agent, state: restarted }',
  );
  const keys = 'given: { platform: systemd, services: [agent] }\nanswers: [command: drain <a>, module: user]';
  const here = await projectWith(playbook, keys);
  const { exitCode, stdout } = await here.quorate('test', '--strict');
  expect([exitCode, stdout.split('\n').slice(2, 4)]).toEqual([
    0,
    ['    answered: `drain <a>` on node001, the module user on node001', '    assumed to start: agent.service'],
  ]);
  expect((await here.quorate('test', '--format', 'junit')).stdout).toContain(
    '<system-out>answered: `drain &lt;a&gt;` on node001, the module user on node001\nassumed to start: agent.service</system-out>',
  );
});

test('the value of a setting is not shown, because it may be a secret', async () => {
  const here = await projectWith(playbookWith({ lines: 'Environment=ETCD_ROOT_PASSWORD=hunter2' }));
  const { said } = await here.quorate('test', '--format', 'junit');
  expect(said).toContain('the setting root-password');
  expect(said).not.toContain('hunter2');
});

test('a pass without assumptions is one line, and an unreached play does not count as an assumption', async () => {
  const playbook = playOf('node001', 'fail: { msg: stop }') + playOf('node001', 'ping:');
  const { stdout } = await (await projectWith(playbook, 'expect: { message: stop }')).quorate('test', '--strict');
  expect(stdout).toMatch(/^site.test.yml\n {2}✔ .*\n1 test: 1 passed/);
});

test('`expect` can name the risk of a member that the run has harmed', async () => {
  const here = await projectWith(
    playbookWith({ lines: 'Environment=ETCD_QUOTA_BACKEND_BYTES=8' }),
    'expect: { risk: member-harmed }',
  );
  expect((await here.quorate('test')).said).toContain('1 passed');
});

describe('`expect` checks files, keys and settings', () => {
  const playbook =
    playbookWith({ lines: 'Environment=ETCD_SNAPSHOT_COUNT=5000' }) +
    playOf(
      'node001',
      'copy: { dest: /etc/default/agent, content: "port=9100\\n", owner: root, group: etcd, mode: "0640" }',
      'command: etcdctl --endpoints=https://10.141.0.1:2379 put /flags/beta on',
    );
  const file = (keys: string): string => `files: [{ path: /etc/default/agent, hosts: [node001], ${keys} }]`;
  test.each([
    [file('content: port=9100, contains: "=91*0", mode: "640", owner: root, group: etcd'), '1 passed'],
    ['files: [{ path: /etc/default/agent }]', '/etc/default/agent on node002 exists, but it does not'],
    [file('exists: false'), 'does not exist, but it does'],
    [file('content: port=91'), 'has the content “port=91”, but its content is:\n      port=9100'],
    [file('contains: "9200"'), 'contains “9200”'],
    [file('mode: "0600"'), 'has the mode 0600, but it has 0640'],
    [file('group: root'), 'has the group root, but it has etcd'],
    ['keys: { /flags/beta: "on", /flags/old: null }', '1 passed'],
    ['keys: { /flags/beta: "off" }', 'the key /flags/beta is “off”, but it is “on”'],
    ['keys: { /flags/beta: null }', 'the key /flags/beta is not set, but it is “on”'],
    ['settings: { snapshot-count: 5000, name: { node002: etcd2 }, log-level: null }', '1 passed'],
    ['settings: { max-wals: 9 }', 'the setting max-wals on node001 is “9”, but it is not set'],
    ['settings: { ETCD_MAX_WALS: 9 }', 'write `max-wals`'],
  ])('%s', async (keys, output) => {
    const { exitCode, said } = await (await projectWith(playbook, `expect: { ${keys} }`)).quorate('test');
    expect([exitCode === 0, said]).toEqual([output === '1 passed', expect.stringContaining(output)]);
  });
});

test('an answer that only check mode asks for counts as used', async () => {
  const playbook = playOf('node001', '{ file: { path: /a/b/c, state: file }, check_mode: true }');
  expect((await (await projectWith(playbook)).quorate('test')).exitCode).toBe(4);

  const here = await projectWith(playbook, 'answers: [module: file]');
  expect(await here.quorate('test', '--strict')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('answered: the module file on node001'),
  });
});
