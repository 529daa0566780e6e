// How a run deals with restarts that BCM may or may not make.
import { describe, expect, test } from 'vitest';
import { renderPlannedChanges } from '../../../src/cli/output/planned-changes.ts';
import type { SiteTraits } from '../../../src/lab/site/traits.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { PACE_FILE } from '../../../src/platforms/bcm/commits/pace.ts';
import { type MemoryRun, type RunOptions, runOn } from '../../support/memory-cluster/runs.ts';
import { fixedTest, sweepSize } from '../../support/sweeps.ts';
import { warningsOf } from './site.ts';

const siteWith = (...site: SiteTraits): Promise<MemoryCluster> => memoryCluster({ voters: 3, site });

const remove = (cluster: MemoryCluster, options?: RunOptions): Promise<MemoryRun> =>
  runOn(cluster, 'remove-member', { node: 'node003' }, options);

const commitOf = ({ events }: MemoryRun): number =>
  events.find(event => event.type === 'settling' && event.where.module === 'cmsh_overlay').atMs;

const endOf = ({ events }: MemoryRun): number => events.find(({ type }) => type === 'run-ended').atMs;

const breakNextStart = (cluster: MemoryCluster, node: string): void =>
  cluster.machine(node).disk.remove('/cm/local/apps/etcd/var/etc/etcdca-kube-default.pem');

describe('taking the role from a node', () => {
  fixedTest(
    'is announced as a possible restart, and a voter that would not come back causes only a warning',
    async () => {
      const cluster = await siteWith();
      takeAway(cluster, 'node003');
      breakNextStart(cluster, 'node002');
      const run = await remove(cluster);
      expect(run.error).toBeUndefined();
      const { steps } = run.events.find(event => event.type === 'planned-changes');
      expect(new Set(steps.map(({ verdict }) => verdict.kind))).toEqual(new Set(['safe']));
      expect(renderPlannedChanges(steps, { isBrief: true })).toContain(
        'BCM may restart etcd on node001, node002 within 40 s',
      );
      expect(warningsOf(run)).toContain(
        'BCM may restart the remaining voters, and etcd on node002 would not start again',
      );
    },
  );

  fixedTest('fails the run if a voter does not come back from a late restart', async () => {
    const cluster = await siteWith('removal-restarts-late');
    await cluster.bcm.update(({ faults }) => Boolean(Object.assign(faults, { peerStaysDown: 'node002' })));
    expect((await remove(cluster)).error?.code).toBe('fault-tolerance-lost');
  });

  fixedTest.each(['kill', 'stop'] as const)(
    'makes the resume after a %s wait for the restarts that BCM may cause',
    async how => {
      const cluster = await siteWith();
      const first = await remove(cluster, {
        at: moment => ('event' in moment && moment.event.type === 'waiting' ? how : undefined),
      });
      expect(first.outcome).toBe(how === 'kill' ? 'killed' : 'interrupted');
      if (how === 'stop') expect(warningsOf(first)).toContain('BCM may still restart etcd on node001, node002');
      await cluster.pass(10);
      const second = await first.resume();
      expect(second.outcome).toBe('done');
      expect((endOf(second) - commitOf(first)) / 1000).toBeCloseTo(40, -1);
    },
  );

  fixedTest('makes the run wait for restarts as long as the settings of the head node require', async () => {
    const cluster = await siteWith();
    cluster.machine('headnode').disk.writeText(PACE_FILE, 'slow\n');
    expect((await remove(cluster)).error?.message).toContain(`${PACE_FILE} on headnode must hold a number`);
    expect(cluster.bcm.state.commits).toBe(0);
    cluster.machine('headnode').disk.writeText(PACE_FILE, '3\n');
    const run = await remove(cluster);
    expect((endOf(run) - commitOf(run)) / 1000).toBeCloseTo(120, -1);
  });
});

