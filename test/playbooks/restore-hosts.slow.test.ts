// Restores that involve other hosts than those of the members, and the limits of their `--allow`.
import { describe, expect, test } from 'vitest';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { withRoles } from '../../src/memory-cluster/database.ts';
import { bringBack, emptyDisk, takeAway } from '../../src/memory-cluster/events.ts';
import { followAdvice } from '../identity/operator.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import { foundEmptyMajority, startDebianEtcd, startStrayCluster } from '../support/cluster-events.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { servingClusters } from '../support/whereabouts.ts';

const THREE = ['node001', 'node002', 'node003'];
const RESTORING = { allow: ['quorum-lost', 'unseen'] };

const endOf = ({ outcome, error }: MemoryRun): string => (error ? `${error.message}; ${error.hint}` : outcome);

describe.each(['bcm', 'systemd'] as const)('on %s', platform => {
  async function withSnapshot() {
    const cluster = await memoryCluster({ voters: 3, platform, version: '3.5.16' });
    cluster.write();
    const snapshot = saveSnapshot(cluster);
    const holder = cluster.nodes.find(({ disk }) => disk.find(snapshot)) ?? expect.unreachable();
    const { disk } = cluster.machines[0];
    disk.makeDirectory(cluster.platform.backupDirectory, 0o700);
    disk.write(snapshot, holder.disk.get(snapshot));
    return { cluster, snapshot };
  }

  test('restore-cluster succeeds on a single spare host while one old member still answers', async () => {
    const { cluster, snapshot } = await withSnapshot();
    takeAway(cluster, 'node002', 'node003');
    await cluster.pass(10);
    const inputs = { nodes: ['node004'], lost: ['node002', 'node003'], snapshot };
    expect(endOf(await runOn(cluster, 'restore-cluster', inputs, RESTORING))).toBe('done');
    expect(servingClusters(cluster)).toMatchObject([{ nodes: ['node004'], missing: [] }]);
  });

  test('restore-cluster succeeds on a single spare host while all old members are stopped and disabled', async () => {
    const { cluster, snapshot } = await withSnapshot();
    for (const node of THREE) await cluster.platform.retire(cluster, cluster.machine(node));
    await cluster.pass(90);
    expect(endOf(await runOn(cluster, 'restore-cluster', { nodes: ['node004'], snapshot }, RESTORING))).toBe('done');
    expect(servingClusters(cluster)).toMatchObject([{ nodes: ['node004'], missing: [] }]);
  });

  test('with all old hosts off, restore-cluster succeeds on a spare host under BCM, and elsewhere fails before any change', async () => {
    const { cluster, snapshot } = await withSnapshot();
    takeAway(cluster, ...THREE);
    await cluster.pass(10);
    const run = await runOn(cluster, 'restore-cluster', { nodes: ['node004'], lost: THREE, snapshot }, RESTORING);
    // Only BCM can set up a member if no host has the settings of one.
    expect(endOf(run)).toMatch(platform === 'bcm' ? /^done$/ : /^no host that answers has the settings of a member/);
    expect(run.events.some(({ type }) => type === 'changing')).toBe(platform === 'bcm');
  });

  test.each([
    ['that quorate has seen', true],
    ['that quorate has never seen', false],
  ])('restore-cluster needs --allow newer-data for a stopped and disabled survivor %s', async (_, isSeen) => {
    const { cluster, snapshot } = await withSnapshot();
    cluster.write();
    if (isSeen) await statusOn(cluster);
    await cluster.platform.retire(cluster, cluster.machine('node001'));
    await cluster.pass(90);
    takeAway(cluster, 'node003');
    emptyDisk(cluster, 'node002');
    const inputs = { nodes: ['node002'], lost: ['node003'], snapshot };
    const refused = await runOn(cluster, 'restore-cluster', inputs, RESTORING);
    expect(endOf(refused)).toMatch(/^node001 holds newer data than the snapshot.*--allow newer-data/);
    const allow = [...RESTORING.allow, 'newer-data'];
    expect(endOf(await runOn(cluster, 'restore-cluster', inputs, { allow }))).toBe('done');
  });

  test('a role that is newer than the snapshot counts as newer data, but a lock of quorate does not', async () => {
    const restoreAfter = async (role: string) => {
      const { cluster, snapshot } = await withSnapshot();
      cluster.etcd.update(leadingServer(cluster), old => withRoles(old, [role]));
      takeAway(cluster, 'node002', 'node003');
      await cluster.pass(10);
      const inputs = { nodes: ['node001'], lost: ['node002', 'node003'], snapshot };
      return endOf(await runOn(cluster, 'restore-cluster', inputs, RESTORING));
    };
    expect(await restoreAfter('reader')).toMatch(
      /^node001 holds newer users or roles than the snapshot \(role reader\)/,
    );
    expect(await restoreAfter('quorate-lock,run=dead')).toBe('done');
  });

  test('restore-cluster also compares the snapshot with the data of stopped and disabled members', async () => {
    const { cluster, snapshot } = await withSnapshot();
    cluster.write();
    await statusOn(cluster);
    for (const node of THREE) await cluster.platform.retire(cluster, cluster.machine(node));
    await cluster.pass(90);
    const run = await runOn(cluster, 'restore-cluster', { nodes: ['node004'], snapshot }, RESTORING);
    expect(endOf(run)).toMatch(/^node00\d holds newer data than the snapshot/);
  });

  test("after an empty start, status knows the survivor's snapshot by its contents", async () => {
    const { cluster } = await withSnapshot();
    const store = (name: string, node: string): string => {
      const { disk, server } = cluster.machine(node);
      const path = `${cluster.platform.backupDirectory}/${name}`;
      disk.makeDirectory(cluster.platform.backupDirectory, 0o700);
      disk.write(path, { kind: 'snapshot', database: server?.data.database ?? expect.unreachable() });
      return path;
    };
    const advised = async () => (await statusOn(cluster)).advice.run;
    for (let i = 0; i < 3; i += 1) cluster.write();
    await statusOn(cluster);
    await cluster.pass(600);
    await foundEmptyMajority(cluster, 'node003', 'serves-old-data');
    cluster.write();
    bringBack(cluster, 'node003');
    await cluster.pass(60);

    store('etcd-node003-20990101000000', 'node001');
    expect(await advised()).toMatchObject({ playbook: 'snapshot-without-quorum', inputs: { node: 'node003' } });
    const snapshot = store('rescued.db', 'node003');
    expect(await advised()).toMatchObject({ playbook: 'restore-cluster', inputs: { snapshot } });
  });

  test('the advice of status also works if a host that was replaced earlier is still off', async () => {
    const cluster = await memoryCluster({ voters: 3, platform, version: '3.5.16' });
    cluster.write();
    takeAway(cluster, 'node003');
    await cluster.pass(60);
    const replaced = await runOn(cluster, 'replace-failed-member', { node: 'node003', replacement: 'node004' });
    expect(endOf(replaced)).toBe('done');
    for (const node of ['node002', 'node004']) await cluster.platform.stop(cluster, cluster.machine(node));
    for (const node of ['node002', 'node004'])
      cluster.machine(node).disk.remove(`${cluster.machine(node).dataPaths.directory}/member`);
    await cluster.pass(90);
    const { typed } = await followAdvice(cluster);
    expect(typed.filter(step => !step.endsWith('→ done'))).toEqual([]);
    expect(typed.join('\n')).toContain('restore-cluster');
    expect(servingClusters(cluster)).toMatchObject([{ missing: [] }]);
  });

  test('the --allow for the old cluster does not cover a stop of the new one in the same run', async () => {
    const { cluster, snapshot } = await withSnapshot();
    const playbook = `
- hosts: headnode
  tasks:
    - include_procedure: restore-cluster
      inputs: { nodes: [${THREE}], snapshot: ${snapshot}, despite_quorum: true }
    - etcd_stop_units: { nodes: [${THREE}] }
      allow: [quorum-lost]
      when: not check_mode
`;
    const run = await runOn(cluster, playbook, {}, RESTORING);
    expect(run.outcome).toBe('refused');
    expect(endOf(run)).toMatch(
      /is the restored cluster, and an --allow given for the old cluster does not apply to it/,
    );
    expect(servingClusters(cluster)).toMatchObject([{ nodes: THREE }]);
  });
});

