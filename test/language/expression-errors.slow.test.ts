// What lint and a run report about common mistakes in conditions and expressions.
import { expect, test } from 'vitest';
import { playOf, project, projectWith } from '../playbook-tests/project.ts';

test.each(['assert:\n        that', 'ping:\n      when', 'ping:\n      failed_when'])(
  'a condition with a colon gets one error, which says to quote it: %j',
  async start => {
    const here = await project({
      'site.yml': playOf('all', `${start}:\n          - inventory_hostname is search('Version: 3\\.5')`),
    });
    const { said } = await here.quorate('lint', 'site.yml');
    expect(said).toContain('put the whole condition in quotes');
    expect(said).toContain('1 error, 0 warnings');
  },
);

test('a condition of assert may rely on those before it', async () => {
  const check = 'assert: { that: [join_token is defined, join_token | length > 8], fail_msg: give a token }';
  const here = await projectWith(playOf('node001', check));
  expect((await here.quorate('lint', 'site.yml')).said).toContain('0 errors, 0 warnings');
  expect((await here.quorate('test')).said).toContain('give a token (`join_token is defined` is false)');
});

test('a list as the key of a map is explained', async () => {
  const here = await projectWith(playOf('node001', `debug: { msg: "{{ hostvars['[1]' | from_json] }}" }`));
  expect((await here.quorate('test')).said).toContain('must be a string or a number, not a list');
});
