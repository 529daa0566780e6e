// Snapshots of an etcd 3.5 under systemd, whose members have no shared storage.

import { expect, test } from 'vitest';
import type { ListedSnapshot } from '../../../../src/snapshots/listing.ts';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { etcdctlAt, mustRun } from '../../../support/systemd-lab.ts';

describeOnLab('snapshots on the disks of the members', () => {
  const lab = withChain('e2e-disks', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '3', '--members', '3');

  test('the newest snapshot on the disks of the members is listed, and restores', async () => {
    await etcdctlAt(lab, 'node001', 'put', '/registry/pods/default/a', 'b');
    await mustRun(lab, 'snapshot');
    expect(await lab.must('headnode', ['quorate', 'run', 'test-restore'])).toMatch(/can be restored.*pods 1/s);
    const listed: ListedSnapshot[] = JSON.parse(await lab.must('headnode', ['quorate', 'snapshots', '--json']));
    // The snapshots of the three members have the same revision.
    expect(listed.filter(({ lastCheck }) => lastCheck?.kind === 'restore')).toMatchObject([
      { cluster: 'etcd', hosts: [expect.any(String)], revision: listed[0]?.revision },
    ]);
  });

  test('the timer prunes, and fails on a stopped member, which the advice of status starts again', async () => {
    const sh = (host: string, line: string) => lab.must(host, ['sh', '-c', line]);
    const status = async () => JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout);
    await mustRun(lab, 'schedule-snapshots', '-e', 'keep=1');
    const { unit, directory, ...found } = (await status()).snapshotSchedule;
    expect(found).toMatchObject({ keep: 1, isActive: true, missingOn: [], last: { path: expect.any(String) } });
    const taken = async () => (await sh('node001', `ls ${directory} | grep -x 'etcd-etcd-[0-9]*'`)).split('\n');
    const before = await taken();

    await sh('node003', `systemctl stop etcd; ! systemctl start ${unit}`);
    const { snapshotSchedule, advice } = await status();
    expect(snapshotSchedule).toMatchObject({
      host: 'node003',
      failure: { why: expect.stringContaining('the member on this host does not answer') },
    });
    expect(advice.command).toBe('quorate run start-member -e node=node003');
    await mustRun(lab, ...advice.command.split(' ').slice(2));
    await sh('node003', `systemctl start ${unit}`);

    // The script finds another etcdctl if the recorded one is gone.
    await sh('node001', `sed -i 's|^etcdctl=.*|etcdctl=/gone/etcdctl|' /usr/local/sbin/${unit}.env`);
    await sh('node001', `systemctl start ${unit}`);
    expect(await taken()).toHaveLength(1);
    expect(await taken()).not.toEqual(before);
  });
});
