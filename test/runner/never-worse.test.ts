// From every state of a small cluster, with every node as input, right or wrong: a shipped playbook ends with the voters that it was
// asked for, or says why it does not begin and changes nothing. On its way, no more voters are missing than its work takes.
import { describe, expect, test } from 'vitest';
import { desiredUnits } from '../../src/lab/standin/cmdaemon/etcd-unit.ts';
import { saveSnapshot } from '../support/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../support/memory-cluster/cluster.ts';
import { votersOf } from '../support/memory-cluster/etcd.ts';
import { ETCD_UNIT } from '../support/memory-cluster/machine.ts';
import { type Inputs, type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';
import { clusterOf, type StateName } from '../support/memory-cluster/states.ts';

const STATES: readonly StateName[] = ['one', 'two', 'three', 'three, one failed', 'two and a learner'];

/** Nodes are written as their numbers: `13` is node001 and node003. */
const nodesIn = (numbers: string): string[] => [...numbers].map(number => `node00${number}`);
const numbersOf = (cluster: MemoryCluster): string =>
  cluster.healthyVoters.map(({ host }) => host.name.at(-1)).join('');

/** A member in all states, one in some, and a node that never is one. */
const EACH = ['1', '3', '4'];
const PAIRS = EACH.flatMap(one => EACH.map(other => one + other));

interface Expected {
  readonly tried: readonly string[];
  inputs(nodes: string[], cluster: MemoryCluster): Inputs;
  /** How many voters fewer the cluster may have on the way. */
  readonly meanwhile: number;
  /** The healthy voters at the end, by the nodes given. With any other nodes, the playbook must not begin. */
  readonly ends: Partial<Record<StateName, Readonly<Record<string, string>>>>;
}

const playbooks: Readonly<Record<string, Expected>> = {
  'add-member': {
    tried: EACH,
    inputs: ([node = '']) => ({ node, even: true }),
    meanwhile: 0,
    ends: {
      one: { 1: '1', 3: '13', 4: '14' },
      two: { 1: '12', 3: '123', 4: '124' },
      three: { 1: '123', 3: '123', 4: '1234' },
      'two and a learner': { 3: '123' },
    },
  },
  'cancel-add': {
    tried: EACH,
    inputs: ([node = '']) => ({ node }),
    meanwhile: 0,
    ends: {
      one: { 3: '1', 4: '1' },
      two: { 3: '12', 4: '12' },
      three: { 4: '123' },
      'three, one failed': { 4: '12' },
      'two and a learner': { 3: '12', 4: '12' },
    },
  },
  'remove-member': {
    tried: EACH,
    inputs: ([node = '']) => ({ node }),
    meanwhile: 1,
    ends: {
      one: { 3: '1', 4: '1' },
      two: { 1: '2', 3: '12', 4: '12' },
      three: { 1: '23', 3: '12', 4: '123' },
      'three, one failed': { 3: '12', 4: '12' },
      'two and a learner': { 1: '2', 3: '12', 4: '12' },
    },
  },
  'backup-member': {
    tried: EACH,
    inputs: ([node = '']) => ({ node }),
    meanwhile: 1,
    ends: { three: { 1: '23', 3: '12' } },
  },
  'migrate-member': {
    tried: PAIRS,
    inputs: ([from = '', to = '']) => ({ from, to }),
    meanwhile: 0,
    ends: {
      one: { 13: '3', 14: '4' },
      two: { 13: '23', 14: '24' },
      three: { 14: '234', 34: '124' },
      'two and a learner': { 13: '23' },
    },
  },
  'replace-failed-member': {
    tried: PAIRS,
    inputs: ([node = '', replacement = '']) => ({ node, replacement }),
    meanwhile: 0,
    ends: { 'three, one failed': { 33: '123', 34: '124' }, 'two and a learner': { 33: '123', 34: '124' } },
  },
  'extend-to-three': {
    tried: ['1', '12', '123', '134', '345'],
    inputs: nodes => ({ nodes }),
    meanwhile: 0,
    ends: {
      one: { 1: '1', 123: '123', 134: '134' },
      two: { 123: '123' },
      three: { 123: '123' },
      'two and a learner': { 123: '123' },
    },
  },
  'replace-online-member': {
    // The second node is the one whose boot is named.
    tried: ['11', '15', '33', '35', '44'],
    inputs: ([node = '', booted = ''], cluster) => ({ node, boot: cluster.machine(booted).bootId }),
    meanwhile: 1,
    ends: { two: { 11: '12' }, three: { 11: '123', 33: '123' }, 'two and a learner': { 33: '123' } },
  },
};

/** The voters that would serve if the run ended now: those that BCM keeps running, although it may be restarting them. */
function keptVoters({ machines, bcm, etcd }: MemoryCluster): number {
  const kept = machines.flatMap(({ name, data }) => (data && desiredUnits(bcm.state).has(name) ? [data.log] : []));
  const logs = [...kept, ...etcd.servers.values().map(({ data }) => data.log)];
  const [newest] = logs.sort((a, b) => b.index - a.index);
  return newest ? votersOf(newest).filter(({ id }) => kept.some(({ memberId }) => memberId === id)).length : 0;
}

function expectNotBegun({ outcome, error, events }: MemoryRun, says: string | RegExp = /\w/): void {
  expect(['failed', 'refused']).toContain(outcome);
  expect(error?.message).toMatch(says);
  expect(events.filter(({ type }) => type === 'changing')).toEqual([]);
}

describe.each(Object.entries(playbooks))('%s', (playbook, { tried, inputs, meanwhile, ends }) => {
  test.each(STATES.flatMap(state => tried.map(numbers => [state, numbers] as const)))(
    'of %s, with %s',
    async (state, numbers) => {
      const cluster = await clusterOf(state);
      const before = keptVoters(cluster);
      let fewest = before;
      const run = await runOn(cluster, playbook, inputs(nodesIn(numbers), cluster), {
        at: moment => {
          if ('event' in moment && moment.event.type === 'ended' && moment.event.status === 'changed')
            fewest = Math.min(fewest, keptVoters(cluster));
          return undefined;
        },
      });
      const end = ends[state]?.[numbers];
      if (end === undefined) return expectNotBegun(run);
      expect(run.error).toBeUndefined();
      expect([run.outcome, numbersOf(cluster)]).toEqual(['done', end]);
      expect(fewest).toBeGreaterThanOrEqual(before - meanwhile);
    },
  );
});

describe('restore-member', () => {
  const allow = ['voters-down'];

  async function backedUp(): Promise<MemoryCluster> {
    const cluster = await clusterOf('three');
    await runOn(cluster, 'backup-member', { node: 'node003' });
    return cluster;
  }

  test('puts a member back, and stops none that runs', async () => {
    const cluster = await backedUp();
    cluster.machine('node003').disk.remove('/var/lib/etcd/member');
    expectNotBegun(await runOn(cluster, 'restore-member', { node: 'node004' }, { allow }));
    expect((await runOn(cluster, 'restore-member', { node: 'node001' }, { allow })).outcome).toBe('failed');
    expect(numbersOf(cluster)).toBe('12');
    expect((await runOn(cluster, 'restore-member', { node: 'node003' }, { allow })).outcome).toBe('done');
    expect(numbersOf(cluster)).toBe('123');
  });

  test('a copy that the member has outrun stays where it is', async () => {
    const cluster = await backedUp();
    cluster.machine('node003').start(ETCD_UNIT);
    cluster.write();
    cluster.machine('node003').stop(ETCD_UNIT);
    expectNotBegun(
      await runOn(cluster, 'restore-member', { node: 'node003' }, { allow }),
      'its member ran after it was taken',
    );
  });
});

describe('restore-cluster', () => {
  async function restore(numbers: string, lost: string, allow: readonly string[], state: StateName = 'three') {
    const cluster = await clusterOf(state);
    const inputs = { nodes: nodesIn(numbers), lost: nodesIn(lost), snapshot: saveSnapshot(cluster) };
    for (const node of inputs.lost) cluster.machine(node).powerOff();
    return { run: await runOn(cluster, 'restore-cluster', inputs, { allow }), cluster };
  }

  test.each(['1', '145'])('gives a cluster that lost its majority the members %s', async numbers => {
    const { run, cluster } = await restore(numbers, '23', ['quorum-lost', 'unseen']);
    expect(run.error).toBeUndefined();
    expect(numbersOf(cluster)).toBe(numbers);
  });

  test('refuses an even number of members', async () => {
    expectNotBegun((await restore('14', '23', ['quorum-lost', 'unseen'])).run, 'odd');
  });

  test.each<StateName>(['three', 'three, one failed'])('stops nothing of %s, whatever is allowed', async state => {
    const { run } = await restore('123', '', ['quorum-lost', 'voters-down', 'newer-data', 'unseen'], state);
    expectNotBegun(run, 'has a quorum');
  });
});
