// A restore over a cluster that still serves: what happens before its stop, to writes that arrive until then, and after a kill.
import { describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { AtMoment, Moment } from '../../src/memory-cluster/process.ts';
import { nodesUpTo } from '../../src/stage/stage.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { fixedTest, sweepSize } from '../support/sweeps.ts';
import { servingClusters } from '../support/whereabouts.ts';

const ALLOW = { allow: ['quorum-lost'] };
/** Without a quorum, etcd 3.5 does not list its members, so what is left of it is stopped unseen. */
const RESTORING = { allow: ['quorum-lost', 'unseen'] };
const BUILD = 'Build the new data on node';

const endOf = ({ outcome, error }: MemoryRun): string => error?.message ?? outcome;
const clusterIdsOf = ({ healthyVoters }: MemoryCluster) => healthyVoters.map(({ data }) => data.log.clusterId);
const builtData = ({ nodes }: MemoryCluster) =>
  nodes.filter(({ disk, dataPaths }) => disk.find(`${dataPaths.directory}/.quorate-restore`)).map(({ name }) => name);

function isEvent(moment: Moment, type: 'changing' | 'ended', name = ''): boolean {
  return 'event' in moment && moment.event.type === type && moment.event.where.name.startsWith(name);
}

const writeAfterBuild = (cluster: MemoryCluster) => (moment: Moment) =>
  void (isEvent(moment, 'changing', 'Record which') && cluster.write());

describe.each(['bcm', 'systemd', 'kubeadm'] as const)('on %s', platform => {
  async function prepared(voters: 3 | 5 = 3) {
    const cluster = await memoryCluster({ voters, platform, version: '3.5.16' });
    cluster.write();
    const nodes = cluster.healthyVoters.map(({ host }) => host.name);
    return { cluster, nodes, inputs: { nodes, snapshot: saveSnapshot(cluster), despite_quorum: true } };
  }

  /** Notes the start and the end of each build, with the number of voters that serve at that moment. */
  function watchBuilds(cluster: MemoryCluster, seen: string[]): AtMoment {
    return moment => {
      for (const type of ['changing', 'ended'] as const)
        if (isEvent(moment, type, BUILD) && 'event' in moment && !('condition' in moment.event))
          seen.push(`${type} ${cluster.healthyVoters.length}`);
      return undefined;
    };
  }

  fixedTest('restore-cluster builds the new data on all nodes at once, while the old cluster serves', async () => {
    const { cluster, inputs } = await prepared();
    const seen: string[] = [];
    const run = await runOn(cluster, 'restore-cluster', inputs, { ...ALLOW, at: watchBuilds(cluster, seen) });
    expect(endOf(run)).toBe('done');
    expect(seen).toEqual([...Array(3).fill('changing 3'), ...Array(3).fill('ended 3')]);
    expect(run.commands.filter(command => command.includes(' snapshot restore '))).toHaveLength(3);
    expect(builtData(cluster)).toEqual([]);
  });

  fixedTest(
    'if a disk has no room for both the old and the new data, the plan says so, and etcd stops first',
    async () => {
      const { cluster, inputs } = await prepared();
      cluster.machine('node002').disk.freeMb = 200;
      const seen: string[] = [];
      const run = await runOn(cluster, 'restore-cluster', inputs, { ...ALLOW, at: watchBuilds(cluster, seen) });
      expect(endOf(run)).toBe('done');
      expect(seen.filter(one => !one.endsWith(' 0'))).toEqual([]);
      const { steps } = run.events.find(event => event.type === 'planned-changes');
      expect(steps.findLast(({ verdict }) => verdict.risk.effect === 'restore').name).toMatch(
        /^Restore the snapshot; etcd stops before the new data are built, because node002 has 200 of \d+ MB free$/,
      );
    },
  );

  fixedTest(
    'a write during the restore brings the old cluster back, and no suggested command discards the write',
    async () => {
      const { cluster, inputs, nodes } = await prepared();
      const oldIds = clusterIdsOf(cluster);
      const run = await runOn(cluster, 'restore-cluster', inputs, { ...ALLOW, at: writeAfterBuild(cluster) });
      expect(endOf(run)).toMatch(/^nothing was restored, and the old cluster runs again.*newer data than the snapshot/);
      expect(run.events.findLast(event => event.type === 'run-ended')?.next).toEqual(['quorate status']);
      expect(clusterIdsOf(cluster)).toEqual(oldIds);
      expect(servingClusters(cluster)).toMatchObject([{ nodes, missing: [] }]);
      expect(builtData(cluster)).toEqual([]);
      expect((await statusOn(cluster)).causes.filter(({ severity }) => severity === 'error')).toEqual([]);
      expect(endOf(await run.resume({ allow: ['quorum-lost', 'newer-data'] }))).not.toBe('done');
      expect(clusterIdsOf(cluster)).toEqual(oldIds);

      const options = { allow: ['quorum-lost', 'newer-data'], at: writeAfterBuild(cluster) };
      expect(endOf(await runOn(cluster, 'restore-cluster', inputs, options))).toBe('done');
      expect(servingClusters(cluster)).toMatchObject([{ nodes, missing: cluster.acknowledged.slice(1) }]);
    },
  );

  fixedTest('restore-cluster needs the same --allow for five members as for three', async () => {
    const { cluster, inputs } = await prepared(5);
    expect(endOf(await runOn(cluster, 'restore-cluster', inputs, ALLOW))).toBe('done');
    expect(cluster.healthyVoters).toHaveLength(5);
  });

  fixedTest('start-cluster removes the data of a restore that is given up', async () => {
    const { cluster, inputs, nodes } = await prepared();
    const at: AtMoment = moment => (isEvent(moment, 'changing', 'Record which') ? 'kill' : undefined);
    await runOn(cluster, 'restore-cluster', inputs, { ...ALLOW, at });
    expect(builtData(cluster)).toEqual(nodes);
    await cluster.pass(180);
    expect(endOf(await runOn(cluster, 'start-cluster', { nodes }))).toBe('done');
    expect(builtData(cluster)).toEqual([]);
  });

  fixedTest('an unfinished restore is not taken for one onto other nodes', async () => {
    const { cluster, inputs } = await prepared();
    const at: AtMoment = moment => (isEvent(moment, 'ended', 'Take a first snapshot') ? 'kill' : undefined);
    await runOn(cluster, 'restore-cluster', inputs, { ...ALLOW, at });
    await cluster.pass(180);
    expect(endOf(await runOn(cluster, 'restore-cluster', { ...inputs, nodes: ['node001'] }, RESTORING))).toBe('done');
    expect(servingClusters(cluster)).toMatchObject([{ nodes: ['node001'], missing: [] }]);
  });

  /** Kills the run at the given one of the moments around its changes. */
  function killAt(number: number): AtMoment {
    let left = number;
    return moment => {
      const isStep = 'job' in moment ? moment.job.id.includes('.do-') : isEvent(moment, 'changing');
      if (isStep) left -= 1;
      return isStep && left === -1 ? 'kill' : undefined;
    };
  }

  const STRIDE = sweepSize({ ci: 41, wide: 7, exhaustive: 1 });

  test.each(['resumed', 'run again'])(
    'a restore that is killed at any step and %s ends with a single cluster',
    { timeout: 600_000 },
    async how => {
      for (let step = how === 'resumed' ? 0 : Math.floor(STRIDE / 2); ; step += STRIDE) {
        const { cluster, inputs, nodes } = await prepared();
        const [oldId] = clusterIdsOf(cluster);
        const killed = await runOn(cluster, 'restore-cluster', inputs, { ...ALLOW, at: killAt(step) });
        if (killed.outcome === 'done') return expect(step).toBeGreaterThan(20);
        expect(endOf(killed)).toBe('killed');
        const story = `killed at ${killed.events.findLast(event => event.type === 'changing')?.where.name} (${step})`;
        await cluster.pass(180);
        expect(servingClusters(cluster).length, story).toBeLessThan(2);
        const last =
          how === 'resumed'
            ? await killed.resume(RESTORING)
            : await runOn(cluster, 'restore-cluster', inputs, RESTORING);
        expect(endOf(last), story).toBe('done');
        expect(servingClusters(cluster), story).toMatchObject([{ nodes, missing: [] }]);
        expect(clusterIdsOf(cluster), story).not.toContain(oldId);
        expect(builtData(cluster), story).toEqual([]);
      }
    },
  );

  test('a restore that is killed at any step after a late write does not lose that write in a resume', {
    timeout: 600_000,
  }, async () => {
    for (let step = 3; ; step += STRIDE) {
      const { cluster, inputs, nodes } = await prepared();
      const [write, kill] = [writeAfterBuild(cluster), killAt(step)];
      const killed = await runOn(cluster, 'restore-cluster', inputs, {
        ...ALLOW,
        at: moment => write(moment) ?? kill(moment),
      });
      if (killed.outcome !== 'killed') return expect(step).toBeGreaterThan(20);
      await cluster.pass(180);
      const resumed = await killed.resume({ ...ALLOW, at: write });
      const story = `${step}: ${endOf(resumed)}`;
      expect(resumed.outcome, story).toMatch(/^(failed|refused)$/);
      expect(endOf(await runOn(cluster, 'start-cluster', { nodes }, { allow: ['voters-down'] })), story).toBe('done');
      expect(servingClusters(cluster), story).toMatchObject([{ nodes, missing: [] }]);
    }
  });
});

describe.each([1, 3])('under BCM, one of %i members that was started by hand outside the overlay', voters => {
  const nodes = nodesUpTo(voters);

  async function prepared() {
    const cluster = await memoryCluster({ voters, version: '3.5.16' });
    const machine = cluster.machine('node001');
    await cluster.platform.retire(cluster, machine);
    await cluster.pass(30);
    machine.start();
    await cluster.pass(30);
    cluster.write();
    return { cluster, inputs: { nodes, snapshot: saveSnapshot(cluster), despite_quorum: true } };
  }

  fixedTest('is stopped for the restore', async () => {
    const { cluster, inputs } = await prepared();
    const oldIds = clusterIdsOf(cluster);
    expect(endOf(await runOn(cluster, 'restore-cluster', inputs, ALLOW))).toBe('done');
    expect(servingClusters(cluster)).toMatchObject([{ nodes, missing: [] }]);
    expect(clusterIdsOf(cluster)).not.toEqual(oldIds);
  });

  fixedTest('is started again if a write arrives during the restore', async () => {
    const { cluster, inputs } = await prepared();
    const oldIds = clusterIdsOf(cluster);
    const run = await runOn(cluster, 'restore-cluster', inputs, { ...ALLOW, at: writeAfterBuild(cluster) });
    expect(endOf(run)).toMatch(/^nothing was restored, and the old cluster runs again/);
    expect(servingClusters(cluster)).toMatchObject([{ nodes, missing: [] }]);
    expect(clusterIdsOf(cluster)).toEqual(oldIds);
  });
});

fixedTest('the API servers of kubeadm are started at once', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'kubeadm', version: '3.5.16' });
  const nodes = cluster.healthyVoters.map(({ host }) => host.name);
  const inputs = { nodes, snapshot: saveSnapshot(cluster), despite_quorum: true };
  const { events } = await runOn(cluster, 'restore-cluster', inputs, ALLOW);
  const starts = events.filter(
    ({ type, where }) => ['changing', 'ended'].includes(type) && where.name.startsWith('Start the API server on node'),
  );
  expect(starts.map(({ type }) => type)).toEqual([...Array(3).fill('changing'), ...Array(3).fill('ended')]);
});