function restartVoters({ etcd, clock, nodes }: MemoryCluster): void {
  etcd.delayStart = finish => clock.after(6000, finish);
  const voters = nodes.slice(0, 2);
  for (const voter of voters) voter.stop();
  for (const voter of voters) voter.start();
}

/** Restarts the remaining voters at a given command after the first commit, as no delay of the stand-in could. */
function restartAt(number: number, cluster: MemoryCluster): AtMoment {
  let left = number;
  return moment => {
    if (!('job' in moment) || cluster.bcm.state.commits === 0) return undefined;
    left -= 1;
    if (left === 0) restartVoters(cluster);
    return undefined;
  };
}

const upTo = (last: number, step: number): number[] => Array.from({ length: last / step }, (_, at) => 1 + at * step);

describe('a restart of the remaining voters', () => {
  fixedTest('makes the copy of a reinstalled member stale, so that it joins as a new one', async () => {
    const cluster = await siteWith('removal-restarts');
    const inputs = { node: 'node003', way: 'rsync', boot: cluster.machine('node003').bootId };
    const { error, commands } = await runOn(cluster, 'replace-online-member', inputs, { allow: ['voters-down'] });
    expect(error, error?.message).toBeUndefined();
    expect(commands.join()).toContain('member promote');
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  fixedTest("makes the runner retry a user's task that has failed because of the restart", async () => {
    const playbook = `
- hosts: headnode
  lowers_fault_tolerance: true
  tasks:
    - cmsh_overlay: { overlays: [{ name: kube-default-etcd, nodes_absent: [node003] }] }
    - { name: Check, systemd_check: { unit: etcd, timeout: 0 }, delegate_to: node001 }
`;
    const cluster = await siteWith();
    const at: AtMoment = moment => {
      if ('event' in moment && moment.event.type === 'task-started' && moment.event.name === 'Check')
        restartVoters(cluster);
      return undefined;
    };
    const { error, events } = await runOn(cluster, playbook, {}, { at });
    expect(error, error?.message).toBeUndefined();
    expect(events.filter(event => event.type === 'retry')).toMatchObject([
      { because: expect.stringContaining('BCM has restarted etcd meanwhile') },
    ]);
  });

  test.each(sweepSize({ ci: [], wide: upTo(70, 1), exhaustive: upTo(70, 1) }))(
    'at command %i after the commit does not stop a removal',
    async number => {
      const cluster = await siteWith();
      const { error } = await remove(cluster, { at: restartAt(number, cluster) });
      expect(error, error?.message).toBeUndefined();
      expect(cluster.healthyVoters.map(({ data }) => data.log.members.length)).toEqual([2, 2]);
    },
  );

  test.each(sweepSize({ ci: [], wide: upTo(180, 4), exhaustive: upTo(180, 1) }))(
    'at command %i after the commit does not stop a replacement',
    async number => {
      const cluster = await siteWith();
      takeAway(cluster, 'node003');
      const inputs = { node: 'node003', replacement: 'node004' };
      const { error, events } = await runOn(cluster, 'replace-failed-member', inputs, {
        at: restartAt(number, cluster),
      });
      expect(error, error?.message).toBeUndefined();
      expect(cluster.healthyVoters).toHaveLength(3);
      expect(events.map(({ type }) => type)).not.toContain('waiting');
    },
  );
});

fixedTest(
  'an etcd that was not restarted is not accepted while it runs with other settings than its unit has',
  async () => {
    const cluster = await siteWith();
    const node = cluster.machine('node002');
    const check = `{ unit: etcd, other_than_pid: ${node.pids.get('etcd.service')}, restart_within: 2, timeout: 4 }`;
    const playbook = `- hosts: node002\n  tasks:\n    - systemd_check: ${check}\n`;
    expect((await runOn(cluster, playbook)).outcome).toBe('done');
    const unit = '/etc/systemd/system/etcd.service';
    node.disk.writeText(unit, node.disk.text(unit).replace('=5000', '=1000'));
    expect((await runOn(cluster, playbook)).error?.message).toContain('has not been restarted yet');
  },
);
