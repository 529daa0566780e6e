// quorate uses only the programs that real nodes and images have.
import { describe, expect, test } from 'vitest';
import { CTR } from '../../../src/memory-cluster/kubeadm/node-files.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { said } from '../maintenance/watch.ts';
import { changesOf, controlPlane, kindsFound, restore, takeSnapshot } from './sites.ts';

describe('with the image of etcd 3.6.4, which has no etcdutl', () => {
  test('a snapshot is taken and checked, with its revision', async () => {
    const cluster = await controlPlane(1, { version: '3.6.4' });
    const run = await runOn(cluster, 'snapshot');
    expect(said(run)).toBe('');
    const { revision } = cluster.machine('node001').server?.data.database ?? {};
    const results = run.events.filter(event => event.type === 'ended' && JSON.stringify(event).includes('sha256'));
    expect(JSON.stringify(results)).toContain(`"revision":${revision}`);
  });

  test('status warns until etcdutl is installed', async () => {
    const cluster = await controlPlane(3, { version: '3.6.4' });
    const { causes } = await statusOn(cluster);
    expect(causes.filter(({ kind }) => kind === 'restore-tool-missing')).toMatchObject([
      { text: expect.stringMatching(/node001, node002, node003.*has no etcdutl/) },
    ]);
    for (const { disk } of cluster.nodes) disk.writeText('/usr/local/bin/etcdutl', 'a program', 0o755);
    expect(await kindsFound(cluster)).not.toContain('restore-tool-missing');
  });

  test('a restore is refused before any change, and works once etcdutl is installed', async () => {
    const cluster = await controlPlane(1, { version: '3.6.4' });
    const snapshot = await takeSnapshot(cluster);
    const refused = await restore(cluster, snapshot);
    expect(said(refused)).toMatch(/node001 has no etcdutl.*\/usr\/local\/bin/s);
    expect(changesOf(refused)).toEqual([]);
    cluster.machine('node001').disk.writeText('/usr/local/bin/etcdutl', 'a program', 0o755);
    expect(said(await restore(cluster, snapshot))).toBe('');
  });
});

describe('without ctr', () => {
  async function withoutCtr(voters: number, version?: string) {
    const cluster = await controlPlane(voters, { version });
    for (const { disk } of cluster.nodes) disk.remove(CTR);
    return cluster;
  }

  test.each([1, 3])('status advises to start a stopped member of %i, and that works', async voters => {
    const cluster = await withoutCtr(voters);
    await takeSnapshot(cluster);
    await cluster.platform.stop(cluster, cluster.machine('node001'));
    await cluster.pass(30);
    expect((await statusOn(cluster)).plan[0]?.command).toContain('start-member');
    expect(said(await runOn(cluster, 'start-member', { node: ['node001'] }))).toBe('');
    expect(cluster.healthyVoters).toHaveLength(voters);
  });

  test('status says in advance that a stopped member could not be restored', async () => {
    const cluster = await withoutCtr(1);
    expect(await kindsFound(cluster)).toContain('restore-tool-missing');
    cluster.machine('node001').disk.writeText('/usr/local/bin/etcdctl', 'a program', 0o755);
    expect(await kindsFound(cluster)).not.toContain('restore-tool-missing');
  });

  test('rolling-restart still restarts the members', async () => {
    expect(said(await runOn(await withoutCtr(3), 'rolling-restart'))).toBe('');
  });

  test.each(['3.5.24', '3.6.5'])(
    'a running member of %s is restored with the programs of its container',
    async version => {
      const cluster = await withoutCtr(1, version);
      expect(said(await restore(cluster, await takeSnapshot(cluster)))).toBe('');
    },
  );

  test('the restore of a stopped member is refused before any change', async () => {
    const cluster = await withoutCtr(1);
    const snapshot = await takeSnapshot(cluster);
    await cluster.platform.stop(cluster, cluster.machine('node001'));
    const refused = await restore(cluster, snapshot);
    expect(said(refused)).toContain('put etcdctl into /usr/local/bin');
    expect(changesOf(refused)).toEqual([]);
  });
});
