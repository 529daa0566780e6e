// Runs the shipped playbooks from every state of a small cluster, with valid and invalid nodes as input. Each must end
// with the requested voters, or change nothing and give a true reason. It may never take down more voters than it needs
// to.
import { describe, expect, test } from 'vitest';
import { desiredUnits } from '../../../src/lab/standin/cmdaemon/etcd-unit.ts';
import { leadingServer, peerUrlOf } from '../../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, NODES } from '../../../src/memory-cluster/cluster.ts';
import type { Member } from '../../../src/memory-cluster/database.ts';
import { majorityOf, votersOf } from '../../../src/memory-cluster/etcd.ts';
import { ETCD_UNIT } from '../../../src/memory-cluster/machine.ts';
import { assetsOf, endStateOf } from '../../playbooks/judge.ts';
import { saveSnapshot } from '../../support/changes-by-hand.ts';
import { type Inputs, type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { clusterOf, type StateName } from '../../support/memory-cluster/states.ts';
import { fixedTest, shareOf } from '../../support/sweeps.ts';

const STATES: readonly StateName[] = ['one', 'two', 'three', 'three, one failed', 'two and a learner'];

/** Nodes are written as their numbers: `13` is node001 and node003. */
const nodesIn = (numbers: string): string[] => [...numbers].map(number => `node00${number}`);
const numbersOf = (cluster: MemoryCluster): string =>
  cluster.healthyVoters.map(({ host }) => host.name.at(-1)).join('');

/** The nodes are a member in all states, in some states, and in none. */
const EACH = ['1', '3', '4'];
const PAIRS = EACH.flatMap(one => EACH.map(other => one + other));

interface Expected {
  readonly tried: readonly string[];
  inputs(nodes: string[], cluster: MemoryCluster): Inputs;
  /** How many voters the cluster may lose temporarily. */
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
    // The second node is the one whose boot ID is passed.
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

/** The inputs of a playbook, and the state of the cluster. */
interface Facts {
  /** The first node that the message names. */
  readonly named: string;
  readonly given: readonly string[];
  readonly members: readonly string[];
  readonly voters: readonly string[];
  readonly healthy: readonly string[];
  readonly withData: readonly string[];
}

/** The reasons for which a playbook may refuse to begin, each with what must be true then. */
const REASONS: readonly (readonly [RegExp, (facts: Facts) => boolean])[] = [
  [/^\w+ is not a member/, ({ named, members }) => !members.includes(named)],
  [/^\w+ is not a voter/, ({ named, voters }) => !voters.includes(named)],
  [/^\w+ is already a voter/, ({ named, voters }) => voters.includes(named)],
  [/^\w+ is the only voter/, ({ named, voters }) => voters.join() === named],
  [/^\w+ is healthy, so there is nothing to replace/, ({ named, healthy }) => healthy.includes(named)],
  [
    /^\w+ is healthy, but .* down/,
    ({ named, voters, healthy }) => healthy.includes(named) && healthy.length < voters.length,
  ],
  [/^\w+ does not answer/, ({ named, voters, healthy }) => voters.includes(named) && !healthy.includes(named)],
  [
    / is a member, but does not have its data/,
    ({ named, members, withData }) => members.includes(named) && !withData.includes(named),
  ],
  [/ blocks the addition/, ({ named, members, voters }) => members.includes(named) && !voters.includes(named)],
  [
    / would still be (a member|members)/,
    ({ named, members, given }) => members.includes(named) && !given.includes(named),
  ],
  [/^`from` and `to` are both/, ({ given: [from, to] }) => from === to],
  [/ has rebooted since boot/, ({ given: [node, booted] }) => node !== booted],
  [/name an odd number/, ({ given }) => given.length % 2 === 0],
  [/\(quorum-lost\)/, ({ voters, healthy }) => healthy.length - 1 < majorityOf(voters.length)],
];

function expectTrueReason(cluster: MemoryCluster, given: readonly string[], message = ''): void {
  const { members } = leadingServer(cluster).data.log;
  const nodesOf = (some: readonly Member[]): readonly string[] =>
    NODES.filter(node => some.some(({ peerUrls }) => peerUrls.includes(peerUrlOf(cluster, node))));
  const facts: Facts = {
    named: /node\d+/.exec(message)?.[0] ?? '',
    given,
    members: nodesOf(members),
    voters: nodesOf(members.filter(({ isLearner }) => !isLearner)),
    healthy: cluster.healthyVoters.map(({ host }) => host.name),
    withData: NODES.filter(node => cluster.machine(node).data !== undefined),
  };
  const [, isTrue] = REASONS.find(([pattern]) => pattern.test(message)) ?? [];
  expect(isTrue?.(facts), `${message}; ${JSON.stringify(facts)}`).toBe(true);
}

/** Runs a playbook that must not begin. A minute later, the members, their data and the platform are still as they were. */
async function notBegun(cluster: MemoryCluster, run: () => Promise<MemoryRun>): Promise<string | undefined> {
  const state = (): object => ({ ...endStateOf(cluster), ...assetsOf(cluster) });
  const before = state();
  const { outcome, error, events } = await run();
  await cluster.pass(60);
  expect(['failed', 'refused']).toContain(outcome);
  expect(events.filter(({ type }) => type === 'changing')).toEqual([]);
  expect(state()).toEqual(before);
  return error?.message;
}

describe.each(Object.entries(playbooks))('%s', (playbook, { tried, inputs, meanwhile, ends }) => {
  const trials = STATES.flatMap(state => tried.map(numbers => [state, numbers] as const));
  test.each(shareOf(trials, { every: 4, turn: 0 }))(
    'from the state "%s" with the nodes %s, reaches its goal or changes nothing',
    async (state, numbers) => {
      const cluster = await clusterOf(state);
      cluster.write();
      const nodes = nodesIn(numbers);
      const end = ends[state]?.[numbers];
      if (end === undefined)
        return expectTrueReason(
          cluster,
          nodes,
          await notBegun(cluster, () => runOn(cluster, playbook, inputs(nodes, cluster))),
        );

      const before = keptVoters(cluster);
      let fewest = before;
      const run = await runOn(cluster, playbook, inputs(nodes, cluster), {
        at: moment => {
          if ('event' in moment && moment.event.type === 'ended' && moment.event.status === 'changed')
            fewest = Math.min(fewest, keptVoters(cluster));
          return undefined;
        },
      });
      expect(run.error).toBeUndefined();
      expect([run.outcome, numbersOf(cluster)]).toEqual(['done', end]);
      expect(assetsOf(cluster).keys).toEqual(cluster.acknowledged);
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

  fixedTest('puts a member back, and stops none that runs', async () => {
    const cluster = await backedUp();
    cluster.machine('node003').disk.remove('/var/lib/etcd/member');
    const ofStranger = await notBegun(cluster, () => runOn(cluster, 'restore-member', { node: 'node004' }, { allow }));
    expect(ofStranger).toBe('node004 is no longer a voter');
    expect((await runOn(cluster, 'restore-member', { node: 'node001' }, { allow })).outcome).toBe('failed');
    expect(numbersOf(cluster)).toBe('12');
    expect((await runOn(cluster, 'restore-member', { node: 'node003' }, { allow })).outcome).toBe('done');
    expect(numbersOf(cluster)).toBe('123');
  });

  fixedTest('refuses a copy if the member has run since it was taken', async () => {
    const cluster = await backedUp();
    cluster.machine('node003').start(ETCD_UNIT);
    cluster.write();
    cluster.machine('node003').stop(ETCD_UNIT);
    const message = await notBegun(cluster, () => runOn(cluster, 'restore-member', { node: 'node003' }, { allow }));
    expect(message).toContain('its member ran after it was taken');
  });
});

describe('restore-cluster', () => {
  async function staged(numbers: string, lost: string, allow: readonly string[], state: StateName = 'three') {
    const cluster = await clusterOf(state);
    const inputs = { nodes: nodesIn(numbers), lost: nodesIn(lost), snapshot: saveSnapshot(cluster) };
    for (const node of inputs.lost) cluster.machine(node).powerOff();
    return { restore: () => runOn(cluster, 'restore-cluster', inputs, { allow }), cluster };
  }

  fixedTest.each(['1', '145'])('gives a cluster that lost its majority the members %s', async numbers => {
    const { restore, cluster } = await staged(numbers, '23', ['quorum-lost', 'unseen']);
    expect((await restore()).error).toBeUndefined();
    expect(numbersOf(cluster)).toBe(numbers);
  });

  fixedTest('refuses an even number of members', async () => {
    const { restore, cluster } = await staged('14', '23', ['quorum-lost', 'unseen']);
    expect(await notBegun(cluster, restore)).toContain('odd');
  });

  fixedTest.each<StateName>(['three', 'three, one failed'])(
    'is refused in the state "%s", which has a quorum, despite --allow for other risks',
    async state => {
      const { restore, cluster } = await staged(
        '123',
        '',
        ['quorum-lost', 'voters-down', 'newer-data', 'unseen'],
        state,
      );
      expect(await notBegun(cluster, restore)).toContain('has a quorum');
    },
  );
});
