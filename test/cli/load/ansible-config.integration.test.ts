import { expect, onTestFinished, test } from 'vitest';
import { site } from '../../support/cli.ts';

test('keys of ansible.cfg count in capitals too', async () => {
  const here = await site({
    'ansible.cfg': '[defaults]\nINVENTORY = hosts.ini\nROLES_PATH = myroles\n',
    'hosts.ini': 'web1 ansible_connection=local\n',
    'myroles/greet/tasks/main.yml': '- debug: { msg: "hello {{ inventory_hostname }}" }\n',
    'site.yml': '- hosts: all\n  roles: [greet]\n',
  });
  onTestFinished(here.remove);
  expect(await here.quorate('run', 'site.yml')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('hello web1'),
  });
});
