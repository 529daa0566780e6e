// Something breaks while the only member gets its first peer.
import { expect, test } from 'vitest';
import { withCheckpoint } from '../../../support/chain.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';
import { disturb, runPlaybook } from '../../../support/runs.ts';

const MIGRATE = ['migrate-member', '-e', 'from=node001', '-e', 'to=node002'];
const ROLE = 'configurationoverlay; use kube-default-etcd; roles; use etcd::host';
const CLOSED_PORT = `table inet site {
  chain input {
    type filter hook input priority 0
    iifname != lo tcp dport 2380 reject with icmpx admin-prohibited
  }
}
`;
const ONLY_SSH = `table inet site {
  chain input {
    type filter hook input priority 0; policy drop
    ct state established,related accept
    iifname lo accept
    tcp dport 22 accept
  }
}
`;

describeOnLab('a fault during the first addition', () => {
  const lab = withCheckpoint('e2e-midway', ['--nodes', '2', '--members', '1']);
  const status = async () => JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout);
  const type = (command: string) => lab.must('headnode', ['sh', '-c', `${command} --yes`]);

  test('a closed peer port is named, and the same command finishes once it is open', async () => {
    await lab.etcdctl('node001', 'put early kept');
    await lab.must('node001', ['nft', '-f', '-'], CLOSED_PORT);
    expect((await runPlaybook(lab, MIGRATE)).said).toContain(
      'cannot connect to the peer port at https://10.141.0.1:2380',
    );
    expect((await status()).advice.reason).toContain('port 2380');

    await lab.must('node001', ['nft', 'delete', 'table', 'inet', 'site']);
    expect(await runPlaybook(lab, MIGRATE)).toMatchObject({ exitCode: 0, said: '' });
    expect(await lab.etcdctl('node002', 'get early')).toContain('kept');
  });

  test('if the new node admits only ssh, the run ends although a client writes, and is resumed later', async () => {
    await lab.must('node002', ['nft', '-f', '-'], ONLY_SSH);
    succeeded(await lab.lab('writer', 'start'));
    expect((await runPlaybook(lab, MIGRATE)).said).toMatch(/port at .*node002 has the nftables rule .*policy drop/);
    expect((await status()).advice.reason).toContain('To see the rules: ssh node002');
    succeeded(await lab.lab('writer', 'stop'));

    await lab.must('node002', ['nft', 'delete', 'table', 'inet', 'site']);
    await type('quorate resume last');
    expect((await status()).members).toMatchObject([{ name: 'node002', role: 'voter', health: 'healthy' }]);
  });

  test('if the learner needs a snapshot and its peer port is closed, the run ends early and is resumed later', async () => {
    // Once the leader has compacted its log, a new member gets a snapshot instead of the entries.
    await lab.must('headnode', ['cmsh', '-c', `${ROLE}; set snapshotcount 2; commit`]);
    const snapshots = async () => {
      await lab.etcdctl('node001', 'put early kept');
      return await lab.must('node001', ['ls', '/var/lib/etcd/member/snap']);
    };
    await expect.poll(snapshots, { timeout: 120_000, interval: 1000 }).toContain('.snap');
    await lab.must('node002', ['nft', '-f', '-'], CLOSED_PORT);
    expect((await runPlaybook(lab, MIGRATE)).said).toContain(
      'node002 cannot become healthy: node001 cannot connect to the peer port',
    );

    await lab.must('node002', ['nft', 'delete', 'table', 'inet', 'site']);
    await type('quorate resume last');
    expect(await lab.etcdctl('node002', 'get early')).toContain('kept');
  });

  test('if the only voter dies, the plan restores the cluster from its learner', async () => {
    const { happened } = await disturb(
      lab,
      ['sh', '-c', `echo $$ >/run/migration.pid; exec quorate run ${MIGRATE.join(' ')} --yes --json`],
      event => event.type === 'ended' && event.where.name.startsWith('Start node002'),
      () => lab.must('headnode', ['sh', '-c', 'kill -INT "$(cat /run/migration.pid)"']),
    );
    expect(happened).toBe(true);
    const replicated = async () => {
      await lab.etcdctl('node001', 'put late kept');
      return await lab.etcdctl('node002', 'get --consistency=s late');
    };
    await expect.poll(replicated, { timeout: 120_000, interval: 1000 }).toContain('kept');
    succeeded(await lab.lab('fault', 'power-off', 'node001'));

    const { plan } = (await status()).fallback;
    expect(JSON.stringify(plan)).not.toContain('quorate resume');
    const [restore] = /quorate run restore-cluster.*/.exec(await type(plan[0].command));
    await type(restore);
    expect(await lab.etcdctl('node002', 'get late')).toContain('kept');
  });
});
