// A playbook fails if it has missed its goal. each-playbook.test.ts shows that every playbook makes that check.
import { describe, expect, test } from 'vitest';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { compacted, withKey, withoutKeys } from '../../src/memory-cluster/database.ts';
import { takeAway } from '../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import { type MemoryRun, runOn, stageOn } from '../support/memory-cluster/runs.ts';
import { said } from './maintenance/watch.ts';

const changesOf = ({ events }: MemoryRun) => events.filter(({ type }) => type === 'changing');

const three = () => memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16' });

describe('etcd_postconditions', () => {
  const check = (cluster: MemoryCluster, goal: string) =>
    runOn(cluster, `- hosts: headnode\n  tasks:\n    - etcd_postconditions: { ${goal} }\n`);

  test.each([
    ['healthy: [node002]', 'healthy: [node004]', 'node004 has no healthy member'],
    ['leader: node001', 'leader: node002', 'node002 is not the leader'],
    ['not_leader: etcd2', 'not_leader: etcd1', 'etcd1 is the leader'],
    ['version: 3.5.16', 'version: 3.5.21', 'etcd1 runs 3.5.16'],
    [
      'peer_urls: { node002: "https://10.141.0.2:2380" }',
      'peer_urls: { node002: "https://10.141.0.9:2380" }',
      'etcd does not list node002',
    ],
    ['compacted: 15', 'compacted: 16', 'etcd2 still has the history before revision 16'],
    ['defragmented: { etcd3: 99000000 }', 'defragmented: { etcd3: 20000000 }', 'the database of etcd3 still takes'],
  ])('passes with the reached goal %s, and fails with the missed goal %s', async (reached, missed, message) => {
    const cluster = await three();
    await stageOn(cluster).fillHistory();
    cluster.etcd.write(leadingServer(cluster), database => compacted(database, 15));
    expect(said(await check(cluster, reached))).toBe('');
    expect(said(await check(cluster, missed))).toContain(message);
  });
});

test('move-leader fails if leadership has gone back by the end', async () => {
  const cluster = await three();
  const at: AtMoment = moment => {
    const isVerifying =
      'event' in moment && moment.event.type === 'ended' && moment.event.where.module === 'etcd_health';
    if (isVerifying) cluster.etcd.moveLeader(leadingServer(cluster), cluster.healthyVoters[0]?.data.log.memberId ?? '');
    return undefined;
  };
  const run = await runOn(cluster, 'move-leader', { to: 'node002' }, { at });
  expect(said(run)).toContain('node002 is not the leader');
  // A resume would not move leadership again.
  expect(run.events.at(-1)).toMatchObject({ next: ['quorate status', 'quorate run'] });
});

describe('defragment', () => {
  const MEGABYTE = 'x'.repeat(1_000_000);
  const largestFile = ({ healthyVoters }: MemoryCluster) =>
    Math.max(...healthyVoters.map(({ data }) => data.database.fileBytes));

  test.each(['bcm', 'systemd', 'kubeadm', 'local'] as const)(
    'on %s, frees a database that is full of history, once',
    async platform => {
      const cluster = await memoryCluster({ voters: 3, platform });
      await stageOn(cluster).fillHistory();
      cluster.etcd.write(leadingServer(cluster), old => withKey(old, 'kept', MEGABYTE));
      expect(said(await runOn(cluster, 'defragment'))).toBe('');
      expect(largestFile(cluster)).toBeLessThan(3_000_000);
      const again = await runOn(cluster, 'defragment');
      expect([said(again), changesOf(again)]).toEqual(['', []]);
    },
  );

  test('announces a pause of the only voter rather than a restart, and names each phase in full', async () => {
    const cluster = await memoryCluster({ voters: 1, platform: 'systemd' });
    await stageOn(cluster).fillHistory();
    const { events } = await runOn(cluster, 'defragment');
    const reasons = events.find(event => event.type === 'planned-changes')?.steps.map(({ verdict }) => verdict.reason);
    expect(reasons.at(-1)).toMatch(/^\w+ does not answer meanwhile: writes pause/);
    const phases = events.flatMap(event => (event.type === 'task-started' ? [event.phase ?? event.name] : [])).join();
    expect(phases).toContain('Check the disks');
    expect(phases).not.toContain('…');
  });

  test('frees the keys that a single deletion has removed since the last compaction', async () => {
    const cluster = await three();
    const write = cluster.etcd.write.bind(cluster.etcd, leadingServer(cluster));
    for (let i = 0; i < 9; i += 1) write(old => withKey(old, `large-${i}`, MEGABYTE));
    write(old => compacted(old, old.revision));
    write(old => withoutKeys(old, key => key.startsWith('large-')));
    expect(said(await runOn(cluster, 'defragment'))).toBe('');
    expect(largestFile(cluster)).toBeLessThan(1_000_000);
  });

  test('with min_gain, leaves the history alone and names the playbook that deletes it', async () => {
    const cluster = await three();
    await stageOn(cluster).fillHistory();
    const run = await runOn(cluster, 'defragment', { min_gain: 30 });
    expect([said(run), changesOf(run)]).toEqual(['', []]);
    expect(JSON.stringify(run.events)).toContain('quorate run compact');
    expect(JSON.stringify(run.events)).not.toContain('there is nothing to do"');
  });

  test('does not say that there is nothing to do while a member cannot be measured', async () => {
    const cluster = await three();
    takeAway(cluster, 'node003');
    await cluster.pass(10);
    expect(said(await runOn(cluster, 'defragment'))).toContain('the database of etcd3 cannot be measured');
  });
});
