// Incidents whose first step is not enough. Their advice is followed to its end, and judged by plain etcdctl.
import { expect, test } from 'vitest';
import { etcdctl } from '../../../../src/stage/by-hand.ts';
import { catalogue } from '../../../faults/catalogue.ts';
import { withCheckpoint } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { heal } from '../../../support/stage/heal.ts';
import { labStage } from '../../../support/stage/lab-stage.ts';
import { mustRun } from '../../../support/systemd-lab.ts';

describeOnLab('plans that take several steps', () => {
  const lab = withCheckpoint(
    'e2e-long-plans',
    ['--platform', 'systemd', '--nodes', '3', '--members', '3', '--etcd', '3.5'],
    fresh => mustRun(fresh, 'snapshot'),
  );

  async function after(name: string) {
    const stage = await labStage(lab);
    await etcdctl(stage, 'node001', 'put', 'after-the-snapshot', 'kept');
    await stage.status();
    await catalogue[name].strike(stage, 'node002');
    return stage;
  }

  test('a database that was deleted under all members is saved from the open file, and restored', async () => {
    const stage = await after('the databases were deleted under all members');
    const [save] = /quorate run snapshot-without-quorum -e node=\w+/.exec((await stage.status()).advice.reason);
    const saved = await stage.sh('headnode', `${save} --yes`);
    const [restore] = /quorate run restore-cluster.*/.exec(saved);
    expect(await stage.type(restore)).toEqual({
      exitCode: 0,
      said: '',
    });
    expect(await etcdctl(stage, 'node002', 'get', 'after-the-snapshot')).toContain('kept');
  });

  test("renewing the certificates does not pass over the administrator's, which has expired", async () => {
    const stage = await after("the administrator's certificate has expired");
    await stage.sh('headnode', 'quorate run renew-certificate --yes');
    const check = 'openssl x509 -noout -checkend 86400 -in /etc/ssl/etcd/ssl/admin-headnode.pem';
    expect(await stage.sh('headnode', check)).toContain('will not expire');
  });

  test('a cluster whose nodes all have new addresses comes back there with its data', async () => {
    const stage = await after('all nodes have new addresses');
    const { steps, failed } = await heal(stage);
    expect(failed).toEqual([]);
    expect(steps.join('\n')).toMatch(/snapshot-without-quorum.*\n.* mv .*\nquorate run restore-cluster/);
    const login = ['cacert=$PWD/ca.pem', 'cert=$PWD/member-node002.pem', 'key=$PWD/member-node002-key.pem'];
    const ask = `cd /etc/ssl/etcd/ssl; etcdctl --endpoints=https://10.141.1.2:2379 --${login.join(' --')}`;
    const answers = await stage.sh('node002', `${ask} get after-the-snapshot; ${ask} member list`);
    expect(answers).toContain('kept');
    expect(answers.match(/https:\/\/10\.141\.1\.\d:2380/g)).toHaveLength(3);
  });
});
