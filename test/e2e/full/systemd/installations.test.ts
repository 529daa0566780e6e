// Other installations under systemd than that of CI's chain, and an etcd that something else starts.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded, type TestLab } from '../../../support/lab.ts';
import { runPlaybook, until } from '../../../support/runs.ts';
import { etcdctlAt, mustRun, votersAt, whileWriting } from '../../../support/systemd-lab.ts';

const status = (lab: TestLab) => lab.exec('headnode', ['quorate', 'status']);
const writeInventory = (lab: TestLab, ...lines: string[]) =>
  lab.must('headnode', ['tee', '/etc/ansible/hosts'], ['[etcd]', ...lines, ''].join('\n'));

describeOnLab('flags in the unit, with certificates for peers and for clients', () => {
  const lab = withChain(
    'e2e-systemd-flags',
    '--platform',
    'systemd',
    '--settings',
    'flags',
    '--nodes',
    '4',
    '--members',
    '3',
  );
  const SERIALS =
    'for role in member peer; do openssl x509 -noout -serial -in /etc/ssl/etcd/ssl/$role-node002.pem; done';

  test('a member migrates to a host that lacks the user, by an inventory that has only names', async () => {
    await writeInventory(lab, 'node00[1:4]');
    await lab.must('node004', ['userdel', 'etcd']);
    await whileWriting(lab, () => mustRun(lab, 'migrate-member', '-e', 'from=node001', '-e', 'to=node004'));
    expect(await votersAt(lab, 'node004')).toEqual(['node002', 'node003', 'node004']);
    expect((await lab.exec('node001', ['systemctl', 'is-enabled', 'etcd'])).stdout).toBe('disabled');
    expect(await status(lab)).toMatchObject({ exitCode: 0 });
  });

  test('raise-quota gives the members a higher quota', async () => {
    await whileWriting(lab, () => mustRun(lab, 'raise-quota', '-e', 'gib=4'));
    expect(await lab.must('node004', ['ps', '-C', 'etcd', '-ww', '-o', 'args='])).toContain(
      '--quota-backend-bytes=4294967296',
    );
  });

  test('renew-certificate renews expired certificates', async () => {
    const before = await lab.must('node002', ['sh', '-c', SERIALS]);
    for (const role of ['member', 'peer']) {
      const path = `/etc/ssl/etcd/ssl/${role}-node002.pem`;
      const sign =
        'cd /etc/ssl/etcd/ssl; openssl x509 -noout -pubkey > /root/public; openssl x509 -new -force_pubkey /root/public -subj /CN=expired -CA ca.pem -CAkey ca-key.pem -days -1';
      await lab.must(
        'node002',
        ['tee', path],
        await lab.must('headnode', ['sh', '-c', sign], await lab.must('node002', ['cat', path])),
      );
    }
    await whileWriting(lab, () => mustRun(lab, 'renew-certificate', '-e', 'node=node002'));
    const after = (await lab.must('node002', ['sh', '-c', SERIALS])).split('\n');
    expect(after.filter(serial => before.includes(serial))).toEqual([]);
    expect(await etcdctlAt(lab, 'node002', 'get', 'nothing')).toBe('');
  });

  test('a member is backed up and restored', async () => {
    await mustRun(lab, 'backup-member', '-e', 'node=node003');
    await mustRun(lab, 'restore-member', '-e', 'node=node003', '--allow', 'voters-down');
    for (const playbook of ['verify', 'preflight']) await mustRun(lab, playbook);
  });

  test('update-etcd updates the members once all hosts have the new version', async () => {
    succeeded(await lab.lab('install-etcd', '3.5', 'node002'));
    const refused = await runPlaybook(lab, ['update-etcd']);
    expect(refused).toMatchObject({ exitCode: 4, changes: [] });
    expect(refused.said).toContain('install it on node002,node003,node004');
    succeeded(await lab.lab('install-etcd', '3.5'));
    await whileWriting(lab, () => mustRun(lab, 'update-etcd'));
    expect(await etcdctlAt(lab, 'node004', 'endpoint', 'status', '--cluster')).toMatch(/^(.*, 3\.5\.\d+, .*\n?){3}$/);
  });
});

