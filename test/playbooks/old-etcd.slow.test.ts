// With etcd 3.4.3, an addition is refused before any change, and everything else works, above all the way out.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn, stageOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { prepare } from './scenario.ts';
import { clusterFor, onceEach } from './staged.ts';

const version = '3.4.3';

const ADDING = ['add-member', 'extend-to-three', 'migrate-member', 'replace-failed-member', 'replace-online-member'];

describe('with etcd 3.4.3', () => {
  for (const [scenario, platform] of onceEach) {
    const { playbook, allow = [] } = scenario;
    const isRefused = ADDING.includes(playbook) || playbook === 'preflight';
    test(`${playbook} ${isRefused ? 'is refused before any change' : 'works'}`, async () => {
      const cluster = await clusterFor(scenario, { platform, version });
      const inputs = await prepare(stageOn(cluster), scenario);
      await cluster.pass(10);
      const { outcome, error, events } = await runOn(cluster, playbook, inputs, { allow });
      if (!isRefused) return expect([outcome, error?.message]).toEqual(['done', undefined]);
      expect(error?.message).toContain('etcd 3.4.3 is running, and before 3.4.4');
      expect(events.filter(({ type }) => type === 'changing')).toEqual([]);
    });
  }

  test("a user's health check passes, and the addition after it names the update", async () => {
    const cluster = await memoryCluster({ voters: 3, version });
    const add = 'etcdctl_member: { name: node004, peer_url: "https://10.141.0.4:2380", state: learner }';
    const { error } = await runOn(cluster, `- hosts: headnode\n  tasks: [{ etcd_health: {} }, { ${add} }]\n`);
    expect(error).toMatchObject({
      code: 'version-refused',
      message: expect.stringContaining('a promotion can cost the quorum'),
      hint: expect.stringContaining('quorate run update-etcd'),
    });
  });

  test('status puts the update before the extension, and has its command once a newer etcd is installed', async () => {
    const cluster = await memoryCluster({ voters: 1, version });
    const [update, extension] = (await statusOn(cluster)).plan;
    expect(update).toMatchObject({ action: 'update etcd', hint: expect.stringContaining('imageupdate') });
    expect(update.command).toBeUndefined();
    expect(extension.command).toContain('quorate run extend-to-three');
    await stageOn(cluster).installLaterEtcd();
    expect((await statusOn(cluster)).plan[0].command).toBe('quorate run update-etcd');
    expect((await runOn(cluster, 'update-etcd')).outcome).toBe('done');
    expect((await statusOn(cluster)).plan[0].command).toContain('quorate run extend-to-three');
  });

  test('status leads from a member without data through its removal and the update to three voters', async () => {
    const cluster = await memoryCluster({ voters: 3, version });
    const stage = stageOn(cluster);
    await stage.installLaterEtcd();
    await stage.loseData('node003');
    await cluster.pass(60);
    const playbooks = (await statusOn(cluster)).plan.map(({ command }) => command?.split(' ')[2]);
    expect(playbooks.slice(0, 3)).toEqual(['remove-member', 'update-etcd', 'extend-to-three']);
    for (const [playbook, inputs] of [
      ['remove-member', { node: 'node003' }],
      ['update-etcd', {}],
      ['extend-to-three', { nodes: ['node001', 'node002', 'node003'] }],
    ])
      expect((await runOn(cluster, playbook, inputs)).error?.message, playbook).toBeUndefined();
    expect(cluster.healthyVoters).toHaveLength(3);
  });
});
