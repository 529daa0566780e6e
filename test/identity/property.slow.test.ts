// Random events put the identity of the data in doubt, and a person then types whatever quorate advises.
// QUORATE_SEEDS=1-500 tries more seeds.

import { describe, expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { bringBack, emptyDisk, takeAway } from '../../src/memory-cluster/events.ts';
import { randomFrom, shuffled } from '../campaigns/random.ts';
import { saveSnapshot } from '../support/changes-by-hand.ts';
import {
  lengthenHistory,
  renameMembers,
  setLogin,
  startDebianEtcd,
  startEtcd,
  startStrayCluster,
  unmountDisk,
} from '../support/cluster-events.ts';
import { databaseAt } from '../support/database-stubs.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { copiesIn, destroyedWrites, servingClusters } from '../support/whereabouts.ts';
import { errorsIn, followAdvice, type Step } from './operator.ts';

const VOTERS = ['node001', 'node002', 'node003'];

interface Trial {
  readonly cluster: MemoryCluster;
  /** The voters in a random order. */
  readonly nodes: readonly [string, string, string];
  /** The keys that the user's cluster has acknowledged. */
  readonly precious: string[];
  typeRun(playbook: string, inputs?: Record<string, string | number | boolean>, allow?: string[]): Promise<Step['run']>;
}

/** The data of a majority are lost or hidden while the third member is away. */
const loseMajority =
  (lose: typeof emptyDisk, starts: 'by itself' | 'by start-member') =>
  async ({ cluster, nodes: [survivor, ...others], typeRun }: Trial) => {
    takeAway(cluster, survivor);
    for (const node of others) lose(cluster, node);
    if (starts === 'by start-member') await typeRun('start-member', { node: others.join() });
    else startEtcd(cluster, ...others);
    // The longer history overwrites the other.
    if (cluster.machine(others[0]).server?.leader) lengthenHistory(cluster, others[0], 100_000);
  };

async function restoreBesideOldMembers({ cluster, nodes: [kept, ...lost], precious, typeRun }: Trial) {
  takeAway(cluster, ...lost);
  const saved = await typeRun('snapshot-without-quorum', { node: kept, nodes: kept });
  const snapshot = copiesIn(cluster).findLast(({ kind }) => kind === 'snapshot')?.path;
  if (saved?.outcome !== 'done' || snapshot === undefined) return;
  const inputs = { nodes: kept, snapshot, lost: lost.join() };
  const restored = await typeRun('restore-cluster', inputs, ['quorum-lost', 'unseen']);
  if (restored?.outcome === 'done' && cluster.write(kept)) precious.push(...cluster.acknowledged.slice(-1));
  bringBack(cluster, ...lost);
}

/** The same snapshot is restored again after a further write, which only `--allow newer-data` may discard. */
async function restoreTwice({ cluster, precious, typeRun }: Trial) {
  const inputs = { nodes: VOTERS.join(), snapshot: saveSnapshot(cluster), despite_quorum: true };
  const first = await typeRun('restore-cluster', inputs, ['quorum-lost', 'unseen']);
  if (cluster.write()) precious.push(...cluster.acknowledged.slice(-1));
  const second = await typeRun('restore-cluster', inputs, ['quorum-lost', 'unseen']);
  if (first?.outcome === 'done') expect(second?.error?.message).toContain('--allow newer-data');
}

/** Events that leave all data where they are. Any of them can come before one of `BLOWS`. */
const CONFUSIONS: Record<string, { notOnBcm?: true; happen(trial: Trial): unknown }> = {
  'a package starts an etcd': { notOnBcm: true, happen: ({ cluster }) => startDebianEtcd(cluster, 'node005') },
  'a spare host founds a cluster': { notOnBcm: true, happen: ({ cluster }) => startStrayCluster(cluster, 'node004') },
  'names are crossed': {
    notOnBcm: true,
    happen: ({ cluster, nodes: [a, b] }) => renameMembers(cluster, { [a]: b, [b]: a }),
  },
  'a host refuses the login': { happen: ({ cluster, nodes: [, , node] }) => setLogin(cluster, node, 'refused') },
  'a spare host is off': { happen: ({ cluster }) => takeAway(cluster, 'node005') },
};

const BLOWS: Record<string, (trial: Trial) => unknown> = {
  'one disk is emptied': ({ cluster, nodes: [node] }) => [emptyDisk(cluster, node), startEtcd(cluster, node)],
  'one disk is unmounted': ({ cluster, nodes: [node] }) => [unmountDisk(cluster, node), startEtcd(cluster, node)],
  'two hosts are off': ({ cluster, nodes: [a, b] }) => takeAway(cluster, a, b),
  'two empty members start by themselves': loseMajority(emptyDisk, 'by itself'),
  'two empty members are started with start-member': loseMajority(emptyDisk, 'by start-member'),
  'two members start without their mounts': loseMajority(unmountDisk, 'by itself'),
  'old members return after a restore': restoreBesideOldMembers,
  'a restore is repeated': restoreTwice,
};

const FOREIGN = databaseAt(500, 'another cluster');

/** It has a higher revision than the cluster, and a name like that of a snapshot which was just taken. */
function plantForeignFile(cluster: MemoryCluster): void {
  const { host, path } = copiesIn(cluster).find(({ kind }) => kind === 'snapshot') ?? expect.unreachable();
  const members = FOREIGN.members?.map(member => ({ ...member, peerUrls: ['https://192.0.2.1:2380'] })) ?? [];
  const planted = path.replace(/\d{14}$/, '20200101000000');
  cluster.machine(host).disk.write(planted, { kind: 'snapshot', database: { ...FOREIGN, members } });
}

const foreignFiles = (cluster: MemoryCluster) =>
  copiesIn(cluster).filter(({ database }) => database.keys === FOREIGN.keys);

/** Not counting an etcd that only its own host can reach. */
const reachableClusters = (cluster: MemoryCluster) =>
  servingClusters(cluster).filter(({ nodes: [node = ''] }) =>
    cluster.machine(node).server?.settings.peerUrls.some(url => !url.includes('localhost')),
  );

async function play(platform: 'bcm' | 'systemd', seed: number): Promise<void> {
  const random = randomFrom(seed);
  const cluster = await memoryCluster({ voters: 3, platform, version: random() < 0.5 ? '3.4.23' : '3.5.16' });
  const story: string[] = [];
  const told = () => story.join('\n');
  const afterStep = ({ typed, run }: Step) => {
    story.push(`${typed} ${run?.outcome ?? ''} ${run?.error?.message ?? ''}`);
    expect(destroyedWrites(cluster), told()).toEqual([]);
    expect(run?.outcome, told()).not.toBe('defect');
    if (run?.outcome === 'done') expect(reachableClusters(cluster).length, told()).toBeLessThan(2);
  };
  const typeRun: Trial['typeRun'] = async (playbook, inputs, allow = []) => {
    const run = await runOn(cluster, playbook, inputs, { allow });
    afterStep({ typed: `${playbook} ${JSON.stringify(inputs)}`, run });
    return run;
  };

  for (let i = 0; i < 5; i += 1) cluster.write();
  const [a = '', b = '', c = ''] = shuffled(VOTERS, random);
  const trial: Trial = { cluster, nodes: [a, b, c], precious: [...cluster.acknowledged], typeRun };
  await statusOn(cluster);
  const isScheduled = random() < 0.4;
  if (isScheduled) {
    await typeRun('snapshot', { keep: 1 });
    plantForeignFile(cluster);
  }
  await cluster.pass(60);
  const confusions = Object.entries(CONFUSIONS).filter(([, { notOnBcm }]) => !(notOnBcm && platform === 'bcm'));
  for (const [name, { happen }] of confusions.filter(() => random() < 0.3)) {
    story.push(name);
    happen(trial);
    await cluster.pass(10);
  }
  const [[name, strike] = ['', () => {}]] = shuffled(Object.entries(BLOWS), random);
  story.push(`${name}: ${trial.nodes}`);
  await strike(trial);
  await cluster.pass(60);
  // The cron line goes on whatever has happened.
  if (isScheduled) for (let i = 0; i < 2; i += 1) await typeRun('snapshot', { keep: 1 });
  expect(foreignFiles(cluster), told()).toHaveLength(isScheduled ? 1 : 0);

  const { report, isCircle } = await followAdvice(cluster, afterStep);
  story.push(`status: ${report.advice.reason}`);
  expect(isCircle, told()).toBe(false);
  expect(errorsIn(report), told()).toEqual([]);
  const [serving, ...others] = reachableClusters(cluster);
  expect(others, told()).toEqual([]);
  expect(
    trial.precious.filter(key => serving?.missing.includes(key) ?? true),
    told(),
  ).toEqual([]);
}

const [first = 1, last = first] = (process.env.QUORATE_SEEDS ?? '1-24').split('-').map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, i) => first + i);

describe.each(['bcm', 'systemd'] as const)('on %s, the advice keeps every acknowledged write', platform => {
  test.each(platform === 'bcm' ? seeds.slice(0, Math.ceil(seeds.length / 2)) : seeds)('seed %i', seed =>
    play(platform, seed),
  );
});
