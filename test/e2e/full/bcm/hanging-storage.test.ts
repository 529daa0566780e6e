// The head node's /cm/shared blocks every access, as a hard NFS mount does without its server.
import { expect, test } from 'vitest';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';

/** Mounts a FUSE file system, and keeps its device open without ever answering. */
const DEAD_SERVER = `test -e /dev/fuse || mknod /dev/fuse c 10 229
exec 7<> /dev/fuse
mount --internal-only --no-canonicalize --types fuse --options fd=7,rootmode=40000,user_id=0,group_id=0 dead /cm/shared || exit
sleep infinity &`;

describeOnLab('shared storage that hangs', () => {
  const lab = withChain('e2e-storage', '--nodes', '3', '--members', '3');
  const type = (line: string) => lab.exec('headnode', ['bash', '--login', '-c', line]);

  test('is named by status, after its verdict on etcd', async () => {
    for (const host of ['headnode', 'node001', 'node002', 'node003'])
      await lab.must(host, ['systemd-run', '--quiet', '--service-type=forking', 'sh', '-c', DEAD_SERVER]);
    const { stdout } = await type('quorate status');
    expect(stdout).toMatch(/^clients can read and write/);
    expect(stdout).toContain('the storage of /cm/shared does not answer on this machine');
  });

  test('does not keep the monitoring plugin from ending at its time limit', async () => {
    expect(await type('quorate status --format nagios -t 2')).toMatchObject({ exitCode: 3 });
  });

  test('makes the snapshot playbook fail, and the commands that it prints then succeed', async () => {
    let ended = await type('quorate run snapshot --yes');
    for (const cause of ['the storage /cm/shared does not answer', 'the storage of /cm/shared/backup/etcd']) {
      const said = ended.stdout + ended.stderr;
      expect(said).toContain(cause);
      ended = await type(said.match(/QUORATE_STATE_DIR=\S+ quorate run .*/g)?.at(-1) ?? 'false');
    }
    succeeded(ended);
  });
});
