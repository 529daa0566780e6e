// `run` and `plan` report what lint finds in a procedure, before they contact a host.
import { afterAll, expect, test } from 'vitest';
import { site } from '../support/cli.ts';

const add = (node: string, port = 2380): string =>
  `    - etcdctl_member: { name: ${node}, peer_url: 'https://${node}:${port}', state: learner, etcdctl: /bin/false }\n`;
const PLAY = '- hosts: here\n  tasks:\n';
const TWO_LEARNERS = `${PLAY}${add('first')}${add('second')}`;

const here = await site({
  'hosts.yml': 'all: { hosts: { here: { connection: local } } }\n',
  'two.yml': TWO_LEARNERS,
  'ignored.yml': `${TWO_LEARNERS.trimEnd()} # quorate-ignore impossible-step: the first is a voter\n`,
  'port.yml': `${PLAY}${add('first', 2379)}`,
});
afterAll(() => here.remove());

test.each([[['run', '--yes']], [['run', '--check']], [['plan']]])(
  'quorate %j refuses a playbook with a step that cannot succeed',
  async words => {
    const { exitCode, stdout, stderr } = await here.quorate(...words, 'two.yml', '-i', 'hosts.yml');
    expect(stderr).toMatch(/^error: second is added while first is still a learner.*\n {2}two\.yml:4:7$/m);
    expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' });
  },
);

test.each([
  [['port.yml'], /^warning: .* has the port for clients/m],
  [['two.yml', '--skip-tags', 'never'], /^warning: second is added while first/m],
  [['ignored.yml'], /^(?![\s\S]*\[impossible-step\])/],
])('`run --check` with %j passes the procedure check and starts the dry run', async (words, says) => {
  const { exitCode, stderr } = await here.quorate('run', '--check', ...words, '-i', 'hosts.yml');
  expect(stderr).toMatch(says);
  // There is no cluster.
  expect(exitCode).toBe(4);
});
