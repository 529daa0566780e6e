import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { PLATFORM_NAMES } from '../../src/core/cluster.ts';
import { namedFaults } from '../../src/stage/named-faults.ts';
import { playOf, project, projectWith, testFile } from './project.ts';

const PING = playOf('etcd', 'ping:');

test.each(PLATFORM_NAMES)('`quorate test` runs a test on %s', async platform => {
  const { exitCode, said } = await (await projectWith(PING, `given: { platform: ${platform} }`)).quorate('test');
  expect([exitCode, said]).toEqual([0, expect.stringContaining('1 passed')]);
});

test('the platform `all` runs a test on every platform of the in-memory cluster', async () => {
  const { stdout } = await (await projectWith(PING, 'given: { platform: all }')).quorate('test');
  expect(stdout).toContain(`${PLATFORM_NAMES.length} passed, 0 failed`);
});

describe('stubs (`answers`) in `quorate test`', () => {
  test.each([
    ['command: kubectl drain node001', 'command: kubectl drain node001'],
    ['shell: "df -P /var | tail -1"', 'command: df -P /var | tail -1'],
    ['shell: systemctl is-active etcd && date', 'command: date'],
    ['command: etcdctl member list -w fields', 'command: etcdctl member list -w fields'],
    ['user: { name: etcd }', 'module: user'],
    ['file: { path: /opt/etc, src: /etc, state: link }', 'module: file'],
    [`debug: { msg: "{{ lookup('pipe', 'git describe') }}" }`, 'command: git describe'],
    [`debug: { msg: "{{ lookup('community.general.dig', 'etcd') }}" }`, 'lookup: community.general.dig'],
  ])('the stub that a failing test suggests for %s makes the test pass when it is pasted in', async (task, line) => {
    const here = await projectWith(playOf('node001', task));
    const { stdout, exitCode } = await here.quorate('test');
    expect([exitCode, stdout]).toEqual([4, expect.stringContaining(line)]);
    const lines = /^ {8}answers:\n(?: {9,}.*\n)+/m.exec(stdout)?.[0].replace(/^ {6}/gm, '');
    await here.write('site.test.yml', `${await readFile(join(here.folder, 'site.test.yml'), 'utf8')}${lines}`);
    expect((await here.quorate('test')).said).toContain('1 passed');
  });

  test('stubs are used in sequence, and can depend on the host and the parameters', async () => {
    const playbook = playOf(
      'node001,node002',
      '{ command: state, register: state, until: state.rc == 0, retries: 2 }',
      '{ uri: { url: "http://lb/{{ inventory_hostname }}" }, register: page }',
      'assert: { that: [state.stdout == inventory_hostname, page.content == inventory_hostname] }',
    );
    const answers = ['node001', 'node002'].flatMap(host => [
      `{ command: "sta*", host: ${host}, stdout: ${host} }`,
      `{ module: uri, params: { url: "*/${host}" }, result: { content: ${host} } }`,
    ]);
    const here = await projectWith(playbook, `answers: [{ command: state, rc: 1, times: 1 }, ${answers}]`);
    expect((await here.quorate('test')).said).toContain('1 passed');
  });

  test.each([
    [
      'systemd',
      'ETCDCTL_ENDPOINTS=https://10.141.0.1:2379 etcdctl endpoint health --cluster -w table',
      '10.141.0.3:2379 |   true',
    ],
    ['bcm', 'module load etcd && etcdctl member list', ', started, node002, https://10.141.0.2:2380, '],
    ['systemd', 'sudo systemctl restart kubelet; systemctl is-active kubelet', 'active'],
    ['systemd', 'cp /etc/site.conf /etc/copy; false || cat /etc/copy', 'hello'],
    ['systemd', 'ssh node002 hostname', 'node002'],
  ])('on %s, `%s` needs no stub', async (platform, line, output) => {
    const playbook = playOf(
      'node001',
      `{ shell: "${line}", register: out }`,
      `assert: { that: "'${output}' in out.stdout" }`,
    );
    const given = `given: { platform: ${platform}, services: [kubelet], files: { /etc/site.conf: hello } }`;
    expect((await (await projectWith(playbook, given)).quorate('test')).said).toContain('1 passed');
  });
});

