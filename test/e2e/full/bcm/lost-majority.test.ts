// Under BCM 9 with etcd 3.4, the majority is lost and restored, and then one of the old members returns.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, type Finished, succeeded } from '../../../support/lab.ts';

const RESTORED = 'nodes=node001,node002,node004';
const BACKUP = '/cm/shared/backup/etcd';
const READYZ = '--cacert /cm/local/apps/kubernetes/var/etc/kubeca-default.pem https://127.0.0.1:6443/readyz';

const said = ({ stdout, stderr }: Finished): string => `${stdout}\n${stderr}`;

describeOnLab('restore-cluster under BCM', () => {
  const lab = withChain('e2e-majority', '--nodes', '4', '--members', '3');
  const run = (...words: string[]) =>
    lab.exec('headnode', ['quorate', 'run', 'restore-cluster', '-e', RESTORED, ...words]);
  const sh = (host: string, script: string) => lab.must(host, ['sh', '-c', script]);
  const newestOf = async (node: string) => (await sh('node001', `ls -t ${BACKUP}/etcd-${node}-* | head -n 1`)).trim();
  const clusterId = async () =>
    JSON.parse(await lab.etcdctl('node001', 'endpoint status -w json'))[0].Status.header.cluster_id;
  let snapshot = '';
  let oldId = 0;

  test('refuses a cluster that has a quorum, and a damaged snapshot, before it stops anything', async () => {
    await lab.etcdctl('node001', 'put in-the-snapshot yes');
    succeeded(await lab.exec('headnode', ['quorate', 'run', 'snapshot']));
    await lab.etcdctl('node001', 'put after-it yes');
    snapshot = await newestOf('node001');
    oldId = await clusterId();

    const quorate = await run('-e', `snapshot=${snapshot}`, '--yes', '--allow', 'quorum-lost');
    expect(quorate.exitCode).toBe(4);
    expect(said(quorate)).toContain('3 of 3 voters are healthy, so the cluster has a quorum');

    const unnamed = await run();
    expect(unnamed.exitCode).toBe(4);
    expect(said(unnamed)).toContain(`the newest snapshots, latest first: ${BACKUP}/etcd-node00`);

    const damaged = `${BACKUP}/etcd-damaged`;
    await sh(
      'node001',
      `cp ${snapshot} ${damaged} && printf DAMAGED | dd of=${damaged} bs=1 seek=9000 conv=notrunc status=none && ! cmp -s ${snapshot} ${damaged}`,
    );
    const insisted = ['-e', 'despite_quorum=true', '--yes', '--allow', 'quorum-lost'];
    const broken = await run('-e', `snapshot=${damaged}`, ...insisted);
    expect(broken.exitCode).toBe(4);
    expect(said(broken)).toMatch(/etcd-damaged is not a complete snapshot: the checksum at its end/);
    expect(said(broken)).toContain('nothing was changed');
    for (const node of ['node001', 'node002', 'node003']) await lab.must(node, ['systemctl', 'is-active', 'etcd']);
  });

  test('needs unreachable nodes to be declared lost, and --allow to stop the remaining member', async () => {
    succeeded(await lab.lab('fault', 'power-off', 'node003'));
    const asking = ['-e', `snapshot=${snapshot}`, '-e', 'despite_quorum=true', '--yes'];
    const newer = await run(...asking, '--allow', 'quorum-lost');
    expect(newer.exitCode).toBe(4);
    expect(said(newer)).toMatch(
      /holds newer data than the snapshot: revision \d+, written .*Its cluster has a quorum.*quorate status/,
    );

    const insisting = [...asking, '--allow', 'newer-data'];
    const silent = await run(...insisting);
    expect(silent.exitCode).toBe(4);
    expect(said(silent)).toContain('confirm it: -e lost=node003');

    const refused = await run(...insisting, '-e', 'lost=node003');
    expect(refused.exitCode).toBe(6);
    expect(said(refused)).toMatch(/refused[\s\S]*--allow quorum-lost/);
    await lab.must('node001', ['systemctl', 'is-active', 'etcd']);

    succeeded(await lab.lab('fault', 'wipe', 'node002'));
    succeeded(await lab.lab('fault', 'power-on', 'node002'));
  });

  // The two runs read the cluster ten times without a quorum. Each read takes 3 to 9 s, until etcdctl gives up.
  test('restores the snapshot as a new cluster if it is killed halfway and run again', async () => {
    const words = `restore-cluster -e ${RESTORED} -e snapshot=${snapshot} -e lost=node003 --yes --allow quorum-lost --allow newer-data`;
    const half = '"type":"ended".*"name":"Restore the snapshot.*"item":"node001"';
    await sh(
      'headnode',
      `quorate run ${words} --json >/root/killed 2>&1 & run=$!
       until grep -q '${half}' /root/killed; do kill -0 $run || { cat /root/killed; exit 1; }; sleep 0.2; done
       kill -KILL $run`,
    );
    expect((await lab.exec('node001', ['systemctl', 'is-active', 'etcd'])).stdout.trim()).toBe('inactive');

    // The lock of a run that was killed is taken over after 10 s.
    let again = await lab.exec('headnode', ['quorate', 'run', ...words.split(' ')]);
    while (again.exitCode === 7) again = await lab.exec('headnode', ['quorate', 'run', ...words.split(' ')]);
    expect(said(succeeded(again))).toMatch(/holds the data up to revision \d+/);
    // etcd 3.4.23 cannot bump the revision, so the clients that cache it must restart.
    expect(said(again)).toContain('ssh headnode systemctl try-restart kube-controller-manager kube-scheduler');
    expect(await lab.etcdctl('node004', 'get --print-value-only in-the-snapshot')).toBe('yes');
    expect(await lab.etcdctl('node004', 'get after-it')).toBe('');
    expect(await clusterId()).not.toBe(oldId);
    const members = await lab.etcdctl('node002', 'member list');
    expect(members.match(/node\d+/g)?.sort()).toEqual(['node001', 'node002', 'node004']);
    // One directory has the survivor's data, and the other has the data that the killed run had restored.
    expect((await sh('node001', 'ls -d /var/lib/etcd.aside/*/member')).trim().split('\n')).toHaveLength(2);
    expect(await sh('headnode', `curl -s ${READYZ}`)).toBe('ok');
  });

  test('changes nothing if it is run once more', async () => {
    const again = succeeded(await run('-e', `snapshot=${snapshot}`));
    expect(said(again)).toContain('nothing was changed');
  });

  test('keeps a returning member with the old data out, and moves those data aside in the next run', async () => {
    const members = await lab.etcdctl('node001', 'member list');
    // This site's exclude list keeps the unit and the data of a node without the role.
    await lab.must('headnode', ['cmsh', '-c', 'device; use node003; set excludelistsyncinstall "- /*"; commit']);
    succeeded(await lab.lab('fault', 'power-on', 'node003'));
    // BCM does not start the old member, so the test starts it by hand.
    await lab.must('node003', ['systemctl', 'start', '--no-block', 'etcd']);
    const refusals = async () => sh('node003', "journalctl -u etcd | grep -c 'cluster ID mismatch' || true");
    await expect.poll(async () => Number(await refusals()), { timeout: 30_000 }).toBeGreaterThan(0);
    expect(await lab.etcdctl('node001', 'member list')).toBe(members);
    expect(await lab.etcdctl('node002', 'get --print-value-only in-the-snapshot')).toBe('yes');

    await lab.must('node003', ['systemctl', 'stop', 'etcd']);
    succeeded(await run('-e', `snapshot=${snapshot}`, '--yes'));
    expect(await sh('node003', 'ls -A /var/lib/etcd')).toBe('');
    expect(await sh('node003', 'ls /var/lib/etcd.aside/*')).toContain('member');
  });
});
