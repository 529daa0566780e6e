// The `pipe` lookup with real commands.
import { expect, test } from 'vitest';
import { project } from '../support/lint-project.ts';

const HOSTS = 'one ansible_connection=local\n';
const playOf = (play: object): string => JSON.stringify([{ hosts: 'one', gather_facts: false, ...play }]);

test("the `pipe` lookup runs in the playbook's folder", async () => {
  const here = await project({
    hosts: HOSTS,
    word: 'current',
    'plays/word': 'playbook',
    'plays/site.yml': playOf({ tasks: [{ assert: { that: ["lookup('pipe', 'cat word') == 'playbook'"] } }] }),
  });
  expect(await here.quorate('run', '-i', 'hosts', 'plays/site.yml')).toMatchObject({ exitCode: 0 });
});

test('a `pipe` lookup with endless output fails, and names the size limit', async () => {
  const tasks = [{ debug: { msg: "{{ lookup('pipe', 'yes') }}" }, ignore_errors: true }];
  const here = await project({ hosts: HOSTS, 'site.yml': playOf({ tasks }) });
  const { stdout } = await here.quorate('run', '-i', 'hosts', 'site.yml', '--json');
  expect(stdout).toContain('more than 1 MiB');
});