describe('expectations', () => {
  const stopTwo = playOf(
    'node002,node003\n  lowers_fault_tolerance: true',
    '{ name: Stop, systemd_service: { name: etcd, state: stopped } }',
  );
  test.each([
    [stopTwo, 'expect: { risk: quorum-lost, task: Stop }', '1 passed'],
    [stopTwo, 'expect: { risk: leader }', 'expects the risk leader, but the run was refused (quorum-lost'],
    [PING, 'expect: { outcome: failed }', 'expects the outcome failed, but the run was done'],
    [
      playOf('node001', '{ name: Give up, fail: { msg: never } }'),
      'expect: { task: Other }',
      'but the run failed at “Give up”',
    ],
    [playOf('node001', 'fail: { msg: never }'), 'expect: { message: always }', 'expects an error with “always”'],
    [playOf('node001', 'pnig:'), '', 'there is no module `pnig`'],
    [PING, 'expect: { voters: [node001] }', 'expects the voters node001, but they are node001, node002, node003'],
    [PING, 'expect: { quorum: lost }', 'expects no quorum at the end, but there is one'],
    [playOf('node001', 'command: touch /tmp/x'), 'expect: { changes: [] }', 'the test expects no change'],
    [
      playOf('node001', '{ command: site-check, changed_when: false }'),
      'expect: { changes: [] }\nrepeat: [kill]\nanswers: [command: site-check]',
      '1 passed',
    ],
    [playOf('node001', '{ name: Wait, wait_for: { path: /never, timeout: 999999 } }'), '', 'does not get past “Wait”'],
    [playOf('mine', 'assert: { that: size == 3 }'), 'given: { groups: { mine: [node002] } }', '1 passed'],
    [PING, 'given: { faults: [node-off: [node002, node003], old-revisions] }', 'old-revisions cannot be caused'],
  ])('case %# passes or fails with the expected message', async (playbook, keys, output) => {
    const here = await projectWith(playbook, keys, { 'group_vars/mine.yml': 'size: 3\n' });
    expect(await here.quorate('test')).toMatchObject({
      exitCode: output === '1 passed' ? 0 : 4,
      stdout: expect.stringContaining(output),
    });
  });

  test('a failing voter shows the step, the members over time and the command', async () => {
    const playbook = playOf('headnode', '{ name: Service, command: service-node }');
    const keys =
      'answers: [{ command: service-node, does: ssh node002 systemctl restart etcd }]\nrepeat: [voter-failure]';
    const { stdout } = await (await projectWith(playbook, keys)).quorate('test');
    expect(stdout.replace(/[\d.]+ s$/m, 'TIME')).toMatchInlineSnapshot(`
      "site.test.yml
        ✘ it (systemd, 3 members)  2 trials, TIME
          when node001 fails before “Service”:
          the quorum was lost during “Service” on localhost
            → the quorum has returned; if such a pause is acceptable, add \`quorum: interrupted\` to \`expect\`

          time  node001   node002   node003  quorum  step
          0 s   leader    voter     voter    yes     before the run
          1 s   off       leader    voter    yes     node001 fails
          3 s   off       stopped   voter    NO      “Service” on localhost
          4 s   off       starting  voter    NO      “Service” on localhost
          6 s   off       voter     leader   yes     “Service” on localhost
          7 s   starting  voter     leader   yes     after the run
          9 s   voter     voter     leader   yes     after the run

          to repeat this test: quorate test site.test.yml --name it --trial systemd/3/node001-fails-1

      1 test: 0 passed, 1 failed"
    `);
  });
});

describe('a test file with a mistake gets one error from test and from lint', () => {
  const RUN = 'run: { playbook: site.yml }';
  test.each([
    [`${RUN}\nexpcet: {}`, 'did you mean `expect`?'],
    [`${RUN}\ngiven: { platform: sytemd }`, 'systemd'],
    [`${RUN}\ngiven: { faults: [node-of: node001] }`, 'did you mean `node-off`?'],
    [`${RUN}\ngiven: { faults: [node-off] }`, 'name its host: `node-off: node002`'],
    [`${RUN}\ngiven: { faults: [nospace-alarm: node001] }`, 'write only `nospace-alarm`'],
    [`${RUN}\ngiven: { faults: [stopped: node004] }`, 'stopped needs a member, and node004 is not one'],
    [`${RUN}\ngiven: { platform: local, faults: [node-off: node001] }`, 'local cannot have the fault node-off'],
    [`${RUN}\nexpect: { voters: [node004] }`, '`given.spare` adds more'],
    [`${RUN}\nexpect: { outcome: done, risk: leader }`, 'only a refused run has a risk'],
    [`${RUN}\nanswers: [{ stdout: x }]`, 'exactly one of `command`, `module` and `lookup`'],
    [`${RUN}\nanswers: [{ module: uri, stdout: x }]`, 'the answer of a module has no `stdout`'],
    ['run: { playbook: other.yml }', 'there is no file other.yml'],
    ['run: { playbook: add-membr }', 'did you mean `add-member`?'],
    ['run: { playbook: site.yml, inputs: { a: "{{ given.snapshot }}" } }', 'add `snapshot` to `given.faults`'],
    ['given: {}', 'needs the key `run`'],
  ])('%s', async (keys, words) => {
    const here = await project({ 'site.yml': PING, 'site.test.yml': testFile(keys) });
    for (const command of [['test'], ['lint', '.']]) {
      const { exitCode, stderr } = await here.quorate(...command);
      expect([exitCode, stderr]).toEqual([3, expect.stringContaining(words)]);
      expect(stderr.match(/invalid-test/g), stderr).toHaveLength(1);
    }
  });
});

