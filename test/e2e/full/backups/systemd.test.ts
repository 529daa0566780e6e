// Without a head node, the host of each member takes the scheduled snapshots.

import { expect, test } from 'vitest';
import type { Inspection } from '../../../../src/cli/snapshots/render-contents.ts';
import { etcdctl, saveSnapshot, untilServing } from '../../../../src/stage/by-hand.ts';
import { nodesUpTo } from '../../../../src/stage/stage.ts';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { commandsInManual } from '../../../support/manual.ts';
import { installAgeAndRclone, useFolderAsRemote } from '../../../support/offsite.ts';
import { runPlaybookUntil } from '../../../support/runs.ts';
import { labStage } from '../../../support/stage/lab-stage.ts';
import { accessTo, etcdctlAt, mustRun, whileWriting } from '../../../support/systemd-lab.ts';

describeOnLab('schedule-snapshots under systemd', () => {
  const lab = withChain('e2e-schedule-systemd', '--platform', 'systemd', '--nodes', '3', '--members', '3');
  const sh = (host: string, line: string) => lab.must(host, ['sh', '-c', line]);
  const type = (commands: string) => lab.must('headnode', ['bash', '--login', '-ec', `cd /root\n${commands}`]);
  const schedule = async () =>
    JSON.parse((await lab.exec('headnode', ['quorate', 'status', '--json'])).stdout).snapshotSchedule;

  test('status checks the schedule on every host', async () => {
    await mustRun(lab, 'schedule-snapshots', '-e', 'keep=1');
    const { unit } = await schedule();
    await sh('node002', `echo /bin/false > /usr/local/sbin/${unit}.command; ! systemctl start ${unit}`);
    await sh('node003', `rm /etc/systemd/system/${unit}.timer`);
    expect(await schedule()).toMatchObject({
      host: 'node002',
      missingOn: ['node003'],
      failure: { why: expect.stringContaining('/bin/false') },
    });
  });

  test('the commands of the manual copy a snapshot off the site, and bring it back', async () => {
    await installAgeAndRclone(lab, ['headnode', ...nodesUpTo(3)]);
    await useFolderAsRemote(lab);
    await type('quorate run schedule-snapshots -e command=none');
    const box = await lab.exec('headnode', [
      'bash',
      '--login',
      '-c',
      `printf '[other]\\ntype = local\\n[box]\\ntype = box\\ntoken = very-secret\\n' > /root/box.conf
      quorate run schedule-snapshots -e remote=box:etcd -e recipient=age1${'q'.repeat(58)} -e rclone_config=/root/box.conf --check --json`,
    ]);
    expect([box.exitCode, /token of Box/.test(box.stdout), box.stdout.includes('very-secret')]).toEqual([
      4,
      true,
      false,
    ]);
    // As the manual says for an etcd without Kubernetes.
    await type((await commandsInManual('backups', 'age-keygen')).replace(' -e kubernetes_files=true', ''));
    const said = await type(await commandsInManual('backups', 'snapshots --remote'));
    expect(said).toMatch(/node001\.tar\.gz\.age.*can be restored/s);
    expect(
      await sh('node002', `systemctl start ${(await schedule()).unit} && cat /var/backups/etcd/*.history`),
    ).toMatch(/host=node002.*sent_to=offsite:etcd/s);
  });

  test('restore-keys brings back a deleted prefix while a client writes, despite a kill', async () => {
    const read = (...words: string[]) => etcdctlAt(lab, 'node001', 'get', '--prefix', '/app/', ...words);
    const etcdctlLine = `etcdctl ${(await accessTo(lab, 'node001')).join(' ')}`;
    const puts = 'echo; seq -f "put /app/$batch/%g value-$batch" 100; echo; echo';
    await type(`for batch in $(seq 60); do { ${puts}; } | ${etcdctlLine} txn > /dev/null; done`);
    await type('quorate run snapshot');
    const before = await read();
    const inspection: Inspection = JSON.parse(await type('quorate inspect --json'));
    expect(inspection.prefixes[0]).toMatchObject({
      prefix: '/app/',
      keys: 6000,
      bytes: before.replaceAll('\n', '').length,
    });

    await whileWriting(lab, async () => {
      await etcdctlAt(lab, 'node001', 'del', '--prefix', '/app/');
      const restore = await commandsInManual('getting-data-back', 'restore-keys -e');
      const hasKeys = `${etcdctlLine} get --prefix /app/ --limit=1 | grep -q .`;
      await type(`${restore} --yes > /dev/null & until ${hasKeys}; do kill -0 $!; done; kill -KILL $!`);
      const { count } = JSON.parse(await read('--limit=1', '--write-out=json'));
      expect(count).toBeLessThan(6000);
      await etcdctlAt(lab, 'node001', 'put', '/app/9/99', 'later');
      expect(await type('quorate resume --yes')).toMatch(/5999 keys are restored; 1 stay .*\/app\/9\/99/);
    });
    expect(await read()).toBe(before.replace('/app/9/99\nvalue-9', '/app/9/99\nlater'));
  });

  test('a write that arrives during a restore brings the old cluster back', async () => {
    const [stage, nodes] = [await labStage(lab), ['node001', 'node002', 'node003']];
    const inputs = [`nodes=${nodes}`, `snapshot=${await saveSnapshot(stage)}`, 'despite_quorum=true'];
    const words = ['restore-cluster', ...inputs.flatMap(input => ['-e', input]), '--allow', 'quorum-lost'];
    const run = await runPlaybookUntil(lab, words, 'Record which', () =>
      etcdctl(stage, 'node001', 'put', 'late', 'kept'),
    );
    expect(run.said).toContain('nothing was restored, and the old cluster runs again');
    await untilServing(stage, nodes);
    expect(await etcdctl(stage, 'node003', 'get', 'late')).toContain('kept');
  });

  test('the cluster is restored from an off-site copy', async () => {
    await sh('node002', `systemctl start ${(await schedule()).unit}`);
    await etcdctlAt(lab, 'node002', 'put', 'after-the-copy', 'lost');
    const copy = ['snapshot=offsite:etcd', 'offsite_key=/root/etcd-offsite.key'];
    const inputs = ['nodes=node001,node002,node003', 'despite_quorum=true', ...copy].flatMap(input => ['-e', input]);
    await mustRun(lab, 'restore-cluster', ...inputs, '--allow', 'quorum-lost,newer-data');
    expect(await etcdctlAt(lab, 'node002', 'get', 'after-the-copy')).toBe('');
    expect(await etcdctlAt(lab, 'node002', 'get', '/app/9/99')).toContain('later');
  });

  test('a snapshot of a database that was deleted fails at once and names the file, in a run and in the schedule', async () => {
    const { unit } = await schedule();
    await sh('node001', 'rm /var/lib/etcd/member/snap/db');
    const named = /\/var\/lib\/etcd\/member\/snap\/db\s+was\s+deleted/;
    expect(await lab.exec('headnode', ['quorate', 'run', 'snapshot'])).toMatchObject({
      exitCode: 4,
      stdout: expect.stringMatching(named),
    });
    expect(await sh('node001', `! systemctl start ${unit} && journalctl --sync && journalctl --unit=${unit}`)).toMatch(
      named,
    );
  });
});
