// Tests the manual's example for off-site copies, the restore from such a copy, and the failures of both.

import { beforeAll, expect, test } from 'vitest';
import type { ListedSnapshot } from '../../../../src/snapshots/listing.ts';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded, withEtcdctl } from '../../../support/lab.ts';
import { commandsInManual } from '../../../support/manual.ts';
import { installAgeAndRclone, useFolderAsRemote } from '../../../support/offsite.ts';

const FOLDER = '/cm/shared/backup/etcd';
const UNIT = 'etcd-snapshot-kube-default';
const KEYS = ['pods/default/a', 'pods/default/b', 'minions/node001', 'cert-manager.io/certificates/default/a'];

describeOnLab('backups', () => {
  const lab = withChain('e2e-snapshots', '--nodes', '1', '--members', '1');
  const type = (commands: string) => lab.exec('headnode', ['bash', '--login', '-e', '-c', `cd /root\n${commands}`]);
  const listed = async (): Promise<ListedSnapshot[]> => JSON.parse((await type('quorate snapshots --json')).stdout);
  // Snapshot names have a resolution of one second.
  const takeScheduled = () =>
    type(`now=$(date +%s); until [ "$(date +%s)" -gt "$now" ]; do sleep 0.1; done; systemctl start ${UNIT}`);

  beforeAll(async () => {
    await installAgeAndRclone(lab, ['headnode']);
    await useFolderAsRemote(lab);
    for (const key of KEYS) await lab.etcdctl('node001', `put /registry/${key} very-secret`);
  });

  test('schedule-snapshots refuses an off-site command that cannot be run, before any change', async () => {
    const refused = await type('quorate run schedule-snapshots -e command=/etc/passwd');
    expect(refused).toMatchObject({ exitCode: 4, stdout: expect.stringContaining('is not an executable file') });
    expect((await type(`ls /usr/local/sbin/${UNIT}*`)).stdout).toBe('');
  });

  test("the manual's example copies each snapshot off the site, encrypted", async () => {
    succeeded(await type(await commandsInManual('backups', 'age-keygen')));
    const [{ path } = { path: '' }] = await listed();
    const copy = `${path.slice(FOLDER.length + 1)}-headnode`;
    expect(await lab.must('headnode', ['ls', '/cm/shared/offsite/etcd'])).toBe(`${copy}.history\n${copy}.tar.gz.age`);
    const withSecret = await type(`grep -rl -e very-secret -e 'PRIVATE KEY' ${FOLDER} /cm/shared/offsite`);
    expect(withSecret.stdout.trim()).toBe(path);
    const unpack = `age --decrypt --identity etcd-offsite.key /cm/shared/offsite/etcd/*.age | tar -tz`;
    expect(succeeded(await type(unpack)).stdout).toMatch(/^files\/.*\.(key|pem)$/m);
  });

  test('while the off-site command fails, status reports it and no snapshot is pruned', async () => {
    succeeded(await type('ln -s /bin/true /root/after-snapshot'));
    succeeded(await type('quorate run schedule-snapshots -e keep=1 -e command=/root/after-snapshot --yes'));
    succeeded(await type('ln -sf /bin/false /root/after-snapshot'));
    expect((await takeScheduled()).exitCode).toBe(1);
    expect(await listed()).toHaveLength(2);
    // As after a reboot.
    succeeded(await type(`systemctl reset-failed ${UNIT}`));
    expect((await type('quorate status')).stdout).toMatch(
      /after-snapshot\s+ended\s+with\s+status\s+1,\s+so\s+nothing\s+was\s+pruned/,
    );

    expect((await type('quorate run schedule-snapshots -e keep=1')).exitCode).toBe(4);

    succeeded(await type('ln -sf /bin/true /root/after-snapshot'));
    succeeded(await takeScheduled());
    expect(await listed()).toHaveLength(1);
    expect(JSON.parse((await type('quorate status --json')).stdout).snapshotSchedule).not.toHaveProperty('failure');
  });

  test("the manual's commands fetch an off-site copy that passes a test restore, and leave nothing behind", async () => {
    // Returns the cluster's term and revision.
    const state = async () => JSON.parse(await lab.etcdctl('node001', 'get none --write-out=json')).header;
    const before = await state();
    const { stdout } = succeeded(await type(await commandsInManual('backups', 'snapshots --remote')));
    expect(stdout).toMatch(/revision \d+, 4 keys; restored, started and read in [\d.]+ s on node001/);
    expect(stdout).toContain('pods 2, certificates.cert-manager.io 1, nodes 1');
    succeeded(await type('quorate run test-restore'));
    expect(await listed()).toMatchObject([
      { cluster: 'kube-default', hosts: ['headnode', 'node001'], lastCheck: { kind: 'restore', passed: true } },
    ]);
    const left = 'ls -d /var/tmp/quorate-*; pgrep scratch-server';
    expect((await lab.exec('node001', ['sh', '-c', left])).stdout).toBe('');
    expect(await state()).toEqual(before);
  });

  test('the snapshot with the highest revision counts as the newest, and `snapshots --verify` finds its damage', async () => {
    // The last page of the database is then larger than what is read at a time.
    await lab.must(
      'node001',
      withEtcdctl('head -c 1400000 /dev/zero | tr "\\0" x | etcdctl put /registry/secrets/default/a'),
    );
    succeeded(await type('quorate run snapshot'));
    const [newest = '', older = ''] = (await listed()).map(({ path }) => path);
    expect(newest).toContain('etcd-node001-');
    succeeded(await type(`cp ${older} ${FOLDER}/etcd-node001-20990101000000`));
    succeeded(await type(`printf x | dd of=${newest} bs=1 seek=$(($(stat -c %s ${newest}) - 40)) conv=notrunc`));
    expect(await type('quorate run test-restore')).toMatchObject({
      exitCode: 4,
      stdout: expect.stringContaining(`${newest} is not a complete snapshot`),
    });
    expect(await type('quorate snapshots --verify')).toMatchObject({
      exitCode: 4,
      stdout: expect.stringMatching(/LAST CHECK\netcd-node001-\d+ .* damaged\n/),
    });
    succeeded(await type(`rm ${newest} ${FOLDER}/etcd-node001-20990101000000`));
  });

  test('test-restore works on a host without a member', async () => {
    expect(succeeded(await type('quorate run test-restore -e node=headnode')).stdout).toMatch(/ s on headnode/);
  });

  test('test-restore works while the cluster is down, but refuses to fill the disk', async () => {
    await lab.must('node001', ['sh', '-c', 'mkdir /mnt/small && mount -t tmpfs -o size=64m none /mnt/small']);
    const cramped = await type('quorate run test-restore -e scratch_dir=/mnt/small');
    expect(cramped).toMatchObject({ exitCode: 4, stdout: expect.stringContaining('/mnt/small has 64 MiB free') });
    await lab.must('node001', ['systemctl', 'kill', '--signal=STOP', 'etcd']);
    const tested = await type('quorate run test-restore');
    await lab.must('node001', ['systemctl', 'kill', '--signal=CONT', 'etcd']);
    expect(succeeded(tested).stdout).toContain('can be restored');
  });

  test('a snapshot fails, and leaves no file, if the shared storage is not mounted', async () => {
    await lab.must('node001', ['umount', '--lazy', '/cm/shared']);
    const { exitCode, stdout, stderr } = await type('quorate run snapshot');
    expect([exitCode, stdout + stderr]).toEqual([4, expect.stringContaining('/cm/shared is not mounted on node001')]);
    expect(await listed()).not.toContainEqual(expect.objectContaining({ hosts: ['node001'] }));
    expect((await takeScheduled()).exitCode).toBe(1);
    expect((await type('quorate status --details')).stdout).toMatch(/is\s+that\s+directory\s+shared,\s+and\s+mounted/);
  });
});
