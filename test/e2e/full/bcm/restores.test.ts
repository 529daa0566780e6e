// Restores on sites that differ from the article's, with an etcd that can bump the revision. Judged by plain etcdctl.

import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { cmsh, isActive, runPlaybook, serve, until } from '../../../support/runs.ts';

const NODES = ['node001', 'node002', 'node003'];
const OVERLAY = 'configurationoverlay; use kube-default-etcd';
const ROLE = `${OVERLAY}; roles; use etcd::host`;
const WAL_DIR = '/var/lib/etcd-wal';
const FORCED = ['-e', 'despite_quorum=true', '--allow', 'quorum-lost,newer-data'];

describeOnLab('restore-cluster on other sites', () => {
  const lab = withChain('e2e-restore-sites', '--nodes', '4', '--members', '3', '--etcd', '3.5');
  const sh = (host: string, script: string) => lab.must(host, ['bash', '-lc', script]);
  const wordsFor = (snapshot: string) => ['restore-cluster', '-e', `nodes=${NODES}`, '-e', `snapshot=${snapshot}`];
  const run = async (...words: readonly string[]) => {
    const { exitCode, said, changes } = await runPlaybook(lab, words);
    expect(exitCode, said).toBe(0);
    return changes;
  };
  const restore = (snapshot: string, ...more: readonly string[]) => run(...wordsFor(snapshot), ...FORCED, ...more);
  const valueOn = (node: string) => lab.etcdctl(node, 'get --print-value-only k');
  const revision = async (): Promise<number> =>
    JSON.parse(await lab.etcdctl('node001', 'get k -w json')).header.revision;
  const apiServer = async () =>
    (await lab.exec('headnode', ['systemctl', 'is-active', 'kube-apiserver'])).stdout.trim();
  const emptyOverlay = async () => {
    await cmsh(lab, `${OVERLAY}; clear nodes; commit`);
    for (const node of NODES) await until(`${node} is stopped`, async () => !(await isActive(lab, node)));
  };

  test('a bare copy of a database is restored only by name, also onto a node with another /cm/shared', async () => {
    await lab.etcdctl('node002', 'put k 1 && etcdctl snapshot save /cm/shared/k.db');
    await sh('node002', 'head -c -32 /cm/shared/k.db > /cm/shared/bare.db');
    await lab.etcdctl('node002', 'del k');
    await sh('node001', 'mount -t tmpfs other /cm/shared');
    const refused = await runPlaybook(lab, [...wordsFor('/cm/shared/bare.db'), ...FORCED]);
    expect(refused).toMatchObject({ exitCode: 4, changes: [], said: expect.stringContaining('without_checksum=true') });
    await restore('/cm/shared/bare.db', '-e', 'without_checksum=true');
    await sh('node001', 'test -s /cm/shared/bare.db && umount /cm/shared');
    expect(await valueOn('node001')).toBe('1');
    expect(await revision()).toBeGreaterThanOrEqual(1_000_000_000);
  });

  test('what an interrupted restore leaves is undone by the command that the next run names', async () => {
    await lab.etcdctl('node001', 'put k newest');
    await sh('headnode', 'systemctl stop kube-apiserver');
    const { said } = await runPlaybook(lab, wordsFor('/cm/shared/k.db'));
    expect(said).toContain('To undo that: quorate run start-api-servers');
    await run('start-api-servers');
    expect(await apiServer()).toBe('active');

    await emptyOverlay();
    await sh('headnode', 'systemctl stop kube-apiserver');
    const mixed = await runPlaybook(lab, ['start-cluster', '-e', 'nodes=node001,node002,node004']);
    expect(mixed).toMatchObject({ exitCode: 4, changes: [], said: expect.stringContaining('node004 holds no data') });
    await run('start-cluster', '-e', `nodes=${NODES}`);
    expect(await valueOn('node003')).toBe('newest');
    expect(await apiServer()).toBe('active');
  });

  test('with a separate log and two peer URLs, a second restore raises the revision again', async () => {
    await emptyOverlay();
    for (const node of NODES) await sh(node, `mv /var/lib/etcd/member/wal ${WAL_DIR}`);
    const urls = 'append advertisepeerurls https://$ip:2390; append listenpeerurls https://0.0.0.0:2390';
    await cmsh(lab, `${ROLE}; append options "--wal-dir=${WAL_DIR}"; ${urls}; commit`);
    await cmsh(lab, `${OVERLAY}; set nodes ${NODES}; commit`);
    await serve(lab, NODES);

    const before = await revision();
    await restore('/cm/shared/k.db');
    expect(await revision()).toBeGreaterThan(before);
    expect(await valueOn('node001')).toBe('1');
    expect((await lab.etcdctl('node001', 'member list')).match(/:2390/g)).toHaveLength(3);
    expect(await sh('node001', `ls ${WAL_DIR}.aside/*; ls /var/lib/etcd/member`)).toMatch(/\.wal\nsnap\n?$/);
  });

  test('a member with a separate log and two peer URLs is backed up, emptied and restored', async () => {
    await run('backup-member', '-e', 'node=node003');
    await sh('node003', `rm -r /var/lib/etcd/member ${WAL_DIR}`);
    await run('restore-member', '-e', 'node=node003', '--allow', 'voters-down');
    expect(await valueOn('node003')).toBe('1');
  });
});
