// quorate never takes another etcd for the user's cluster. Plain etcdctl judges what it has done.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, type TestLab } from '../../../support/lab.ts';
import { runPlaybook } from '../../../support/runs.ts';
import { etcdctlAt } from '../../../support/systemd-lab.ts';

const THREE = ['node001', 'node002', 'node003'];

const shell = (lab: TestLab, host: string, script: string) => lab.must(host, ['bash', '-lc', script]);

async function statusOf(lab: TestLab) {
  const { exitCode, stdout, stderr } = await lab.exec('headnode', ['bash', '-lc', 'quorate status --json']);
  expect(stderr).toBe('');
  return { exitCode, ...JSON.parse(stdout) };
}

const kindsIn = ({ causes }) => causes.map(({ kind }) => kind);

/** Waits until the member on `node` serves, and returns the value of the key that the tests protect. */
async function preciousOn(lab: TestLab, node: string): Promise<string> {
  return (await etcdctlAt(lab, node, '--command-timeout=90s', 'get', 'precious', '--print-value-only')).trim();
}

async function runText(lab: TestLab, playbook: string) {
  await lab.must('headnode', ['tee', '/root/site.yml'], playbook);
  return await runPlaybook(lab, ['/root/site.yml']);
}

const isRunning = async (lab: TestLab, node: string) =>
  (await lab.exec(node, ['systemctl', 'is-active', 'etcd'])).stdout.trim().startsWith('activ');

describeOnLab("a cluster that runs with Debian's unit", () => {
  const options = ['--platform', 'systemd', '--settings', 'file', '--etcd', '3.5', '--nodes', '4', '--members', '3'];
  const lab = withChain('identity-debian', ...options);

  test("status does not confuse it with the etcd of Debian's package, and finds etcdctl in another folder", async () => {
    await etcdctlAt(lab, 'node001', 'put', 'precious', 'kept');
    await shell(lab, 'node004', 'install -d -o etcd -g etcd /var/lib/etcd; systemctl start etcd');
    for (const node of ['node002', 'node003']) await shell(lab, node, 'systemctl stop etcd');
    await shell(lab, 'node002', 'mv /usr/bin/etcdctl /usr/local/bin/');
    const status = await statusOf(lab);
    expect(status).toMatchObject({ exitCode: 4, impact: { service: 'down' }, quorumStatus: { voters: 3, healthy: 1 } });
    expect(status.advice.command).toMatch(/^quorate run start-member .*-e node=node002,node003$/);
    expect(status.checks.find(({ name }) => name === 'links').text).not.toContain('gave no metrics');
    await shell(lab, 'headnode', `${status.advice.command} --yes`);
    expect(await preciousOn(lab, 'node002')).toBe('kept');
  });
});

describeOnLab('the intended cluster', () => {
  const lab = withChain('identity', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '4', '--members', '3');
  const systemctl = (verb: string, ...nodes: string[]) =>
    Promise.all(nodes.map(node => shell(lab, node, `systemctl ${verb} etcd`)));

  test('the guard refuses a handler that would bootstrap a second, empty cluster on a spare host', async () => {
    await etcdctlAt(lab, 'node001', 'put', 'precious', 'kept');
    const run = await runText(
      lab,
      `- hosts: etcd
  tasks:
    - etcd_unit: { options: { auto-compaction-retention: 1h } }
      notify: Restart etcd
  handlers:
    - name: Restart etcd
      systemd_service: { name: etcd, state: restarted, daemon_reload: true }
`,
    );
    expect([run.exitCode, run.said]).toEqual([6, expect.stringContaining('node004 would bootstrap a new cluster')]);
    expect(await isRunning(lab, 'node004')).toBe(false);
    expect(await etcdctlAt(lab, 'node001', 'get', 'quorate/identity', '--print-value-only')).toMatch(/^[0-9a-f]{32}$/m);
  });

  test('snapshot saves the intended cluster, even after a script has bootstrapped another one', async () => {
    await shell(lab, 'node004', 'echo "systemctl start etcd" > /root/start; chmod +x /root/start');
    await shell(lab, 'node004', "sed -i 's|^ETCD_INITIAL_CLUSTER=.*||' /etc/etcd.env");
    await runText(lab, '- hosts: node004\n  tasks:\n    - etcd_issue_certificates:\n');
    const run = await runText(lab, '- hosts: node004\n  tasks:\n    - shell: sh /root/start\n    - ping:\n');
    expect([run.exitCode, run.said]).toEqual([6, expect.stringContaining('has bootstrapped a new cluster')]);

    const saved = await runPlaybook(lab, ['snapshot']);
    expect([saved.exitCode, saved.said]).toEqual([4, expect.stringContaining('clients may also reach')]);
    for (const node of THREE) await shell(lab, node, 'grep -q precious /var/backups/etcd/etcd-*');
    expect((await lab.exec('node004', ['ls', '/var/backups/etcd'])).stdout).toBe('');
    await shell(lab, 'headnode', (await statusOf(lab)).advice.command);
    expect(await isRunning(lab, 'node004')).toBe(false);
  });

  test('status reports no data loss if a client deletes the key quorate/identity', async () => {
    await etcdctlAt(lab, 'node001', 'del', 'quorate/identity');
    expect(kindsIn(await statusOf(lab))).not.toContain('cluster-reset');
  });

  test('start-member does not bootstrap the cluster again, and mounting the data disks brings it back', async () => {
    await systemctl('stop', ...THREE);
    const hide = `mkdir -p /srv; mv /var/lib/etcd /srv/disk; install -d -o etcd -g etcd -m 700 /var/lib/etcd
      echo '/srv/disk /var/lib/etcd none bind,nofail 0 0' >> /etc/fstab`;
    for (const node of ['node002', 'node003']) await shell(lab, node, hide);
    const start = '- hosts: node002,node003\n  tasks:\n    - systemd_service: { name: etcd, state: started }\n';
    const run = await runText(lab, start);
    expect([run.exitCode, run.said]).toEqual([6, expect.stringContaining('would bootstrap a new cluster')]);
    expect((await runPlaybook(lab, ['start-member', '-e', 'node=node002,node003'])).exitCode).not.toBe(0);
    expect(await isRunning(lab, 'node002')).toBe(false);

    await systemctl('start', 'node002', 'node003');
    expect(await preciousOn(lab, 'node002')).toBe('');
    for (const expected of [/disable --now/, /mount/, /start-member/]) {
      const { command } = (await statusOf(lab)).advice;
      expect(command).toMatch(expected);
      await shell(lab, 'headnode', command.startsWith('quorate') ? `${command} --yes` : command);
    }
    for (const node of THREE) expect(await preciousOn(lab, node)).toBe('kept');
    expect((await statusOf(lab)).exitCode).toBe(0);
  });
});
