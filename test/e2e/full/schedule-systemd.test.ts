// Without a head node, the host of each member takes the scheduled snapshots.
import { copyFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { etcdctl, saveSnapshot, untilServing } from '../../../src/stage/by-hand.ts';
import { labStage } from '../../../src/stage/lab/lab-stage.ts';
import { describeOnLab, projectRoot, withLab } from '../../support/lab.ts';
import { runPlaybook, runPlaybookUntil } from '../../support/runs.ts';

describeOnLab('schedule-snapshots under systemd', () => {
  const lab = withLab('e2e-schedule-systemd', '--platform', 'systemd', '--nodes', '4', '--members', '3');
  const sh = (host: string, line: string) => lab.must(host, ['sh', '-c', line]);
  const schedule = async () =>
    JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout).snapshotSchedule;

  test('it prunes, works without an etcdctl, fails where the member is down, and status checks every host', async () => {
    const run = await runPlaybook(lab, ['schedule-snapshots', '-e', 'keep=1']);
    expect(run.exitCode, run.said).toBe(0);
    const { unit, directory, ...found } = await schedule();
    expect(found).toMatchObject({ keep: 1, isActive: true, missingOn: [], last: { path: expect.any(String) } });
    const taken = async () => (await sh('node001', `ls ${directory} | grep '[0-9]$'`)).split('\n');
    const before = await taken();

    await sh('node003', `systemctl stop etcd; ! systemctl start ${unit}`);
    expect(await schedule()).toMatchObject({
      host: 'node003',
      failure: { why: expect.stringContaining('the member on this host does not answer') },
    });
    await sh('node003', `systemctl reset-failed ${unit}`);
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

  test('the commands of the manual copy a snapshot off the site, and bring it back', async () => {
    await sh('node003', 'systemctl start etcd');
    for (const program of ['age', 'age-keygen', 'rclone'])
      await copyFile(`/usr/bin/${program}`, join(lab.paths.shared, program));
    const install = 'cd /cm/shared; cp age age-keygen rclone /usr/local/bin';
    for (const host of ['headnode', 'node001', 'node002', 'node003', 'node004'])
      await sh(host, `${install}; rclone config create offsite alias remote=/cm/shared/offsite`);
    const page = await readFile(`${projectRoot}/docs/operate/backups.md`, 'utf8');
    const blocks = [...page.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, commands = '']) => commands);
    const loseLocalCopies = 'for n in 1 2 3; do ssh node00$n "rm /var/backups/etcd/etcd-*[0-9]"; done\n';
    const script = blocks.toSpliced(-1, 0, loseLocalCopies).join('');
    expect(await lab.must('headnode', ['bash', '--login', '-ec', script])).toContain('can be restored');
  });

  test('the host of a new member takes snapshots too', async () => {
    const run = await runPlaybook(lab, ['migrate-member', '-e', 'from=node003', '-e', 'to=node004']);
    expect(run.exitCode, run.said).toBe(0);
    await sh(
      'headnode',
      'scp /usr/local/sbin/etcd-offsite node004:/usr/local/sbin/; scp /etc/etcd-offsite.pub node004:/etc/',
    );
    const { unit, directory, missingOn } = await schedule();
    expect(missingOn).toEqual([]);
    expect(await sh('node004', `systemctl start ${unit} && cat ${directory}/*.history`)).toContain('host=node004');
  });

  test('a write that arrives during a restore brings the old cluster back', async () => {
    const [stage, nodes] = [await labStage(lab), ['node001', 'node002', 'node004']];
    const inputs = [`nodes=${nodes}`, `snapshot=${await saveSnapshot(stage)}`, 'despite_quorum=true'];
    const words = ['restore-cluster', ...inputs.flatMap(input => ['-e', input]), '--allow', 'quorum-lost'];
    const run = await runPlaybookUntil(lab, words, 'Record which', () =>
      etcdctl(stage, 'node001', 'put', 'late', 'kept'),
    );
    expect(run.said).toContain('nothing was restored, and the old cluster runs again');
    await untilServing(stage, nodes);
    expect(await etcdctl(stage, 'node004', 'get', 'late')).toContain('kept');
  });
});
