// Variables whose expressions cannot be evaluated where they are defined.
import { expect, test } from 'vitest';
import { project } from '../support/lint-project.ts';

const HOSTS = 'one ansible_connection=local\n';
const playOf = (play: object): string => JSON.stringify([{ hosts: 'one', gather_facts: false, ...play }]);

test('`include_vars` returns its variables although one cannot be evaluated yet', async () => {
  const that = ['loaded.ansible_facts.port == 2379'];
  const here = await project({
    hosts: HOSTS,
    'plays/ports.yml': 'port: 2379\nurl: "{{ later.stdout }}"\n',
    'plays/site.yml': playOf({ tasks: [{ include_vars: 'ports.yml', register: 'loaded' }, { assert: { that } }] }),
  });
  expect(await here.quorate('run', '-i', 'hosts', 'plays/site.yml')).toMatchObject({ exitCode: 0 });
});

test('a run names a variable that refers to itself', async () => {
  const tasks = [{ debug: { msg: '{{ port }}' }, ignore_errors: true }];
  const here = await project({ hosts: HOSTS, 'site.yml': playOf({ vars: { port: '{{ port }}' }, tasks }) });
  const { stdout } = await here.quorate('run', '-i', 'hosts', 'site.yml', '--json');
  expect(stdout).toContain('`port` has no value, because it refers to itself');
});

test('lint reports a variable that refers to itself', async () => {
  const tasks = [{ debug: { msg: '{{ port }}' } }];
  const here = await project({ hosts: HOSTS, 'site.yml': playOf({ vars: { port: '{{ port }}' }, tasks }) });
  const { stdout } = await here.quorate('lint', '-i', 'hosts', '--format', 'sarif', 'site.yml');
  const messages = JSON.parse(stdout)
    .runs[0].results.map(({ message }) => message.text)
    .join('\n');
  expect(messages).toContain('refers to itself');
});