describeOnLab("Debian's unit with a configuration file, without TLS, with a password", () => {
  const options = ['--platform', 'systemd', '--settings', 'file', '--no-tls', '--nodes', '3'];
  // From 3.5.28 on, a learner answers otherwise. QUORATE_ETCD may name a folder with such programs.
  options.push('--etcd', '3.5');
  const lab = withChain('e2e-systemd-file', ...options);
  const PASSWORD = 'correct-horse';

  test('a missing password is not taken for a lost quorum', async () => {
    await etcdctlAt(lab, 'node001', 'user', 'add', `root:${PASSWORD}`);
    await etcdctlAt(lab, 'node001', 'auth', 'enable');
    expect((await runPlaybook(lab, ['snapshot'])).said).toMatch(/does not accept the login.*etcdctl_password/s);
  });

  test('one member becomes three, and the password is in no command line, output or journal', async () => {
    await lab.must('headnode', ['tee', '/root/password'], PASSWORD);
    await writeInventory(
      lab,
      'node00[1:3]',
      '[etcd:vars]',
      `etcdctl_password="{{ lookup('file', '/root/password') }}"`,
    );
    const logged = '#!/bin/sh\necho "$@" >> /root/arguments\nexec /cm/local/apps/etcd/current/bin/etcdctl "$@"\n';
    await lab.must(
      'node001',
      ['sh', '-c', 'rm /usr/bin/etcdctl; cat > /usr/bin/etcdctl; chmod +x /usr/bin/etcdctl'],
      logged,
    );
    const run = await mustRun(lab, 'extend-to-three', '-e', 'nodes=node001,node002,node003');
    expect(await etcdctlAt(lab, 'node003', `--user=root:${PASSWORD}`, 'member', 'list')).toMatch(
      /^(.*, started, .*, false\n?){3}$/,
    );
    expect(await lab.must('node003', ['ls', '/var/lib/etcd/node003'])).toBe('member');
    const kept = await Promise.all([
      lab.must('node001', ['cat', '/root/arguments']),
      lab.must('headnode', ['grep', '-r', '', '/root/.local/state/quorate']),
    ]);
    expect(kept[0]).toContain('member add');
    expect([JSON.stringify(run.events), ...kept].join()).not.toContain(PASSWORD);
    expect(await status(lab)).toMatchObject({ exitCode: 0 });
  });

  test('test-restore passes a snapshot with authentication enabled', async () => {
    expect(JSON.stringify((await mustRun(lab, 'test-restore')).events)).toContain('can be restored');
  });
});

describeOnLab('an etcd that something else starts', () => {
  const lab = withChain('e2e-external', '--platform', 'systemd', '--nodes', '3', '--members', '3');
  const NODES = ['node001', 'node002', 'node003'];

  async function onlyApiWorks(...runs: readonly string[][]): Promise<void> {
    expect(await status(lab)).toMatchObject({ exitCode: 0 });
    for (const words of runs) await mustRun(lab, ...words);
    const refused = await runPlaybook(lab, ['update-etcd']);
    expect(refused).toMatchObject({ exitCode: 4, changes: [] });
    expect(refused.said).toContain('cannot be run on the platform external');
  }

  test('is found by its process', async () => {
    const rename =
      'systemctl disable --now etcd; cd /etc/systemd/system; mv etcd.service pod.service; systemctl daemon-reload';
    await Promise.all(NODES.map(node => lab.must(node, ['sh', '-c', `${rename}; systemctl start pod`])));
    await until('etcd serves', async () => (await status(lab)).exitCode === 0);
    await onlyApiWorks(['snapshot'], ['verify'], ['move-leader', '-e', 'away_from=node001']);
    expect((await runPlaybook(lab, ['remove-member', '-e', 'node=node001'])).said).toContain('platform external');
  });

  test('is reached by its endpoints, without ssh', async () => {
    const files = { cacert: 'ca', cert: 'admin-headnode', key: 'admin-headnode-key' };
    const variables = Object.entries(files).map(([name, file]) => `etcdctl_${name}=/etc/ssl/etcd/ssl/${file}.pem`);
    const endpoints = 'etcdctl_endpoints=https://10.141.0.1:2379,https://10.141.0.2:2379';
    await writeInventory(
      lab,
      'localhost ansible_connection=local',
      '[etcd:vars]',
      'etcd_platform=external',
      endpoints,
      ...variables,
    );
    for (const node of NODES) succeeded(await lab.exec(node, ['systemctl', 'stop', 'ssh']));
    await onlyApiWorks(['snapshot'], ['test-restore'], ['compact'], ['defragment']);
  });
});
