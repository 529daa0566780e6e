// Every shipped playbook that changes something ends by checking its goal.
import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { StampedEvent } from '../../src/core/event.ts';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { compacted, withKey, withoutKeys } from '../../src/memory-cluster/database.ts';
import { takeAway } from '../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import { type MemoryRun, runOn, stageOn } from '../support/memory-cluster/runs.ts';
import { said } from './maintenance/watch.ts';
import { NEED_KUBERNETES, usualScenarios } from './scenarios.ts';
import { runsOn, staged } from './staged.ts';

const CHANGE_NOTHING = ['preflight', 'verify', 'test-restore'];

/** The module that proves the goal, for the playbooks whose goal `etcd_postconditions` cannot see. */
const PROVEN_BY: Readonly<Record<string, string>> = {
  'restart-api-server': 'api_server_status',
  'start-api-servers': 'api_server_status',
  'update-api-servers': 'api_server_status',
  'raise-quota': 'etcd_space',
  'set-options': 'etcd_settings',
  'renew-certificate': 'etcd_served_certificates',
  'rotate-authority': 'etcd_authority_check',
  'schedule-snapshots': 'systemd_service',
  // This module ends by reading the keys back.
  'restore-keys': 'etcd_restore_keys',
  // These modules end by verifying the files that they have made.
  snapshot: 'etcd_snapshots',
  'snapshot-without-quorum': 'etcd_snapshot',
};

const shipped = readdirSync('playbooks').flatMap(file => /^(.*)\.yml$/.exec(file)?.[1] ?? []);
/** A command announces a change before it is known whether it makes one. */
const isChange = (event: StampedEvent, _: number, all: readonly StampedEvent[]): boolean =>
  event.type === 'changing' &&
  all.some(end => end.type === 'ended' && end.status === 'changed' && end.where.task === event.where.task);
const changesOf = ({ events }: MemoryRun) => events.filter(({ type }) => type === 'changing');

test.each(shipped.filter(name => ![...CHANGE_NOTHING, ...NEED_KUBERNETES].includes(name)))(
  '%s checks its goal after its last change',
  async name => {
    const ofPlaybook = usualScenarios.filter(({ playbook, end }) => playbook === name && typeof end !== 'object');
    const scenario = ofPlaybook.find(({ end }) => end === undefined) ?? ofPlaybook[0];
    if (!scenario) throw new Error(`no test in docs/playbook-tests runs ${name} to its end`);
    const { cluster, inputs } = await staged(scenario, runsOn(scenario, 'bcm') ? 'bcm' : 'systemd');
    const run = await runOn(cluster, name, inputs, { allow: scenario.allow ?? [] });
    expect(said(run)).toBe('');
    const afterwards = run.events.slice(Math.max(0, run.events.findLastIndex(isChange)));
    const modules = afterwards.flatMap(event =>
      event.type === 'ended' && ['ok', 'changed'].includes(event.status) ? [event.where.module] : [],
    );
    expect(modules).toContain(PROVEN_BY[name] ?? 'etcd_postconditions');
  },
);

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
  ])('passes with %s, and fails with %s', async (reached, missed, message) => {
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
  // A resume would not move it again.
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
