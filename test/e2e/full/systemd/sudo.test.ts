// Nobody is root: a user runs quorate, logs in under that name, and uses sudo with a password. The authority's key is on a member, as with kubespray.

import { beforeAll, expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';
import { etcdctlAt, newestSnapshot, votersAt, whileWriting } from '../../../support/systemd-lab.ts';

const NODES = ['node001', 'node002', 'node003'];
const PASSWORD = 'battery-staple';
const KEY = '/etc/ssl/etcd/ssl/ca-key.pem';
const REQUIRE_PASSWORD = `echo 'admin ALL=(ALL) ALL' > /etc/sudoers.d/admin
echo admin:${PASSWORD} | chpasswd`;

describeOnLab('etcd under systemd, through sudo', () => {
  const lab = withChain('e2e-systemd-sudo', '--platform', 'systemd', '--nodes', '3');
  const asUser = (commands: string) => lab.exec('headnode', ['su', '--login', 'admin', '--command', commands]);
  const run = async (words: string) =>
    succeeded(await asUser(`quorate run ${words} -i hosts --become-password-file password --yes`));

  beforeAll(async () => {
    for (const host of ['headnode', ...NODES]) await lab.must(host, ['sh', '-ec', REQUIRE_PASSWORD]);
    for (const node of NODES) await lab.must(node, ['rm', '/root/.ssh/authorized_keys']);
    await lab.must('node001', ['sh', '-c', `umask 077; cat > ${KEY}`], await lab.must('headnode', ['cat', KEY]));
    await lab.must('headnode', ['rm', KEY]);
    succeeded(await asUser(`printf '[etcd]\\nnode00[1:3]\\n' > hosts; umask 077; echo ${PASSWORD} > password`));
  });

  test('without sudo, and without its password, the remedy is named', async () => {
    const withoutSudo = await asUser('quorate run snapshot -i hosts --yes');
    expect(withoutSudo.stdout + withoutSudo.stderr).toContain('ansible_become=true');
    succeeded(await asUser("printf '[etcd:vars]\\nansible_become=true\\n' >> hosts"));
    const withoutPassword = await asUser('quorate run snapshot -i hosts --yes');
    expect(withoutPassword.stdout + withoutPassword.stderr).toMatch(/wants\s+a\s+password.*-K/s);
  });

  test('one member becomes three', async () => {
    await whileWriting(lab, () => run(`extend-to-three -e nodes=${NODES.join(',')} -e stable_for=1`));
    expect(await votersAt(lab, 'node003')).toEqual(NODES);
  });

  test('status takes the password too', async () => {
    const { stdout } = succeeded(await asUser('quorate status --json -i hosts --become-password-file password'));
    expect(JSON.parse(stdout).members).toContainEqual(expect.objectContaining({ name: 'etcd1', health: 'healthy' }));
  });

  test('a snapshot that only root on one host can read restores all three', async () => {
    await etcdctlAt(lab, 'node002', 'put', 'kept', 'yes');
    await run('snapshot');
    const snapshot = await newestSnapshot(lab, 'node002');
    for (const node of ['node002', 'node003'])
      await lab.must(node, ['sh', '-c', 'systemctl stop etcd; rm -r /var/lib/etcd/member']);
    await run(`restore-cluster -e nodes=${NODES.join(',')} -e snapshot=${snapshot} --allow newer-data,quorum-lost`);
    expect(await etcdctlAt(lab, 'node003', 'get', 'kept', '--print-value-only')).toBe('yes');
    expect((await asUser(`grep -rl ${PASSWORD} .local`)).stdout).toBe('');
  });
});
