// The shipped playbooks on an etcd that systemd runs as kubespray sets it up, with no stand-in. Other installations are in full/systemd.
import { expect, test } from 'vitest';
import type { ListedSnapshot } from '../../src/cli/snapshots/listing.ts';
import { describeOnLab, succeeded, testInFull, withLab } from '../support/lab.ts';
import { disturb, newestRun, quickly, runPlaybook } from '../support/runs.ts';
import { etcdctlAt, mustRun, newestSnapshot, votersAt, whileWriting } from '../support/systemd-lab.ts';

const THREE = ['node001', 'node002', 'node003'];
const EXTEND = ['extend-to-three', '-e', `nodes=${THREE.join(',')}`];
const KEY = '/etc/ssl/etcd/ssl/ca-key.pem';

describeOnLab('etcd under systemd', () => {
  const lab = withLab('e2e-systemd', '--platform', 'systemd', '--nodes', '4');

  test("without the authority's key, the files to provide are named before any change", async () => {
    await lab.must('headnode', ['mv', KEY, `${KEY}.away`]);
    const run = await runPlaybook(lab, EXTEND);
    await lab.must('headnode', ['mv', `${KEY}.away`, KEY]);
    expect(run).toMatchObject({ exitCode: 4, changes: [] });
    expect(run.said).toContain('/etc/ssl/etcd/ssl/member-node002.pem for 10.141.0.2');
  });

  test('a playbook that needs BCM says so before it starts', async () => {
    const run = await runPlaybook(lab, ['replace-online-member', '-e', 'node=node001']);
    expect(run).toMatchObject({ exitCode: 4, changes: [] });
    expect(run.said).toContain('cannot be run on the platform systemd');
  });

  test('one member becomes three, although the run is killed', async () => {
    await whileWriting(lab, async () => {
      const killed = await disturb(
        lab,
        ['sh', '-c', 'echo $$ > run.pid; exec "$@"', 'sh', 'quorate', 'run', ...quickly(EXTEND), '--yes', '--json'],
        event => event.type === 'changing' && event.where.name.startsWith('Set up and start etcd on node003'),
        () => lab.must('headnode', ['sh', '-c', 'kill -KILL "$(cat run.pid)"']),
      );
      expect(killed.happened, killed.said).toBe(true);
      await lab.must('headnode', ['quorate', 'resume', (await newestRun(lab)).run, '--yes']);
    });
    expect(await votersAt(lab, 'node003')).toEqual(THREE);
    expect(await lab.must('node003', ['ps', '-C', 'etcd', '-o', 'user='])).toBe('etcd');
    expect((await lab.exec('node003', ['test', '-e', KEY])).exitCode).toBe(1);
    expect((await mustRun(lab, ...EXTEND)).changes).toEqual([]);
    expect(await lab.must('headnode', ['quorate', 'status'])).toMatch(/all is well/i);
  });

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

  test('a dead member is replaced, and the guards keep the quorum meanwhile', async () => {
    succeeded(await lab.lab('fault', 'power-off', 'node001'));
    await lab.must(
      'headnode',
      ['tee', 'stop.yml'],
      '- hosts: node002\n  tasks:\n    - systemd_service: { name: etcd, state: stopped }\n',
    );
    expect(await runPlaybook(lab, ['./stop.yml'])).toMatchObject({ exitCode: 6, changes: [] });
    await whileWriting(lab, () =>
      mustRun(lab, 'replace-failed-member', '-e', 'node=node001', '-e', 'replacement=node004'),
    );
    expect(await votersAt(lab, 'node004')).toEqual(['node002', 'node003', 'node004']);
  });

  testInFull('after the loss of the majority, a snapshot on one host restores three', async () => {
    succeeded(await lab.lab('fault', 'wipe', 'node001'));
    succeeded(await lab.lab('fault', 'power-on', 'node001'));
    await etcdctlAt(lab, 'node002', 'put', 'kept', 'yes');
    await mustRun(lab, 'snapshot');
    const snapshot = await newestSnapshot(lab, 'node002');
    for (const fault of ['wipe', 'power-on']) succeeded(await lab.lab('fault', fault, 'node003'));
    succeeded(await lab.lab('fault', 'power-off', 'node004'));
    const inputs = [`nodes=${THREE.join(',')}`, `snapshot=${snapshot}`, 'lost=node004'].flatMap(input => ['-e', input]);
    await mustRun(lab, 'restore-cluster', ...inputs, '--allow', 'newer-data,quorum-lost');
    expect(await votersAt(lab, 'node001')).toEqual(THREE);
    expect(await etcdctlAt(lab, 'node003', 'get', 'kept', '--print-value-only')).toBe('yes');
  });
});