test('lint checks the inputs of a test against its playbook', async () => {
  const here = await project({ 'a.test.yml': testFile('run: { playbook: add-member, inputs: { nod: node004 } }') });
  const { exitCode, stderr } = await here.quorate('lint', '.');
  expect([exitCode, stderr]).toEqual([3, expect.stringMatching(/a\.test\.yml:2:[\s\S]*did you mean `node`\?/)]);
});

test("a playbook or another program's file that is named *.test.yml is not run as a test", async () => {
  const here = await projectWith(PING, '', { 'old.test.yml': PING, 'compose.test.yml': 'services: {}\n' });
  expect((await here.quorate('lint', '.')).stdout).toMatch(/^3 files checked.*: 0 errors/);
  const { stdout, stderr } = await here.quorate('test');
  expect([stdout, stderr]).toEqual([
    expect.stringContaining('1 test: 1 passed'),
    expect.stringContaining('old.test.yml is left out'),
  ]);
});

test.each([
  [['site.yml'], 'site.yml is a playbook, not a test; type: quorate test site.test.yml'],
  [['add-member'], 'add-member is a playbook, not a test'],
  [['--name', 'other'], 'there is no test with the name “other”'],
])('`quorate test %s` is a usage error of one line', async (words, line) => {
  const { exitCode, stderr } = await (await projectWith(PING)).quorate('test', ...words);
  expect([exitCode, stderr.split('\n')]).toEqual([2, [expect.stringMatching(line)]]);
});

test('a test that is too large for the in-memory cluster is not a success', async () => {
  const { exitCode, said } = await (await projectWith(PING, 'given: { members: 7 }')).quorate('test');
  expect([exitCode, said]).toEqual([2, expect.stringContaining('skipped, because the in-memory cluster has 5 nodes')]);
});

test('JUnit has a case for each platform, and the text of each failure', async () => {
  const here = await projectWith(PING, '', {
    'more/b.test.yml': testFile(
      'given: { platform: [bcm, local] }\nrun: { playbook: ../site.yml }\nexpect: { task: <x> }',
    ),
  });
  const { exitCode, stdout } = await here.quorate('test', '--format', 'junit', '--output', 'out/tests.xml');
  expect([exitCode, stdout]).toEqual([4, expect.stringContaining('3 tests: 1 passed, 2 failed')]);
  const xml = await readFile(join(here.folder, 'out/tests.xml'), 'utf8');
  expect(xml).toContain('<testsuites name="quorate test" tests="3" failures="2" errors="0">');
  expect(xml).toMatch(
    /<testcase name="it \(local, 3 members\)" classname="more\/b.test.yml" time="[\d.]+">\n +<failure/,
  );
  expect((await here.quorate('test', '--format', 'junit')).stdout).toMatch(/^<\?xml[\s\S]*<\/testsuites>$/);
});

test('the example of the manual passes, and the manual names every fault', async () => {
  const page = await readFile('docs/testing.md', 'utf8');
  const [example = '', , answers] = [...page.matchAll(/^```yaml\n([\s\S]*?)^```/gm)].map(([, yaml]) => yaml);
  const here = await project({ 'a.test.yml': example + answers });
  expect((await here.quorate('test')).said).toContain('2 tests: 2 passed');
  const reference = await readFile('docs/reference/tests.md', 'utf8');
  expect(Object.keys(namedFaults).filter(name => !reference.includes(`- \`${name}`))).toEqual([]);
});

test('ansible_host is the address of a node on every platform', async () => {
  const check = `assert: { that: ["hostvars.node002.ansible_host == '10.141.0.2'", "ansible_host == '10.141.0.1'"] }`;
  const here = await projectWith(playOf('node001', check), 'given: { platform: [bcm, systemd, kubeadm] }');
  expect((await here.quorate('test')).said).toContain('3 passed, 0 failed');
});