test('the advice names a replaced host that is off and is listed for an API server', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16', apiServer: true });
  const { inventory } = cluster.platform;
  Object.assign(cluster.platform, {
    inventory() {
      const { groups, ...rest } = inventory(cluster);
      return { ...rest, groups: new Map(groups).set('kube_control_plane', ['control1', 'node005']) };
    },
  });
  cluster.write();
  takeAway(cluster, 'node005');
  for (const node of ['node002', 'node003']) emptyDisk(cluster, node);
  await cluster.pass(90);
  const { typed } = await followAdvice(cluster);
  expect(typed.find(step => step.includes('restore-cluster'))).toMatch(/-e lost=node005 .*→ done$/);
});

test('a stray etcd does not stop a restore between two nodes', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16' });
  cluster.write();
  startStrayCluster(cluster, 'node004');
  startDebianEtcd(cluster, 'node005');
  await cluster.pass(10);
  const inputs = { nodes: THREE, snapshot: saveSnapshot(cluster), despite_quorum: true };
  const { events } = await runOn(cluster, 'restore-cluster', inputs, RESTORING);
  expect(events.filter(event => event.type === 'ended' && event.status === 'failed')).toEqual([]);
  expect(servingClusters(cluster)).toContainEqual(expect.objectContaining({ nodes: THREE, missing: [] }));
});
