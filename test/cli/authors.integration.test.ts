// Small inputs of an author, through the built program.
import { expect, test } from 'vitest';
import { project } from '../support/lint-project.ts';

const HOSTS = 'one ansible_connection=local\n';
const playOf = (play: object): string => JSON.stringify([{ hosts: 'one', gather_facts: false, ...play }]);

test.each([
  ['ansible', 'beside'],
  ['quorate', 'current'],
])(
  'with the semantics %s, `pipe` reads the file "%s", and `include_vars` returns its variables',
  async (semantics, word) => {
    const that = [`lookup('pipe', 'cat word') == '${word}'`, 'loaded.ansible_facts.port == 2379'];
    const here = await project({
      hosts: HOSTS,
      word: 'current',
      'quorate.yml': `semantics: ${semantics}\n`,
      'plays/word': 'beside',
      'plays/ports.yml': 'port: 2379\nurl: "{{ later.stdout }}"\n',
      'plays/site.yml': playOf({ tasks: [{ include_vars: 'ports.yml', register: 'loaded' }, { assert: { that } }] }),
    });
    expect(await here.quorate('run', '-i', 'hosts', 'plays/site.yml')).toMatchObject({ exitCode: 0 });
  },
);

test('a run names a variable that refers to itself, and the limit that a lookup has met', async () => {
  const tasks = ['{{ port }}', "{{ lookup('pipe', 'yes') }}"].map(msg => ({ debug: { msg }, ignore_errors: true }));
  const here = await project({ hosts: HOSTS, 'site.yml': playOf({ vars: { port: '{{ port }}' }, tasks }) });
  const { stdout } = await here.quorate('run', '-i', 'hosts', 'site.yml', '--json');
  expect(stdout).toContain('`port` has no value, because it refers to itself');
  expect(stdout).toContain('more than 1 MiB');
});

test('lint names unknown risks and a variable that refers to itself, and SARIF has no links', async () => {
  const tasks = [{ debug: { msg: '{{ port }}' }, allow: ['voters-dwn', 'voter-down', 'unseen', '[a](url)'] }];
  const here = await project({ hosts: HOSTS, 'site.yml': playOf({ vars: { port: '{{ port }}' }, tasks }) });
  const { stdout } = await here.quorate('lint', '-i', 'hosts', '--format', 'sarif', 'site.yml');
  const messages = JSON.parse(stdout)
    .runs[0].results.map(({ message }) => message.text)
    .join('\n');
  expect(messages).toMatch(/`voters-dwn` is not a risk.*\n.*voters-down/);
  expect(messages).toContain('`\\[a\\](url)` is not a risk');
  expect(messages).toContain('`voter-down` does not accept');
  expect(messages).toContain('refers to itself');
  expect(messages).not.toContain('unseen');
});

test.each([
  ['bcm', true],
  ['external', false],
])('on the platform %s, a peer URL without TLS is reported: %s', async (platform, isReported) => {
  const tasks = [{ etcdctl_member: { name: 'two', state: 'learner', peer_url: 'http://192.0.2.2:2380' } }];
  const hosts = `[etcd]\n${HOSTS}[etcd:vars]\netcd_platform=${platform}\n`;
  const here = await project({ hosts, 'site.yml': playOf({ tasks }) });
  const { stdout } = await here.quorate('lint', '-i', 'hosts', '--format', 'json', 'site.yml');
  expect(JSON.stringify(JSON.parse(stdout).findings).includes('use https')).toBe(isReported);
});

test('a snapshot is checked on a host without etcdctl, and a failed test names its unused answers', async () => {
  const tasks = [{ etcd_snapshot: {}, register: 'taken' }, { etcd_snapshot_check: { path: '{{ taken.path }}' } }];
  const run = { playbook: 'site.yml' };
  const tests = [
    { name: 'passes', run },
    { name: 'fails', run, answers: [{ command: 'rsync *', rc: 11 }], expect: { task: 'etcd_snapshot' } },
  ];
  const here = await project({
    'site.yml': playOf({ hosts: 'headnode', tasks }),
    'site.test.yml': JSON.stringify(tests),
  });
  const { stdout } = await here.quorate('test', 'site.test.yml');
  expect(stdout).toMatch(/✔ passes.*✘ fails.*never asked for: [^\n]*rsync \*/s);
});
