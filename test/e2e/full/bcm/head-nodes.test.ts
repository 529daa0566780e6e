// Two head nodes: which one takes changes and scheduled snapshots, and what becomes of a run whose head node fails.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';
import { disturb, runPlaybook, until } from '../../../support/runs.ts';

const EXTEND = 'extend-to-three -e nodes=node001,node002,node003 -e stable_for=1'.split(' ');
const SCHEDULE = ['schedule-snapshots', '-e', 'keep=2'];
const UNIT = 'etcd-snapshot-kube-default';
const FOLDER = '/cm/shared/backup/etcd';

describeOnLab('two head nodes', () => {
  const lab = withChain('e2e-heads', '--head-nodes', '2', '--nodes', '3', '--members', '1');
  const onSecond = (...words: string[]) => lab.exec('headnode2', ['quorate', ...words]);
  const advice = async () => JSON.parse((await onSecond('status', '--json')).stdout).advice.command;
  const taken = async (head = 'headnode') =>
    (await lab.must(head, ['ls', FOLDER])).split('\n').filter(name => /^etcd-kube-default-\d+$/.test(name));
  const status = async (head = 'headnode') =>
    JSON.parse((await lab.exec(head, ['quorate', 'status', '--json'])).stdout);

  test('the passive head node refuses changes, and names the active one', async () => {
    const refused = await onSecond('run', ...EXTEND, '--yes');
    expect(refused.exitCode).toBe(3);
    expect(refused.stderr).toContain(
      'headnode2 is the passive head node; BCM accepts changes only on the active one, headnode',
    );
    expect(refused.stderr).toContain('ssh headnode');
    expect(await advice()).toMatch(/^ssh -t headnode 'quorate run extend-to-three /);
    // As under real BCM, the passive head node does not mount the shared storage.
    expect((await lab.exec('headnode2', ['ls', '/cm/shared'])).stdout).toBe('');
  });

  test('scheduling takes a first snapshot at once, installs on both head nodes, and is idempotent', async () => {
    // The first run moves the state to shared storage, with what `status` has recorded until then.
    await lab.must('headnode', ['quorate', 'status', '--accept']);
    expect(await runPlaybook(lab, SCHEDULE)).toMatchObject({ exitCode: 0 });
    const record = await lab.must('headnode', ['cat', '/cm/shared/quorate/state/clusters/kube-default.json']);
    expect(JSON.parse(record).acceptedMs).toBeGreaterThan(0);
    expect(await runPlaybook(lab, SCHEDULE)).toMatchObject({ exitCode: 0, changes: [] });
    for (const head of ['headnode', 'headnode2'])
      expect(await lab.must(head, ['systemctl', 'is-active', `${UNIT}.timer`])).toBe('active');
    const [first = ''] = await taken();
    const { snapshotSchedule } = await status();
    expect(snapshotSchedule).toMatchObject({ everyHours: 6, keep: 2, last: { path: `${FOLDER}/${first}` } });
    // etcdctl must accept the snapshot too.
    const restore = `module load etcd; etcdctl snapshot restore ${FOLDER}/${first} --data-dir /root/restored`;
    await lab.must('node001', ['bash', '--login', '-c', restore]);
  });

  test('a failed scheduled snapshot is reported, with the command that retries it', async () => {
    // A directory at the path of the temporary file makes the snapshot fail.
    await lab.must('headnode', ['mkdir', `${FOLDER}/.etcd-kube-default.partial`]);
    expect((await lab.exec('headnode', ['systemctl', 'start', UNIT])).exitCode).toBe(1);
    const { causes, snapshotSchedule } = await status();
    const command = `systemctl start ${UNIT}`;
    expect(causes).toContainEqual(expect.objectContaining({ kind: 'snapshot-failed', severity: 'warning', command }));
    expect(snapshotSchedule.failure.why).toContain('no snapshot from 10.141.0');
    await lab.must('headnode', ['rmdir', `${FOLDER}/.etcd-kube-default.partial`]);
    await lab.must('headnode', command.split(' '));
    expect((await status()).snapshotSchedule).not.toHaveProperty('failure');
  });

  test('the passive head node takes no snapshot', async () => {
    const before = await taken();
    expect(await lab.must('headnode2', ['systemctl', 'start', UNIT])).toBe('');
    expect(await taken()).toEqual(before);
  });

  test("a run that a head node's failure interrupts is resumed on the other one, and loses no write", async () => {
    succeeded(await lab.lab('writer', 'start'));
    const { happened } = await disturb(
      lab,
      ['quorate', 'run', ...EXTEND, '--yes', '--json'],
      event => event.type === 'changing' && event.where.name.startsWith('Start node'),
      () => lab.lab('fault', 'power-off', 'headnode'),
    );
    expect(happened).toBe(true);
    expect(await advice()).toBe('cmha makeactive');
    await lab.must('headnode2', ['cmha', 'makeactive']);
    // This head node must assume that the run is alive until its lock has gone ten seconds without a renewal.
    await until('the run is seen to be over', async () => (await advice()) !== null);
    const command = await advice();
    expect(command).toMatch(/^quorate resume \S+-extend-to-three-\S+$/);
    const resumed = succeeded(await onSecond(...command.split(' ').slice(1), '--yes'));
    expect(resumed.stdout).toContain('3 voters, 0 learners; quorum 2; fault tolerance 1');
    expect(resumed.stdout).toContain('no answer from headnode, so the API server there was not checked');
    const written = JSON.parse(succeeded(await lab.lab('writer', 'check', '--json')).stdout);
    expect(written).toMatchObject({ lost: 0, hashesEqual: true });
    expect(await advice()).toBe(null);
  });

  test('after a failover, the new active head node takes and prunes the snapshots of the new members', async () => {
    const [oldest] = await taken('headnode2');
    await lab.must('headnode2', ['systemctl', 'start', UNIT]);
    const kept = await taken('headnode2');
    expect(kept).toHaveLength(2);
    expect(kept).not.toContain(oldest);
    const nodes = await lab.must('headnode2', ['sort', `${FOLDER}/etcd-kube-default.nodes`]);
    expect(nodes.split('\n')).toEqual(['10.141.0.1', '10.141.0.2', '10.141.0.3']);
  });

  test('a failed head node is passive after it comes back', async () => {
    succeeded(await lab.lab('fault', 'power-on', 'headnode'));
    const refused = await lab.exec('headnode', ['quorate', 'run', ...EXTEND, '--yes']);
    expect(refused.stderr).toContain('headnode is the passive head node');
    expect((await lab.exec('headnode', ['quorate', 'resume'])).stderr).toContain('ssh headnode2');
  });

  test('the schedule can be ended, and the snapshots stay', async () => {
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
