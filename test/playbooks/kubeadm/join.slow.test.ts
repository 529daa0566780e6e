// Joins on the in-memory cluster: those of older versions of kubeadm, and kills at exact moments.
import { describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../../src/memory-cluster/events.ts';
import { KubernetesApi, UPLOAD } from '../../../src/memory-cluster/kubeadm/objects.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { said } from '../maintenance/watch.ts';

const MIGRATION = { from: 'node003', to: 'node004' };

describe('before Kubernetes 1.29, kubeadm adds a voter at once', () => {
  const judged = ({ events }: MemoryRun): ReadonlySet<string> =>
    new Set(JSON.stringify(events).match(/(?<="change":")add-\w+/g));

  test.each([
    ['1.28.15', 'add-voter'],
    ['1.29.0', 'add-learner'],
  ])('with Kubernetes %s, the guard judges the join as %s', async (kubernetes, change) => {
    const cluster = await memoryCluster({ platform: 'kubeadm', voters: 3, kubernetes });
    const run = await runOn(cluster, 'migrate-member', MIGRATION);
    expect(said(run)).toBe('');
    expect(judged(run)).toEqual(new Set([change]));
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  test('adding a voter to a single member costs the quorum, so it needs --allow', async () => {
    const cluster = await memoryCluster({ platform: 'kubeadm', voters: 1, kubernetes: '1.28.15' });
    const inputs = { nodes: ['node001', 'node002', 'node003'] };
    const refusal = said(await runOn(cluster, 'extend-to-three', inputs));
    expect(refusal).toContain('quorum-lost');
    expect(cluster.healthyVoters).toHaveLength(1);
    expect(said(await runOn(cluster, 'extend-to-three', inputs, { allow: ['quorum-lost'] }))).toBe('');
    expect(cluster.healthyVoters).toHaveLength(3);
  });
});

describe('a quota that was set only in the manifests', () => {
  const QUOTA = 'quota-backend-bytes';

  test('is given to the new member too', async () => {
    const cluster = await memoryCluster({ platform: 'kubeadm', voters: 3 });
    await cluster.platform.configure(cluster, { [QUOTA]: '8589934592' });
    await cluster.pass(60);
    const run = await runOn(cluster, 'migrate-member', MIGRATION);
    expect(said(run)).toBe('');
    expect(cluster.machine('node004').etcdFlags.get(QUOTA)).toBe('8589934592');
    expect(run.events.flatMap(event => (event.type === 'changing' ? event.changes : []))).toContainEqual(
      expect.objectContaining({ what: `--${QUOTA} in kubeadm-config`, after: '8589934592' }),
    );
  });

  test('is not given to the new member if the existing members have different quotas', async () => {
    const cluster = await memoryCluster({ platform: 'kubeadm', voters: 3 });
    await cluster.platform.configure({ nodes: [cluster.machine('node001')] }, { [QUOTA]: '8589934592' });
    await cluster.pass(60);
    expect(said(await runOn(cluster, 'migrate-member', MIGRATION))).toBe('');
    expect(cluster.machine('node004').etcdFlags.has(QUOTA)).toBe(false);
  });
});

describe("somebody else's upload of the certificates", () => {
  function upload(cluster: MemoryCluster): string {
    const api = new KubernetesApi(cluster);
    const text = JSON.stringify({ metadata: { ownerReferences: [{ name: `bootstrap-token-${api.createToken()}` }] } });
    api.put(UPLOAD, text);
    return text;
  }

  async function killedAt(command: string) {
    const cluster = await memoryCluster({ platform: 'kubeadm', voters: 3 });
    const earlier = upload(cluster);
    const at: AtMoment = moment =>
      'job' in moment && JSON.stringify(moment.job).includes(command) ? 'kill' : undefined;
    const run = await runOn(cluster, 'migrate-member', MIGRATION, { at });
    await cluster.pass(200);
    expect(new KubernetesApi(cluster).get(UPLOAD)).not.toBe(earlier);
    return { cluster, earlier, run };
  }

  test.each(['upload-certs', 'kubeadm join --config'])('is put back after a kill at %s', async command => {
    const { cluster, earlier, run } = await killedAt(command);
    expect(said(await run.resume())).toBe('');
    expect(new KubernetesApi(cluster).get(UPLOAD)).toBe(earlier);
  });

  test('stays if it was made after the kill', async () => {
    const { cluster, run } = await killedAt('kubeadm join --config');
    const later = upload(cluster);
    expect(said(await run.resume())).toBe('');
    expect(new KubernetesApi(cluster).get(UPLOAD)).toBe(later);
  });
});

test("if the cluster goes down during a join, the error is still kubeadm's own", async () => {
  const cluster = await memoryCluster({ platform: 'kubeadm', voters: 3 });
  const at: AtMoment = () => {
    if (cluster.machine('node004').pids.has('kubeadm')) takeAway(cluster, 'node001', 'node002');
    return undefined;
  };
  const { error } = await runOn(cluster, 'migrate-member', MIGRATION, { at });
  expect(error?.message).toMatch(/^kubeadm join failed on node004: error execution phase.*could not be revoked/);
});
