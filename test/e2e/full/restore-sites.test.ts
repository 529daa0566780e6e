// Restores on sites that differ from the article's, with an etcd that can bump the revision. Judged by plain etcdctl.
import { expect, test } from 'vitest';
import { describeOnLab, succeeded, withLab } from '../../support/lab.ts';
import { cmsh, isActive, leaderOf, memberList, overlays, runPlaybook, serve, until } from '../../support/runs.ts';

const NODES = ['node001', 'node002', 'node003'];
const OVERLAY = 'configurationoverlay; use kube-default-etcd';
const ROLE = `${OVERLAY}; roles; use etcd::host`;
const WAL_DIR = '/var/lib/etcd-wal';
const FORCED = ['-e', 'despite_quorum=true', '--allow', 'quorum-lost,newer-data'];

describeOnLab('restore-cluster on other sites', () => {
  const lab = withLab('e2e-restore-sites', '--nodes', '4', '--members', '3', '--etcd', '3.5');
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

  test('a cluster without any key', async () => {
    await lab.etcdctl('node001', 'snapshot save /cm/shared/empty.db');
    await run(...wordsFor('/cm/shared/empty.db'), '-e', 'despite_quorum=true', '--allow', 'quorum-lost');
    expect(await revision()).toBeGreaterThanOrEqual(1_000_000_000);
    expect(await memberList(lab, 'node002')).toEqual(NODES);
  });

  test('the revision never falls, also at the second restore, and a watch from before is cancelled', async () => {
    await lab.etcdctl('node001', 'put k 1 && etcdctl snapshot save /cm/shared/k.db');
    for (const _ of ['first', 'second']) {
      await lab.etcdctl('node001', 'put k 2 && etcdctl put k 3');
      const before = await revision();
      await restore('/cm/shared/k.db');
      expect(await valueOn('node003')).toBe('1');
      expect(await revision()).toBeGreaterThan(before);
      const watch = await lab.exec('node002', [
        'bash',
        '-lc',
        `module load etcd; timeout 20 etcdctl watch k --rev=${before}`,
      ]);
      expect(watch.stderr).toContain('required revision has been compacted');
    }
  });

  test('a bare copy of a database, only by name', async () => {
    await sh('node001', 'cp /var/lib/etcd/member/snap/db /cm/shared/bare.db');
    await lab.etcdctl('node001', 'del k');
    const refused = await runPlaybook(lab, [...wordsFor('/cm/shared/bare.db'), ...FORCED]);
    expect(refused).toMatchObject({ exitCode: 4, changes: [], said: expect.stringContaining('without_checksum=true') });
    await restore('/cm/shared/bare.db', '-e', 'without_checksum=true');
    expect(await valueOn('node002')).toBe('1');
  });

  test('a snapshot that one node does not see, because it has another /cm/shared, is copied to it', async () => {
    await lab.etcdctl('node002', 'put k seen && etcdctl snapshot save /cm/shared/seen.db && etcdctl del k');
    await sh('node001', 'mount -t tmpfs other /cm/shared');
    await restore('/cm/shared/seen.db');
    expect(await valueOn('node001')).toBe('seen');
    await sh('node001', 'test -s /cm/shared/seen.db && umount /cm/shared');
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

  test('a separate log and two peer URLs: restore, backup, removal and addition', async () => {
    await emptyOverlay();
    for (const node of NODES) await sh(node, `mv /var/lib/etcd/member/wal ${WAL_DIR}`);
    const urls = 'append advertisepeerurls https://$ip:2390; append listenpeerurls https://0.0.0.0:2390';
    await cmsh(lab, `${ROLE}; append options "--wal-dir=${WAL_DIR}"; ${urls}; commit`);
    await cmsh(lab, `${OVERLAY}; set nodes ${NODES}; commit`);
    await serve(lab, NODES);

    await restore('/cm/shared/k.db');
    expect(await valueOn('node001')).toBe('1');
    expect((await lab.etcdctl('node001', 'member list')).match(/:2390/g)).toHaveLength(3);
    expect(await sh('node001', `ls ${WAL_DIR}.aside/*; ls /var/lib/etcd/member`)).toMatch(/\.wal\nsnap\n?$/);

    await run('backup-member', '-e', 'node=node003');
    await sh('node003', `rm -r /var/lib/etcd/member ${WAL_DIR}`);
    await run('restore-member', '-e', 'node=node003', '--allow', 'voters-down');
    expect(await valueOn('node003')).toBe('1');

    await run('remove-member', '-e', 'node=node003');
    expect(await sh('node003', `ls -A ${WAL_DIR}`)).toBe('');
    await run('add-member', '-e', 'node=node003');
    expect(await valueOn('node003')).toBe('1');
    expect((await lab.etcdctl('node001', 'member list')).match(/:2390/g)).toHaveLength(3);
  });

  test('members with other names than their nodes: snapshot, move-leader and start-member do their work', async () => {
    await cmsh(lab, `${ROLE}; set membername etcd-$hostname; commit`);
    const listed = () => lab.etcdctl('node001', 'member list').catch(() => '');
    await until('the members are renamed', async () => (await listed()).match(/, etcd-node00\d,/g)?.length === 3);
    await serve(lab, NODES);

    await run('snapshot', '-e', 'backup_dir=/cm/shared/named');
    expect((await sh('node001', 'ls /cm/shared/named')).match(/etcd-etcd-node00\d/g)).toHaveLength(3);
    const leader = await leaderOf(lab, 'node001');
    await run('move-leader', '-e', `away_from=${leader}`);
    expect(await leaderOf(lab, 'node001')).not.toBe(leader);
    expect(await runPlaybook(lab, ['move-leader', '-e', 'away_from=node01'])).toMatchObject({ exitCode: 4 });

    succeeded(await lab.lab('fault', 'cmdaemon', 'givesUp=true'));
    await sh(leader, 'systemctl stop etcd');
    await run('start-member', '-e', `node=${leader}`);
    succeeded(await lab.lab('fault', 'cmdaemon', 'givesUp=false'));
    expect(await valueOn(leader)).toBe('1');
  });

  test('a role through a category', async () => {
    const moves = NODES.map(node => `use ${node}; set category control; commit`).join('; ');
    await cmsh(lab, `category; clone default control; commit; device; ${moves}`);
    await cmsh(lab, `${OVERLAY}; set categories control; clear nodes; commit`);
    expect((await overlays(lab)).members).toEqual([]);
    await lab.etcdctl('node001', 'del k');
    await restore('/cm/shared/k.db');
    expect(await valueOn('node002')).toBe('1');
    expect(await cmsh(lab, `${OVERLAY}; get categories`)).toContain('control');
    expect((await overlays(lab)).members).toEqual([]);
  });
});
