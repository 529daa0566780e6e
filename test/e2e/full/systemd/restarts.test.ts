// What real hosts say about the restarts that tasks have left behind, and a login that needs sudo.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { runPlaybook } from '../../../support/runs.ts';

const MEMBERS = ['node001', 'node002', 'node003'];

describeOnLab('restarts that tasks leave behind', () => {
  const lab = withChain('e2e-restarts', '--platform', 'systemd', '--nodes', '3', '--members', '3');

  async function countWhere(line: string): Promise<number> {
    const results = await Promise.all(MEMBERS.map(node => lab.exec(node, ['sh', '-c', line])));
    return results.filter(({ exitCode }) => exitCode === 0).length;
  }

  async function runOnMembers(task: object, ...options: string[]) {
    await lab.must(
      'headnode',
      ['tee', 'own.yml'],
      JSON.stringify([{ hosts: 'etcd', gather_facts: false, tasks: [task] }]),
    );
    return await runPlaybook(lab, ['./own.yml', ...options]);
  }

  async function installScript(text: string): Promise<void> {
    for (const node of MEMBERS)
      await lab.must(node, ['sh', '-c', 'cat > "$0"; chmod +x "$0"', '/usr/local/sbin/patch'], `#!/bin/sh\n${text}\n`);
  }

  test.each(['--on-active=6h', "--on-calendar='2099-01-01'"])(
    'a script with a timer %s stops the run at the first member',
    async when => {
      await installScript(`systemd-run --unit later ${when} systemctl reboot`);
      const run = await runOnMembers({ command: '/usr/local/sbin/patch' });
      expect([run.exitCode, run.said]).toEqual([
        6,
        expect.stringMatching(/has the timer later.timer, and it is due only in/),
      ]);
      expect(await countWhere('systemctl stop later.timer')).toBe(1);
    },
  );

  test('a restart in the background has happened on each member when the run ends', async () => {
    await countWhere('systemctl show --value -p InvocationID etcd > /run/before');
    const run = await runOnMembers({ shell: '(sleep 4; systemctl restart etcd) >/dev/null 2>&1 &' });
    expect(run.exitCode, run.said).toBe(0);
    expect(await countWhere('! systemctl show --value -p InvocationID etcd | cmp -s - /run/before')).toBe(3);
  });

  test('a restart that is not needed is not waited for, although the line leaves a daemon', async () => {
    const run = await runOnMembers({
      shell: 'if false; then (sleep 4; reboot) & fi; setsid -f sleep 600 >/dev/null 2>&1',
    });
    expect([run.exitCode, run.events.filter(({ type }) => type === 'waiting')]).toEqual([0, []]);
  });

  test('a script with sudo stops one member, although the login cannot read etcd', async () => {
    await countWhere(
      'install -d -o admin ~admin/.ssh && install -o admin -m 600 /root/.ssh/authorized_keys ~admin/.ssh/',
    );
    await installScript('systemctl stop etcd');
    const run = await runOnMembers({ command: 'sudo /usr/local/sbin/patch' }, '--user', 'admin');
    expect([run.exitCode, await countWhere('systemctl is-active etcd')], run.said).toEqual([6, 2]);
  });
});
