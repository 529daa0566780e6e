// Every change is decided on the cluster as it is now: that of the affected host, with the members that are there at the moment.
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { MODULE_DIRECTORY } from '../../src/lab/standin/cmdaemon/environment-module.ts';
import { killed } from '../support/killed.ts';
import { describeOnLab, succeeded, withLab } from '../support/lab.ts';
import { isActive, memberList, runPlaybook } from '../support/runs.ts';

const VOTERS = ['node001', 'node002', 'node003'];
const SNAPSHOT = '/cm/shared/early.db';
const PATIENCE = { timeout: 180_000, interval: 1000 };

describeOnLab('the cluster as it is now', () => {
  const lab = withLab('e2e-changed', '--nodes', '5', '--members', '3');
  const fault = async (...words: string[]) => void succeeded(await lab.lab('fault', ...words));
  const sh = (host: string, script: string) => lab.exec(host, ['bash', '-lc', script]);
  const healthyIn = async (node: string) =>
    (await sh(node, 'module load etcd && etcdctl endpoint health --cluster 2>&1')).stdout.match(/is healthy/g)?.length;
  async function runOn(hosts: string, tasks: readonly string[], ...words: string[]) {
    const text = [`- hosts: ${hosts}`, '  tasks:', ...tasks.map(task => `    - ${task}`), ''].join('\n');
    await lab.must('headnode', ['tee', '/root/play.yml'], text);
    return await runPlaybook(lab, ['/root/play.yml', ...words]);
  }

  beforeAll(async () => {
    await lab.etcdctl('node001', 'put early yes');
    await lab.etcdctl('node001', `snapshot save ${SNAPSHOT}`);
  });

  test("a scratch copy is not taken for the member's data", async () => {
    const run = await runOn('node003', [
      `command: /cm/local/apps/etcd/current/bin/etcdctl snapshot restore ${SNAPSHOT} --data-dir /var/tmp/drill`,
      'file: { path: /var/tmp/drill, state: absent }',
    ]);
    expect(run).toMatchObject({ exitCode: 0, said: '' });
    expect(run.events.filter(({ type }) => type === 'judged')).toEqual([]);
    expect((await lab.exec('node003', ['test', '-e', '/var/tmp/drill'])).exitCode).toBe(1);
    expect(await healthyIn('node001')).toBe(3);
  });

  test('a restore is not resumed once the nodes that were cut off are back', async () => {
    for (const node of ['node002', 'node003']) await fault('cut', node);
    const restore = `restore-cluster -e nodes=node001 -e lost=node002,node003 -e snapshot=${SNAPSHOT}`;
    const command = `quorate run ${restore} --yes --allow quorum-lost --allow unseen`;
    expect(await killed(lab, command, 'changed .*Stop the API server')).toContain('status 137');
    for (const node of ['node002', 'node003']) await fault('heal', node);
    await expect.poll(() => healthyIn('node001'), PATIENCE).toBe(3);
    await lab.etcdctl('node002', 'put late yes');

    const [{ run }] = JSON.parse(await lab.must('headnode', ['quorate', 'runs', '--json']));
    const resumed = await lab.exec('headnode', ['quorate', 'resume', run, '--yes', '--json']);
    const { error, next } = JSON.parse(resumed.stdout.trimEnd().split('\n').at(-1));
    expect([resumed.exitCode, error.message]).toEqual([6, expect.stringContaining('the cluster has a quorum again')]);
    expect(await memberList(lab, 'node001')).toEqual(VOTERS);
    expect(await lab.etcdctl('node001', 'get --print-value-only late')).toBe('yes');

    succeeded(await sh('headnode', next[0]));
    await lab.must('headnode', ['systemctl', 'is-active', 'kube-apiserver']);
  });

  describe('with a second cluster', () => {
    beforeAll(async () => {
      const script = [
        'etcd; add second; commit',
        'configurationoverlay; clone kube-default-etcd second-etcd; set nodes node004 node005',
        'roles; use Etcd::Host; set etcdcluster second; commit',
      ].join('; ');
      succeeded(await sh('headnode', `cmsh -c '${script}'`));
      await vi.waitUntil(async () => (await healthyIn('node004')) === 2, PATIENCE);
    });

    test.each([
      'command: systemctl stop etcd',
      'systemd_service: { name: etcd, state: stopped }',
      'command: rm -rf /var/lib/etcd',
    ])('its voters are guarded against `%s`', async task => {
      const run = await runOn('node004,node005', [task]);
      expect(run).toMatchObject({ exitCode: 6, changes: [] });
      expect(run.said).toContain('quorum-lost: 2 of 2 voters are healthy');
      expect(await healthyIn('node004')).toBe(2);
    });

    async function expectGuardedWith(inventory: string) {
      await lab.must('headnode', ['tee', '/root/hosts.ini'], inventory);
      const run = await runOn('node004', ['systemd_service: { name: etcd, state: stopped }'], '-i', '/root/hosts.ini');
      expect(run).toMatchObject({ exitCode: 6, changes: [] });
      expect(run.said).toContain('quorum-lost: 2 of 2 voters are healthy');
      expect(await healthyIn('node004')).toBe(2);
    }

    test('also if the inventory does not know it', () => expectGuardedWith('[etcd]\nnode00[1:3]\n[others]\nnode004\n'));

    test('also as the only cluster of a site, whose name is not given', async () => {
      for (const node of ['node004', 'node005']) await lab.must(node, ['rm', '-r', `${MODULE_DIRECTORY}/kube-default`]);
      await expectGuardedWith('[etcd]\nnode004\nnode005\n');
    });

    test('also from a run on the head node', async () => {
      const run = await runOn('headnode', ['command: ssh node005 systemctl stop etcd']);
      expect(run).toMatchObject({ exitCode: 6, changes: [] });
      expect(await healthyIn('node004')).toBe(2);
    });
  });

  test("with a voter off, a script runs on another voter's host only with its --allow", async () => {
    await fault('power-off', 'node003');
    const script = '#!/bin/sh\n[ "$1" = harmless ] || systemctl stop etcd\n';
    await lab.must('node001', ['sh', '-c', 'cat > /root/maintain && chmod +x /root/maintain'], script);
    const refused = await runOn('node001', ['command: /root/maintain']);
    expect(refused).toMatchObject({ exitCode: 6, changes: [] });
    expect(refused.said).toContain('--allow unknown-effect');
    expect(await isActive(lab, 'node001')).toBe(true);
    await lab.etcdctl('node002', 'put still yes');

    const allowed = await runOn('node001', ['command: /root/maintain harmless'], '--allow', 'unknown-effect');
    expect(allowed).toMatchObject({ exitCode: 0, said: '' });
  });
});
