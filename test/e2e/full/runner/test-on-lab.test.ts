// `quorate test` comes to the same verdicts in memory and with real programs.

import { execa } from 'execa';
import { expect, test } from 'vitest';
import { mistakes } from '../../../playbook-tests/mistakes.ts';
import { playOf, project, projectWith, testFile } from '../../../playbook-tests/project.ts';
import { builtProgram } from '../../../support/built-program.ts';
import { describeOnLab } from '../../../support/lab.ts';

const MISTAKE = 'the leader is stopped without a handover';

describeOnLab('quorate test --lab', () => {
  test('runs a playbook with `become` and a module of Ansible', async () => {
    const playbook = playOf(
      'etcd\n  become: true',
      'lineinfile: { path: /etc/default/agent, line: A=1, create: true }',
    );
    const here = await projectWith(playbook, 'expect: { files: [{ path: /etc/default/agent, content: A=1 }] }');
    const { exitCode, all } = await execa(process.execPath, [builtProgram, 'test', '--lab'], {
      cwd: here.folder,
      reject: false,
      all: true,
    });
    expect(exitCode, all).toBe(0);
  });

  test.each(mistakes.filter(({ name }) => name === MISTAKE))(
    'catches the mistake: $name',
    async ({ playbook, edit, failure, ...mistake }) => {
      // In a lab, any member can be the first leader.
      const keys = mistake.test.replace('platform: systemd', 'platform: systemd, faults: [leader: node001]');
      const here = await project({ 'site.yml': playbook.replace(...edit), 'site.test.yml': testFile(keys) });
      const { all } = await execa(process.execPath, [builtProgram, 'test', '--lab'], {
        cwd: here.folder,
        reject: false,
        all: true,
      });
      expect(all).toMatch(failure);
    },
  );
});
