// Findings with the same cause share one warning, for which the project's own files can be enough evidence.
import { describe, expect, test } from 'vitest';
import { type Files, play, playbook, project } from '../support/lint-project.ts';

const FOR_ANSIBLE = { 'ansible.cfg': '[defaults]\n' };

test('the modules of a missing dependency share one warning, which names them and counts their uses', async () => {
  const tasks = '- load_inventory:\n- issue_token:\n- claim_address:\n';
  const { quorate } = await project({ ...FOR_ANSIBLE, 'roles/edge/tasks/main.yml': tasks });
  const { exitCode, stderr } = await quorate('lint', '.', '--max-warnings', '1');
  expect([exitCode, stderr]).toEqual([
    0,
    expect.stringContaining('2 more places, also for `issue_token`, `claim_address`'),
  ]);
  expect(stderr).not.toContain('quorate new');
});

test('lint groups even two findings with the same cause into one warning', async () => {
  const { quorate } = await project(playbook('become: yes', '{ ping: , become: no }'));
  expect(await quorate('lint', '.', '--max-warnings', '1')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('1 more place'),
  });
});

test("a project for Ansible is not advised to use quorate's modules", async () => {
  const commands = [
    'etcdctl snapshot save /tmp/a',
    'etcdctl member add a --peer-urls=https://a:2380',
    'ssh a systemctl stop etcd',
  ];
  const files = playbook('serial: 1', ...commands.map(command => `command: ${command}`));
  const ownModules = /etcd_snapshot|etcdctl_member|cmsh_overlay/g;
  expect(new Set((await (await project(files)).quorate('lint', '.')).stderr.match(ownModules)).size).toBe(3);

  const { stderr } = await (await project({ ...files, ...FOR_ANSIBLE })).quorate('lint', '.');
  expect(stderr).toContain('[voter-added]');
  expect(stderr).not.toMatch(ownModules);
});

const USE = 'debug: { msg: "{{ port }}" }';
const evident: readonly (readonly [string, Files, string])[] = [
  [
    'a variable that only another play defines',
    { 'site.yml': play('vars: { port: 1 }', USE) + play('', USE) },
    'undefined-name',
  ],
  [
    'variables that define each other',
    playbook('vars: { port: "{{ base }}", base: "{{ port }}" }', USE),
    'undefined-name',
  ],
  [
    'a missing required argument of a role',
    {
      ...playbook('roles: [web]', 'ping:'),
      'roles/web/tasks/main.yml': `- ${USE}`,
      'roles/web/meta/argument_specs.yml':
        'argument_specs:\n  main:\n    options:\n      port:\n        required: true\n',
    },
    'missing-parameter',
  ],
];

describe.each([{}, FOR_ANSIBLE])('without --strict, in a project with %j', kind => {
  test.each(evident)('%s gets a warning', async (_, files, code) => {
    expect(await (await project({ ...files, ...kind })).lint('.')).toEqual({
      findings: [`warning ${code}`],
      exitCode: 0,
    });
  });

  test.each(evident)('%s gets no warning if the project supplies the value', async (_, files) => {
    const { lint } = await project({ ...files, ...kind, 'deploy.sh': 'ansible-playbook site.yml -e port=1\n' });
    expect((await lint('.')).findings).toEqual([]);
  });
});
