// Endings that must name what was done, and offer only what helps.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { connect } from '../../../src/memory-cluster/connection.ts';
import { takeAway } from '../../../src/memory-cluster/events.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { checkStatusOn } from '../../support/memory-cluster/status.ts';

const endOf = ({ events }: MemoryRun) => events.findLast(({ type }) => type === 'run-ended');
const changesOf = ({ events }: MemoryRun) => events.filter(({ type }) => type === 'changing');
const three = (platform = 'bcm') => memoryCluster({ voters: 3, platform });

test('if one member cannot write its snapshot, the run fails and names the other files', async () => {
  const cluster = await three('systemd');
  const full = { code: 1, stdout: '', stderr: 'No space left on device' };
  const failing = async (to, host) => {
    const direct = await connect(to, host);
    const fails = job => host === 'node003' && job.argv.includes('save');
    return { ...direct, execute: async job => (fails(job) ? full : await direct.execute(job)) };
  };
  const run = await runOn(cluster, 'snapshot', {}, { connect: failing });
  expect(run.error.message).toMatch(/2 of 3 snapshots were written: .*node003/);
  expect(
    endOf(run)
      .left.map(({ host }) => host)
      .toSorted(),
  ).toEqual(['node001', 'node002']);
  expect(run.events.filter(({ halfWay }) => halfWay)).toEqual([]);
  expect(endOf(run).next.join()).not.toContain('resume');
});

describe('a file of tasks that cannot be loaded', () => {
  const broken = join(mkdtempSync(join(tmpdir(), 'quorate-test-')), 'whole.yml');
  writeFileSync(broken, '- hosts: all\n  tasks: []\n');
  const including = (task: string): string => `
- hosts: node003
  gather_facts: false
  tasks:
    - ${task}
    - include_tasks: "{{ '${broken}' | realpath }}"
    - systemd_service: { name: etcd, state: restarted }
`;

  test('stops rolling-restart before its snapshot, with its line', async () => {
    const run = await runOn(await three(), 'rolling-restart', { tasks: broken });
    expect([run.error.message, changesOf(run)]).toEqual([expect.stringContaining('whole.yml:1:3'), []]);
  });

  test("stops a user's playbook before its first command", async () => {
    const run = await runOn(await three(), including('command: wall'));
    expect([run.outcome, changesOf(run)]).toEqual(['refused', []]);
  });

  test('is only a doubt if an earlier task writes it', async () => {
    const cluster = await three();
    cluster.machine('node003').disk.makeDirectory(dirname(broken));
    const run = await runOn(cluster, including(`copy: { dest: ${broken}, content: '[]' }`));
    expect([run.outcome, changesOf(run).length]).toEqual(['failed', 1]);
  });
});

describe('without root, status', () => {
  const records = { withoutRoot: { deniedFolders: ['/cm/shared/backup/etcd'] } };

  test('does not claim that a folder which it cannot read has no snapshot', async () => {
    const { report } = await checkStatusOn(await three(), { records });
    expect(report.causes).toEqual([]);
    expect(report.checks).toContainEqual(
      expect.objectContaining({ outcome: 'incomplete', text: expect.stringContaining('only root can read') }),
    );
  });

  test('asks for root, and not for a restart of CMDaemon', async () => {
    const { report } = await checkStatusOn(await three(), { records, platformProblem: 'no certificate' });
    expect(report.advice).toMatchObject({ command: 'sudo -i quorate status', reason: /needs root/ });
  });
});

test('a refused stop under BCM names backup-member, and does not offer status', async () => {
  const tasks =
    '[systemd_service: { name: etcd, state: stopped }, command: wall, systemd_service: { name: etcd, state: started }]';
  const end = endOf(await runOn(await three(), `- { hosts: node003, gather_facts: false, tasks: ${tasks} }\n`));
  expect(end.error.hint).toContain('backup-member');
  expect(end.next).toEqual([expect.stringContaining('--allow')]);
});

test('async_status of an unknown job offers a new run', async () => {
  const end = endOf(
    await runOn(await three(), '- { hosts: node003, gather_facts: false, tasks: [async_status: { jid: x }] }\n'),
  );
  expect(end.next).toEqual([expect.stringContaining('quorate run')]);
});

test('update-etcd under kubeadm names kubeadm at once, even if a member is down', async () => {
  const cluster = await three('kubeadm');
  takeAway(cluster, 'node003');
  expect((await runOn(cluster, 'update-etcd')).error.message).toContain('kubeadm upgrade apply');
});

test('start-member does not try again for a member that crashes', async () => {
  const cluster = await three('systemd');
  const machine = cluster.machine('node003');
  const outdated = machine.data;
  cluster.write();
  machine.stop();
  // The leader knows that it has acknowledged more, so it panics.
  machine.save(outdated);
  const run = await runOn(cluster, 'start-member', { node: 'node003' });
  expect(run.error.message).toContain('node003');
  expect(changesOf(run)).not.toEqual([]);
  expect(run.events.filter(({ type }) => type === 'retry')).toEqual([]);
});
