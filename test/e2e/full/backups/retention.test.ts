// The schedule's script deletes only snapshots of the history that it has just saved.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';
import { runPlaybook } from '../../../support/runs.ts';

const FOLDER = '/cm/shared/backup/etcd';

describeOnLab('retention of scheduled snapshots', () => {
  const lab = withChain('e2e-retention', '--nodes', '1', '--members', '1');
  const onMember = (line: string) => lab.must('node001', ['bash', '--login', '-c', `module load etcd; ${line}`]);
  const files = async () => (await lab.must('headnode', ['ls', FOLDER])).split('\n');
  const own = async () => (await files()).filter(name => /^etcd-kube-default-\d{14}$/.test(name));
  /** The name of a snapshot has the second in which it was taken, so this waits for the next one first. */
  const take = async () => {
    const nextSecond = 'now=$(date +%s); until [ "$(date +%s)" -gt "$now" ]; do sleep 0.1; done';
    const line = `${nextSecond}; $(sed -n 's/^ExecStart=//p' /etc/systemd/system/etcd-snapshot-kube-default.service)`;
    return succeeded(await lab.exec('headnode', ['sh', '-c', line]));
  };

  test('snapshots of an earlier release are pruned, and those of other clusters are not', async () => {
    await onMember('for i in 1 2 3; do etcdctl put precious-$i data; done');
    const others = ['etcd-kube-default-2-20200101000000', 'etcd-kube-default-3-20200101000000'];
    const earlier = ['etcd-kube-default-20200101000000', 'etcd-kube-default-20200102000000'];
    await onMember(`mkdir -p ${FOLDER}`);
    for (const name of [...others, ...earlier]) await onMember(`etcdctl snapshot save ${FOLDER}/${name}`);
    expect(await runPlaybook(lab, ['schedule-snapshots', '-e', 'keep=2'])).toMatchObject({ exitCode: 0 });
    await take();
    await take();
    expect(await own()).toHaveLength(2);
    expect(await own()).not.toContain(earlier[1]);
    expect(await files()).toEqual(expect.arrayContaining(others));
  });

  test('after an empty start, the snapshots with the data stay, also once the revision has caught up', async () => {
    const good = await own();
    await onMember('systemctl stop etcd; rm -r /var/lib/etcd/member; systemctl start etcd');
    await onMember('until etcdctl get x; do sleep 0.2; done');
    expect((await take()).stderr).toContain('these snapshots are not pruned');
    await onMember('for i in $(seq 30); do etcdctl put new-$i data; done');
    await take();
    await take();
    const { stderr } = await take();
    expect(await own()).toHaveLength(4);
    expect(await own()).toEqual(expect.arrayContaining(good));

    const [, removal = ''] = /if you no longer need them: (.*)/.exec(stderr) ?? [];
    await lab.must('headnode', ['sh', '-c', removal]);
    expect((await take()).stderr).toBe('');
  });
});
