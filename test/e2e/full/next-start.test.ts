// Changes on real hosts whose files are not what they were a moment ago.
import { expect, test } from 'vitest';
import { labStage } from '../../../src/stage/lab/lab-stage.ts';
import { runTasks } from '../../../src/stage/lab/runs.ts';
import { describeOnLab, withLab } from '../../support/lab.ts';

describeOnLab('files that have changed', () => {
  const lab = withLab('e2e-next-start', '--platform', 'systemd', '--nodes', '4', '--members', '3', '--etcd', '3.5');

  test('a stopped member is not started with a version that its data are not for', async () => {
    const stage = await labStage(lab);
    await stage.stop('node003');
    // The same program, but it reports a version that is two minor versions ahead.
    await stage.sh(
      'node003',
      String.raw`sed 's/3\.5\.16/3.7.16/g' /usr/bin/etcd > /root/etcd; chmod 755 /root/etcd; mount --bind /root/etcd /usr/bin/etcd`,
    );
    expect((await stage.status()).causes[0]).toMatchObject({ kind: 'version-refused' });
    expect(await stage.run('start-member', { node: 'node003' })).toMatchObject({
      exitCode: 6,
      said: expect.stringContaining('one minor version at a time'),
    });
    await stage.sh('node003', 'umount /usr/bin/etcd');
    expect(await stage.run('start-member', { node: 'node003' })).toMatchObject({ exitCode: 0 });
  });

  test('a gateway on a spare host is no former member, and another etcd there is traced to its own unit', async () => {
    const stage = await labStage(lab);
    const start = (command: string, port: number) =>
      stage.sh('node004', `systemd-run --unit other ${command}; until ss -ltn | grep -q :${port}; do sleep 0.1; done`);
    await start('etcd gateway start --endpoints 10.141.0.1:2379 --listen-addr 127.0.0.1:23790', 23790);
    expect((await stage.status()).causes.filter(({ text }) => text.includes('node004'))).toEqual([]);
    await stage.sh('node004', 'systemctl stop other');
    await start('etcd --data-dir /root/other', 2379);
    const { advice } = await stage.status();
    await stage.sh('node004', 'systemctl stop other');
    expect(advice).toMatchObject({ command: null, reason: expect.stringMatching(/node004 systemctl status \d+/) });
  });

  test('a new job that has stopped a member and failed is named, without its password', async () => {
    const stage = await labStage(lab);
    await stage.status();
    const job = 'export ETCDCTL_USER=root:hunter2\nsystemctl stop etcd\ncp -a /var/lib/etcd /nowhere/copy\n';
    await stage.writeFile('node002', '/usr/local/bin/backup', job);
    await stage.sh(
      'node002',
      'chmod 644 /usr/local/bin/backup; ! systemd-run --wait -u backup sh /usr/local/bin/backup',
    );
    const notes = (await stage.status()).remarks.join('\n');
    expect(notes).toContain('/usr/local/bin/backup (new, and only on node002)');
    expect(notes).toContain('on node002, backup.service has failed');
    expect(notes).not.toContain('ETCDCTL_USER');
    expect(await stage.run('start-member', { node: 'node002' })).toMatchObject({ exitCode: 0 });
    expect((await stage.status()).remarks.join()).not.toContain('backup');
  });

  test('rsync_dir without a marker copies a folder in which files come and go', async () => {
    const stage = await labStage(lab);
    await stage.writeFile(
      'node001',
      '/srv/x/churn',
      'while :; do for i in $(seq 300); do echo > /srv/x/f$i; done; rm /srv/x/f*; done',
    );
    await stage.sh('node001', 'systemd-run --unit churn bash /srv/x/churn');
    const copy = '{ rsync_dir: { src: /srv/x, dest: /srv/y, marker: none }, delegate_to: node001 }';
    expect(await runTasks(lab, [copy])).toMatchObject({ exitCode: 0, said: '' });
    expect(await stage.sh('node001', 'systemctl stop churn; cat /srv/y/churn')).toContain('while');
  });
});
