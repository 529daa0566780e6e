// The suggestions for a mistyped name or option.
import { beforeAll, expect, test } from 'vitest';
import { type Site, site } from '../support/cli.ts';

let here: Site;
beforeAll(async () => {
  here = await site({ 'hosts.yml': 'headnode: { hosts: { headnode: { connection: local } } }' });
  return () => here.remove();
});

test.each([
  ['replace-member', '`replace-failed-member` or `replace-online-member`'],
  ['replace_member', '`replace-failed-member` or `replace-online-member`'],
  ['repalce-member', '`replace-failed-member` or `replace-online-member`'],
  ['extend', '`extend-to-three`'],
  ['member-add', '`add-member`'],
  ['snapshto', '`snapshot`'],
  ['removemember', '`remove-member`'],
])('the mistyped playbook %s gets the suggestion %s', async (typed, meant) => {
  expect((await here.quorate('run', typed, '-i', 'hosts.yml')).stderr).toContain(`did you mean ${meant}?`);
});

test.each(['replace-member', 'move-member', 'reboot-member', 'renew-member'])(
  'the mistyped name %s never gets a removal as a suggestion',
  async typed => {
    for (const words of [
      ['run', typed, '-i', 'hosts.yml'],
      ['doc', typed],
    ]) {
      const { exitCode, stderr } = await here.quorate(...words);
      expect(exitCode).not.toBe(0);
      expect(stderr).not.toContain('remove-member');
    }
  },
);

test.each(['run', 'plan'])("%s PLAYBOOK --help shows that playbook's inputs", async command => {
  const { exitCode, stdout } = await here.quorate(command, 'replace-failed-member', '--help');
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^ +replacement\b/m);
});

test('--dry-run gets the suggestion to use `plan`', async () => {
  expect((await here.quorate('run', 'snapshot', '--dry-run')).stderr).toContain('quorate plan');
});

test('an unknown risk name gets a warning that suggests the closest one', async () => {
  const { stderr } = await here.quorate('run', 'none.yml', '-i', 'hosts.yml', '--allow', 'unseen,qourum-lost');
  expect(stderr.match(/--allow \S+ names no risk/g)).toEqual(['--allow qourum-lost names no risk']);
  expect(stderr).toContain('the nearest name is quorum-lost');
});
