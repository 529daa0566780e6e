// The chain of CI on an etcd 3.5 that systemd runs as kubespray sets it up. It has no stand-in. The extension and the
// restore are run by a user who logs in under that name, and uses sudo with a password.

import { expect, onTestFinished, test } from 'vitest';
import type { ListedSnapshot } from '../../src/snapshots/listing.ts';
import { withChain } from '../support/chain.ts';
import { describeOnLab, succeeded } from '../support/lab.ts';
import { disturb, inputs, quickly, runPlaybook } from '../support/runs.ts';
import { etcdctlAt, mustRun, newestSnapshot, votersAt, whileWriting } from '../support/systemd-lab.ts';

const THREE = ['node001', 'node002', 'node003'];
const EXTEND = ['extend-to-three', '-e', `nodes=${THREE.join(',')}`];
const KEY = '/etc/ssl/etcd/ssl/ca-key.pem';
const PASSWORD = 'battery-staple';
const WITH_SUDO = '-i hosts --become-password-file password';
const LOCK_ROOT_OUT = `echo 'admin ALL=(ALL) ALL' > /etc/sudoers.d/admin
echo admin:${PASSWORD} | chpasswd
mv /root/.ssh /root/.ssh.away`;

const asUser = (commands: string) => ['su', '--login', 'admin', '--command', commands];

describeOnLab('etcd under systemd', () => {
  const lab = withChain('e2e-systemd', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '4');
  const userTypes = (commands: string) => lab.exec('headnode', asUser(commands));

  async function moveKey(from: string, to: string): Promise<void> {
    await lab.must(to, ['sh', '-c', `umask 077; cat > ${KEY}`], await lab.must(from, ['cat', KEY]));
    await lab.must(from, ['rm', KEY]);
  }

  /** Until the test ends, root cannot log in, and the authority's key is on a member, as with kubespray. */
  async function requireSudo(hostWithKey: string): Promise<void> {
    const hosts = ['headnode', ...THREE];
    for (const host of hosts) await lab.must(host, ['sh', '-ec', LOCK_ROOT_OUT]);
    await moveKey('headnode', hostWithKey);
    onTestFinished(async () => {
      for (const host of hosts) await lab.must(host, ['mv', '-T', '/root/.ssh.away', '/root/.ssh']);
      await moveKey(hostWithKey, 'headnode');
    });
  }

  test('without the CA key, the run names the files to provide before any change', async () => {
    await lab.must('headnode', ['mv', KEY, `${KEY}.away`]);
    const run = await runPlaybook(lab, EXTEND);
    await lab.must('headnode', ['mv', `${KEY}.away`, KEY]);
    expect(run).toMatchObject({ exitCode: 4, changes: [] });
    expect(run.said).toContain('/etc/ssl/etcd/ssl/member-node002.pem for 10.141.0.2');
  });

  test('the error says what to do if sudo or its password is missing', async () => {
    await requireSudo('node001');
    succeeded(await userTypes(`printf '[etcd]\\nnode00[1:3]\\n' > hosts; umask 077; echo ${PASSWORD} > password`));
    const withoutSudo = await userTypes('quorate run snapshot -i hosts --yes');
    expect(withoutSudo.stdout + withoutSudo.stderr).toContain('ansible_become=true');
    succeeded(await userTypes("printf '[etcd:vars]\\nansible_become=true\\n' >> hosts"));
    const withoutPassword = await userTypes('quorate run snapshot -i hosts --yes');
    expect(withoutPassword.stdout + withoutPassword.stderr).toMatch(/wants\s+a\s+password.*-K/s);
  });

  test('one member becomes three through sudo, although the run is killed', async () => {
    await requireSudo('node001');
    await whileWriting(lab, async () => {
      const killed = await disturb(
        lab,
        asUser(`echo $$ > run.pid; exec quorate run ${quickly(EXTEND).join(' ')} ${WITH_SUDO} --yes --json`),
        event => event.type === 'changing' && event.where.name.startsWith('Set up and start etcd on node003'),
        () => lab.must('headnode', asUser('kill -KILL "$(cat run.pid)"')),
      );
      expect(killed.happened, killed.said).toBe(true);
      succeeded(await userTypes('quorate resume last --yes'));
    });
    expect(await votersAt(lab, 'node003')).toEqual(THREE);
    expect(await lab.must('node003', ['ps', '-C', 'etcd', '-o', 'user='])).toBe('etcd');
    expect((await lab.exec('node003', ['test', '-e', KEY])).exitCode).toBe(1);
    const { stdout } = succeeded(await userTypes(`quorate status --json ${WITH_SUDO}`));
    expect(JSON.parse(stdout).members).toContainEqual(expect.objectContaining({ name: 'etcd1', health: 'healthy' }));
  });

  test('a second extension as root changes nothing, and status reports "all is well"', async () => {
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
    expect(await lab.must('node004', ['systemctl', 'is-active', 'etcd-snapshot-etcd.timer'])).toBe('active');
  });

  test('after the loss of the majority, three members are restored from a snapshot that only root on one host can read', async () => {
    succeeded(await lab.lab('fault', 'wipe', 'node001'));
    succeeded(await lab.lab('fault', 'power-on', 'node001'));
    await etcdctlAt(lab, 'node002', 'put', 'kept', 'yes');
    await mustRun(lab, 'snapshot');
    const snapshot = await newestSnapshot(lab, 'node002');
    for (const fault of ['wipe', 'power-on']) succeeded(await lab.lab('fault', fault, 'node003'));
    succeeded(await lab.lab('fault', 'power-off', 'node004'));
    const given = inputs(`nodes=${THREE}`, `snapshot=${snapshot}`, 'lost=node004');
    await requireSudo('node002');
    succeeded(await userTypes('sed -i s/1:3/1:4/ hosts'));
    // Without a quorum, etcd 3.5 does not list the members.
    const restore = quickly(['restore-cluster', ...given, '--allow', 'newer-data,quorum-lost,unseen']);
    succeeded(await userTypes(`quorate run ${restore.join(' ')} ${WITH_SUDO} --yes`));
    expect((await userTypes(`grep -rl ${PASSWORD} .local`)).stdout).toBe('');
    expect(await votersAt(lab, 'node001')).toEqual(THREE);
    expect(await etcdctlAt(lab, 'node003', 'get', 'kept', '--print-value-only')).toBe('yes');
  });
});
