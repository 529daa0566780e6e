// Snapshots that the head nodes take without quorate, on two of them.

import { expect, test } from 'vitest';
import { withoutLatency } from '../../../src/stage/lab/lab-stage.ts';
import { describeOnLab, succeeded, withLab } from '../../support/lab.ts';
import { runPlaybook } from '../../support/runs.ts';

const SCHEDULE = ['schedule-snapshots', '-e', 'keep=2'];
const UNIT = 'etcd-snapshot-kube-default';
const FOLDER = '/cm/shared/backup/etcd';

describeOnLab('schedule-snapshots', () => {
  const lab = withLab('e2e-schedule', '--head-nodes', '2', '--nodes', '4', '--members', '3');
  const taken = async (head = 'headnode') =>
    (await lab.must(head, ['ls', FOLDER])).split('\n').filter(name => /^etcd-kube-default-\d+$/.test(name));
  const status = async (head = 'headnode') =>
    JSON.parse((await lab.exec(head, ['quorate', 'status', '--json'])).stdout);

  test('the first is taken at once, and the schedule is on both head nodes; again, nothing is changed', async () => {
    expect(await runPlaybook(lab, SCHEDULE)).toMatchObject({ exitCode: 0 });
    expect(await runPlaybook(lab, SCHEDULE)).toMatchObject({ exitCode: 0, changes: [] });
    for (const head of ['headnode', 'headnode2'])
      expect(await lab.must(head, ['systemctl', 'is-active', `${UNIT}.timer`])).toBe('active');
    const [first = ''] = await taken();
    const { advice, snapshotSchedule } = await status();
    expect(advice.command).toBe(null);
    expect(snapshotSchedule).toMatchObject({ everyHours: 6, keep: 2, last: { path: `${FOLDER}/${first}` } });
    // Not only quorate takes it for whole.
    const restore = `module load etcd; etcdctl snapshot restore ${FOLDER}/${first} --data-dir /root/restored`;
    await lab.must('node001', ['bash', '--login', '-c', restore]);
  });

  test('the newest are kept, also where members have moved', async () => {
    const moved = ['migrate-member', '-e', 'from=node001', '-e', 'to=node004'];
    expect(await runPlaybook(lab, moved)).toMatchObject({ exitCode: 0 });
    const [first] = await taken();
    // The names of snapshots have the second in which they were taken.
    const nextSecond = 'now=$(date +%s); until [ "$(date +%s)" -gt "$now" ]; do sleep 0.1; done';
    for (let i = 0; i < 2; i += 1) await lab.must('headnode', ['sh', '-c', `systemctl start ${UNIT} && ${nextSecond}`]);
    const kept = await taken();
    expect(kept).toHaveLength(2);
    expect(kept).not.toContain(first);
    expect(
      (await lab.must('headnode', ['cat', `${FOLDER}/etcd-kube-default.nodes`])).trim().split('\n').sort(),
    ).toEqual(['10.141.0.2', '10.141.0.3', '10.141.0.4']);
  });

  test('one that fails is shown, with the command that takes it again', async () => {
    // Where the file is to be written, a directory is.
    await lab.must('headnode', ['mkdir', `${FOLDER}/.etcd-kube-default.partial`]);
    expect((await lab.exec('headnode', ['systemctl', 'start', UNIT])).exitCode).toBe(1);
    const { advice, causes, snapshotSchedule } = await status();
    expect(causes).toMatchObject([{ kind: 'snapshot-failed', severity: 'warning' }]);
    expect(snapshotSchedule.failure.why).toContain('no snapshot from 10.141.0');
    expect(advice.command).toBe(`systemctl start ${UNIT}`);
    await lab.must('headnode', ['rmdir', `${FOLDER}/.etcd-kube-default.partial`]);
    await lab.must('headnode', advice.command.split(' '));
    expect(withoutLatency((await status()).causes)).toEqual([]);
  });

  test('only the active head node takes them', async () => {
    const before = await taken();
    expect(await lab.must('headnode2', ['systemctl', 'start', UNIT])).toBe('');
    expect(await taken()).toEqual(before);
    await lab.must('headnode2', ['cmha', 'makeactive']);
    await lab.must('headnode2', ['systemctl', 'start', UNIT]);
    expect(await taken('headnode2')).not.toEqual(before);
    expect(withoutLatency((await status('headnode2')).causes)).toEqual([]);
  });

  test('it can be ended, and the snapshots stay', async () => {
    const end = ['quorate', 'run', 'schedule-snapshots', '-e', 'every=never', '--yes'];
    succeeded(await lab.exec('headnode2', end));
    expect(succeeded(await lab.exec('headnode2', end)).stdout).toContain('nothing was changed');
    for (const head of ['headnode', 'headnode2']) {
      const left = ['sh', '-c', `ls /etc/systemd/system/${UNIT}* /usr/local/sbin/${UNIT}*; true`];
      expect(await lab.must(head, left)).toBe('');
    }
    expect(await taken('headnode2')).toHaveLength(2);
    expect(await status('headnode2')).not.toHaveProperty('snapshotSchedule');
  });
});
