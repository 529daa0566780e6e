// The manual's pages about backups and a lost quorum, on a real control plane of kubeadm. The tests build on each other.

import { expect, test } from 'vitest';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import { labStage } from '../../../src/stage/lab/lab-stage.ts';
import { nodesUpTo } from '../../../src/stage/stage.ts';
import {
  configMapsAt,
  describeWithKubernetes,
  untilApiServerIsReady,
  whileCreating,
} from '../../support/kubeadm-lab.ts';
import { succeeded, withLab } from '../../support/lab.ts';
import { written } from '../../support/manual.ts';
import { votersAt } from '../../support/systemd-lab.ts';

const NODES = nodesUpTo(3);
const FOLDER = '/var/backups/etcd';

describeWithKubernetes('backups and restores under kubeadm', () => {
  const lab = withLab('e2e-kubeadm-backups', '--platform', 'kubeadm', '--nodes', '5', '--members', '3');
  const type = (commands: string, host = 'headnode') => lab.must(host, ['bash', '--login', '-ec', commands]);
  /** `--yes` stands for the answer to the confirmation prompt. */
  const confirm = (command: string) => type(`${command} --yes`);
  const status = async (): Promise<StatusReport> => JSON.parse(await type('quorate status --json || true'));

  test('the schedule takes snapshots that can be restored, also while a member is down', async () => {
    await type(await written('backups', 'every=12'));
    const { snapshotSchedule: schedule } = await status();
    expect(schedule).toMatchObject({ keep: 14, isActive: true, missingOn: [] });
    const counts = () =>
      Promise.all(NODES.map(async node => Number(await type(`ls ${FOLDER}/*.history | wc -l`, node))));
    const [first = 0, second = 0, third = 0] = await counts();
    await (await labStage(lab)).stop('node002');
    expect((await status()).quorumStatus).toMatchObject({ voters: 3, healthy: 2 });
    for (const node of NODES) await type(`systemctl start ${schedule?.unit}`, node);
    expect(await counts()).toEqual([first + 1, second, third + 1]);
    expect(await type('quorate run test-restore')).toMatch(/can be restored.*configmaps \d+/s);
    expect(await type('quorate snapshots --verify')).toContain(FOLDER);
    await whileCreating(lab, NODES, async () => {
      await confirm(await written('lost-quorum', 'start-member'));
      await untilApiServerIsReady(lab, 'node002');
    });
  });

  test('two nodes are lost, and the runbook restores the cluster with all objects', async () => {
    const before = await configMapsAt(lab, 'node001');
    for (const node of ['node002', 'node003']) succeeded(await lab.lab('fault', 'power-off', node));
    expect(await type(`${await written('lost-quorum', 'status')} || true`)).toMatch(
      /^it is unknown whether .*: node002, node003 can't be asked/,
    );
    expect((await status()).members.map(({ role }) => role)).toEqual(['voter', 'voter', 'voter']);

    const saved = await confirm(await written('lost-quorum', 'snapshot-without-quorum'));
    const [snapshot = ''] = /\/\S+\/etcd-\S+-\d{14}/.exec(saved) ?? [];
    const restore = async (nodes: string) =>
      confirm((await written('lost-quorum', `${nodes} -e`)).replace('FILE', snapshot));
    await expect(restore('node005')).rejects.toThrow('node004 is not a control-plane node');
    await restore('node001');
    expect(await votersAt(lab, 'node001')).toEqual(['node001']);
    expect(await configMapsAt(lab, 'node001')).toEqual(before);
  });

  test('new nodes join the restored cluster', async () => {
    const extend = await written('lost-quorum', 'extend-to-three');
    await whileCreating(lab, ['node001', 'node004', 'node005'], () => confirm(extend));
  });
});
