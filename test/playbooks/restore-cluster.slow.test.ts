import { describe, expect, test } from 'vitest';
import { API_SERVER_UNIT } from '../../src/memory-cluster/api-server.ts';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import { type MemoryRun, type ProcessOptions, runOn } from '../support/memory-cluster/runs.ts';

const nodes = ['node001', 'node002', 'node003'];
const RECORD = '/cm/shared/backup/etcd/kube-default.restored.json';
const FORCED = { allow: ['quorum-lost', 'newer-data'] };

/** A snapshot with one key, of a cluster that can bump its revision. */
async function withSnapshot() {
  const cluster = await memoryCluster({ voters: 3, version: '3.5.16' });
  cluster.write();
  return { cluster, snapshot: saveSnapshot(cluster) };
}

const databaseOf = (cluster: MemoryCluster) => leadingServer(cluster).data.database;
const keysOf = (cluster: MemoryCluster) =>
  [...databaseOf(cluster).keys.keys()].filter(key => key.startsWith('/registry'));
const endOf = ({ outcome, error }: MemoryRun) => (error ? `${error.message} ${error.hint ?? ''}`.trim() : outcome);

/** Kills the run when the task of this name has ended for the first time. */
const killAfter = (name: string): ProcessOptions => ({
  at: moment =>
    'event' in moment && moment.event.type === 'ended' && moment.event.where.name.includes(name) ? 'kill' : undefined,
});

describe('an interrupted restore is finished by running it again', () => {
  test.each([
    'Record which cluster',
    'Stop the API server',
    'Take all nodes out',
    'Restore the snapshot',
    'Put the nodes into',
    'Start the API server',
    'Record that the restore is finished',
  ])('if it was killed after "%s"', async task => {
    const { cluster, snapshot } = await withSnapshot();
    for (const node of ['node002', 'node003']) cluster.machine(node).powerOff();
    await cluster.pass(10);
    const inputs = { nodes: ['node001', 'node004', 'node005'], lost: ['node002', 'node003'], snapshot };
    const allow = ['quorum-lost', 'unseen'];
    expect(endOf(await runOn(cluster, 'restore-cluster', inputs, { allow, ...killAfter(task) }))).toBe('killed');
    await cluster.pass(180);

    const again = await runOn(cluster, 'restore-cluster', inputs, { allow });
    expect(endOf(again)).toBe('done');
    expect(again.events.filter(event => event.type === 'warning' && /plan is incomplete/.test(event.message))).toEqual(
      [],
    );
    expect(cluster.healthyVoters.map(({ host }) => host.name)).toEqual(inputs.nodes);
    expect(keysOf(cluster)).toEqual(['/registry/0']);
    expect(databaseOf(cluster).compactedAt).toBeGreaterThan(1_000_000_000);
    expect(cluster.isApiServerReady).toBe(true);
  });
});

test.each(['its own record', 'a record of format 1'])(
  'the same snapshot can be restored a second time after %s',
  async kind => {
    const { cluster, snapshot } = await withSnapshot();
    const restore = (despite_quorum: boolean) =>
      runOn(cluster, 'restore-cluster', { nodes, snapshot, despite_quorum }, FORCED);
    expect(endOf(await restore(true))).toBe('done');
    const { disk } = cluster.machine('headnode');
    const { cluster_id, sha256 } = JSON.parse(disk.text(RECORD) ?? '');
    const text = JSON.stringify({ cluster_id, snapshot, sha256, nodes, fenced: [] });
    if (kind !== 'its own record') disk.write(RECORD, { kind: 'text', text });
    cluster.write();
    const { revision } = databaseOf(cluster);

    expect(endOf(await restore(false))).toMatch(/^nothing was restored/);
    expect(keysOf(cluster)).toHaveLength(2);
    expect(endOf(await restore(true))).toBe('done');
    expect(keysOf(cluster)).toEqual(['/registry/0']);
    expect(databaseOf(cluster).compactedAt).toBeGreaterThan(revision);
  },
);

test("the run's own lock does not make the data newer than a fresh snapshot", async () => {
  const { cluster, snapshot } = await withSnapshot();
  const run = await runOn(
    cluster,
    'restore-cluster',
    { nodes, snapshot, despite_quorum: true },
    { allow: ['quorum-lost'] },
  );
  expect(endOf(run)).toBe('done');
});

test('restore-cluster detects a node that cannot restore the snapshot before it stops the API server', async () => {
  const { cluster, snapshot } = await withSnapshot();
  cluster.machine('node005').disk.makeDirectory('/var/lib/etcd/mysql');
  const inputs = { nodes: ['node001', 'node002', 'node005'], snapshot, despite_quorum: true };
  expect(endOf(await runOn(cluster, 'restore-cluster', inputs, FORCED))).toMatch(
    /on node005 does not contain the data/,
  );
  expect(cluster.machine('headnode').pids.has(API_SERVER_UNIT)).toBe(true);
});

describe('start-cluster', () => {
  async function interruptedAfter(task: string): Promise<MemoryCluster> {
    const { cluster, snapshot } = await withSnapshot();
    cluster.write();
    await runOn(
      cluster,
      'restore-cluster',
      { nodes, snapshot, despite_quorum: true },
      { ...FORCED, ...killAfter(task) },
    );
    await cluster.pass(180);
    return cluster;
  }

  test('undoes a restore that has replaced no data', async () => {
    const cluster = await interruptedAfter('Take all nodes out');
    expect(cluster.healthyVoters).toEqual([]);
    expect(endOf(await runOn(cluster, 'start-cluster', { nodes }))).toBe('done');
    expect(keysOf(cluster)).toHaveLength(2);
    expect(cluster.isApiServerReady).toBe(true);
  });

  test('starts nothing once a node has the restored data', async () => {
    const cluster = await interruptedAfter('Restore the snapshot');
    expect(endOf(await runOn(cluster, 'start-cluster', { nodes }))).toMatch(
      /To finish it \(loses .*\): quorate run restore-cluster/,
    );
    expect(cluster.etcd.servers.size).toBe(0);
  });
});

test('a refusal ends with the command that saves the newer data, or that confirms the lost nodes', async () => {
  const { cluster, snapshot } = await withSnapshot();
  cluster.write();
  for (const node of ['node002', 'node003']) cluster.machine(node).powerOff();
  await cluster.pass(10);
  const nextAfter = async (...allow: string[]) => {
    const inputs = { nodes: ['node001'], lost: ['node002'], snapshot };
    const { events } = await runOn(cluster, 'restore-cluster', inputs, { allow });
    return events.findLast(event => event.type === 'run-ended')?.next?.at(-1);
  };
  expect(await nextAfter()).toMatch(/^quorate run snapshot-without-quorum -e node=node001/);
  expect(await nextAfter('newer-data')).toBe('quorate run -e lost=node002,node003');
});
