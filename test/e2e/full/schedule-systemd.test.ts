// Without a head node, the host of each member takes the scheduled snapshots.
import { expect, test } from 'vitest';
import { describeOnLab, withLab } from '../../support/lab.ts';
import { runPlaybook } from '../../support/runs.ts';

describeOnLab('schedule-snapshots under systemd', () => {
  const lab = withLab('e2e-schedule-systemd', '--platform', 'systemd', '--nodes', '3', '--members', '3');
  const sh = (host: string, line: string) => lab.must(host, ['sh', '-c', line]);
  const schedule = async () =>
    JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout).snapshotSchedule;

  test('it prunes, works without an etcdctl and while a member is down, and status checks every host', async () => {
    const run = await runPlaybook(lab, ['schedule-snapshots', '-e', 'keep=1']);
    expect(run.exitCode, run.said).toBe(0);
    const { unit, directory, ...found } = await schedule();
    expect(found).toMatchObject({ keep: 1, isActive: true, missingOn: [], last: { path: expect.any(String) } });
    const taken = async () => (await sh('node001', `ls ${directory} | grep '[0-9]$'`)).split('\n');
    const before = await taken();

    await sh('node003', `systemctl stop etcd; systemctl start ${unit}`);
    await sh('node001', `sed -i 's|^etcdctl=.*|etcdctl=/gone/etcdctl|' /usr/local/sbin/${unit}.env`);
    await sh('node001', `systemctl start ${unit}`);
    expect(await taken()).toHaveLength(1);
    expect(await taken()).not.toEqual(before);

    await sh('node002', `echo /bin/false > /usr/local/sbin/${unit}.command; ! systemctl start ${unit}`);
    await sh('node003', `rm /etc/systemd/system/${unit}.timer`);
    expect(await schedule()).toMatchObject({
      host: 'node002',
      missingOn: ['node003'],
      failure: { why: expect.stringContaining('/bin/false') },
    });
  });
});
