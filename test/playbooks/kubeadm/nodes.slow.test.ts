// The API server beside a member, a reinstalled node, and members on hosts of their own.
import { describe, expect, test } from 'vitest';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { KUBELET_UNIT, kubeletOn } from '../../../src/memory-cluster/kubeadm/kubelet.ts';
import { KUBERNETES, manifestPath } from '../../../src/memory-cluster/kubeadm/pods.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { said } from '../maintenance/watch.ts';
import { changesOf, controlPlane, kindsFound, restore, takeSnapshot } from './sites.ts';

const API_SERVER = manifestPath('kube-apiserver');
const MEMBERS = ['node001', 'node002', 'node003'];

describe("a copy of the API server's manifest", () => {
  test('is reported, and whatever would stop the API server is refused before any change', async () => {
    const cluster = await controlPlane(3);
    const snapshot = await takeSnapshot(cluster);
    const { disk } = cluster.machine('node002');
    disk.writeText(`${API_SERVER}.bak`, disk.text(API_SERVER) ?? '');
    expect(await kindsFound(cluster)).toEqual(['manifest-copied']);
    const runs = [
      await restore(cluster, snapshot, MEMBERS),
      await runOn(cluster, 'rolling-restart'),
      await runOn(cluster, '- hosts: node002\n  tasks:\n    - api_server: { state: restarted }\n'),
    ];
    for (const run of runs) {
      expect(said(run)).toContain('kube-apiserver.yaml.bak');
      expect(changesOf(run).filter(({ what }) => !what.startsWith('Takes a snapshot'))).toEqual([]);
    }
  });
});

describe('if the kubelet fails during a restart', () => {
  async function failAt(command: string) {
    const cluster = await controlPlane(3);
    const node = cluster.machine('node002');
    const at: AtMoment = moment => {
      if ('job' in moment && moment.job.argv.join(' ').startsWith(command)) node.stop(KUBELET_UNIT);
      return undefined;
    };
    const run = await runOn(cluster, '- hosts: node002\n  tasks:\n    - etcd_pod: { state: restarted }\n', {}, { at });
    node.start(KUBELET_UNIT);
    await cluster.pass(120);
    return { cluster, node, run };
  }

  test('the API server comes back with its member', async () => {
    const { cluster, node, run } = await failAt(`mv -- ${KUBERNETES}/etcd.yaml.stopped`);
    expect(said(run)).toContain('kubelet');
    expect(cluster.isApiServerReadyOn(node)).toBe(true);
  });

  test('the error says how to start the member and the API server if both are left stopped', async () => {
    const { cluster, node, run } = await failAt(`mv -- ${manifestPath('etcd')}`);
    expect(said(run)).toContain('quorate run start-member -e node=node002');
    expect(said(await runOn(cluster, 'start-member', { node: ['node002'] }))).toBe('');
    await cluster.pass(5);
    expect(cluster.isApiServerReadyOn(node)).toBe(true);
  });
});

describe('a reinstalled node', () => {
  async function reinstall(cluster: MemoryCluster, name: string): Promise<void> {
    await takeSnapshot(cluster);
    await statusOn(cluster);
    const node = cluster.machine(name);
    node.disk.remove(KUBERNETES);
    kubeletOn(node).sync();
    node.stop(KUBELET_UNIT);
    node.disk.remove('/var/lib/etcd');
    await cluster.pass(30);
  }

  test('has its member replaced', async () => {
    const cluster = await controlPlane(3);
    await reinstall(cluster, 'node002');
    const { causes, plan } = await statusOn(cluster);
    expect(causes).toMatchObject([{ kind: 'data-gone', text: expect.stringContaining('reinstallation') }]);
    expect(plan[0]?.command).toBe('quorate run replace-failed-member -e node=node002');
    expect(said(await runOn(cluster, 'replace-failed-member', { node: 'node002' }))).toBe('');
  });

  test('needs a restore if that has cost the quorum', async () => {
    const cluster = await controlPlane(2);
    await reinstall(cluster, 'node002');
    const { causes, plan } = await statusOn(cluster);
    expect(causes.map(({ kind }) => kind)).toContain('data-gone');
    expect(JSON.stringify(plan)).toMatch(/snapshot-without-quorum|restore-cluster/);
  });
});

describe('external etcd', () => {
  const external = () => controlPlane(3, { externalEtcd: true });

  test('is checked and backed up', async () => {
    const cluster = await external();
    await takeSnapshot(cluster);
    expect(await kindsFound(cluster)).toEqual([]);
    expect(said(await runOn(cluster, 'verify'))).toBe('');
  });

  test('a stopped member is started, and all are restarted', async () => {
    const cluster = await external();
    await cluster.platform.stop(cluster, cluster.machine('node002'));
    expect((await statusOn(cluster)).plan[0]?.command).toContain('start-member');
    expect(said(await runOn(cluster, 'start-member', { node: ['node002'] }))).toBe('');
    expect(said(await runOn(cluster, 'rolling-restart'))).toBe('');
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  test('is restored while the API server on the control plane is stopped', async () => {
    const cluster = await external();
    const snapshot = await takeSnapshot(cluster);
    const pid = cluster.machine('node005').pids.get('kube-apiserver.service');
    expect(said(await restore(cluster, snapshot, MEMBERS))).toBe('');
    expect(cluster.isApiServerReady).toBe(true);
    expect(cluster.machine('node005').pids.get('kube-apiserver.service')).not.toBe(pid);
  });

  test.each([
    ['migrate-member', { from: 'node003', to: 'node004' }, 'etcdctl member add'],
    ['renew-certificate', {}, 'kubeadm init phase certs'],
  ])('%s is refused with the steps to do by hand', async (playbook, inputs, step) => {
    expect(said(await runOn(await external(), playbook, inputs))).toContain(step);
  });

  test('a restore onto a host without a manifest is refused with the steps to do by hand', async () => {
    const cluster = await external();
    const run = await restore(cluster, await takeSnapshot(cluster), ['node004']);
    expect(said(run)).toContain('kubeadm init phase etcd local');
    expect(changesOf(run)).toEqual([]);
  });
});
