// Something breaks after each change of a procedure. The printed commands must then lead to health, or to a named repair.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { sweepSize } from '../../support/full.ts';
import { stageOn } from '../../support/memory-cluster/runs.ts';
import { operatorAt, printedRestore, rollBackCommand } from './operator.ts';

const MOST_COMMANDS = 6;
/** Longer than a platform takes to give up on a unit, and than a lock takes to expire. */
const SETTLE_S = 150;

const SITES = {
  'BCM 9': { platform: 'bcm' },
  'BCM 11': { platform: 'bcm', bcm: '11' },
  systemd: { platform: 'systemd' },
  kubeadm: { platform: 'kubeadm' },
};

/** `changes` is the number of changes after which a fault strikes in turn. node001 leads at first. */
const JOBS = {
  'extend-to-three': {
    voters: 1,
    nodes: ['node002', 'node001'],
    changes: 14,
    prepare: () => 'quorate run extend-to-three -e nodes=node001,node002,node003',
  },
  'migrate-member': {
    voters: 3,
    nodes: ['node004', 'node003', 'node001'],
    changes: 12,
    prepare: () => 'quorate run migrate-member -e from=node003 -e to=node004',
  },
  'replace-failed-member': {
    voters: 3,
    nodes: ['node004', 'node001'],
    changes: 10,
    prepare(cluster) {
      cluster.machine('node003').powerOff();
      return 'quorate run replace-failed-member -e node=node003 -e replacement=node004';
    },
  },
  'replace-online-member': {
    voters: 3,
    nodes: ['node003', 'node001'],
    changes: 12,
    only: 'bcm',
    prepare: cluster =>
      `quorate run replace-online-member -e node=node003 -e boot=${cluster.machine('node003').bootId}`,
  },
  'restore-cluster': { voters: 3, nodes: ['node003', 'node001'], changes: 16, prepare: rollBackCommand },
};

const powerLoss = (node: string) => ({
  name: `${node} loses power`,
  shownAs: new RegExp(`${node}.* (off|does not answer)`),
  set: (cluster, isBroken) => cluster.machine(node)[isBroken ? 'powerOff' : 'powerOn'](),
});

const fullDisk = (node: string) => ({
  name: `the disk of ${node} fills`,
  shownAs: new RegExp(`${node} (is full|has 0 MB)|no space left`),
  set(cluster, isFull) {
    cluster.machine(node).isFull = isFull;
    cluster.machine(node).disk.freeMb = isFull ? 0 : 40_000;
  },
});

const closedPort = {
  name: 'the peer port of node001 closes',
  shownAs: /port 2380/,
  set: (cluster, isBroken) => void cluster.etcd.closedPeerPorts[isBroken ? 'add' : 'delete']('node001'),
};

function faultsOf({ nodes }) {
  const faults = [...nodes.map(powerLoss), fullDisk(nodes[0]), closedPort];
  const lasting = faults.map(fault => ({ ...fault, name: `${fault.name} for good`, lasts: true }));
  return [...faults, ...lasting, { name: 'the operator wants to go back', set: () => 'stop', goesBack: true }];
}

const TRIALS = Object.entries(SITES).flatMap(([place, site]) =>
  Object.entries(JOBS)
    .filter(([, { only = site.platform }]) => only === site.platform)
    .flatMap(([playbook, job]) =>
      faultsOf(job).flatMap(fault =>
        Array.from({ length: job.changes }, (_, i) => [
          `${place}, ${playbook}: after change ${i + 1}, ${fault.name}`,
          { site, job, fault, change: i + 1 },
        ]),
      ),
    ),
);

const every = sweepSize({ ci: 19 * 59, full: 59, exhaustive: 1 });

test.each(TRIALS.filter((_, at) => at % every === 4 % every))('%s', async (_, { site, job, fault, change }) => {
  const cluster = await memoryCluster({ ...site, voters: job.voters });
  const operator = operatorAt(cluster);
  cluster.write();
  const command = await job.prepare(cluster);
  await cluster.pass(30);
  let changes = 0;
  const { error } = await operator.type(command, ({ event }) => {
    if (event?.type !== 'ended' || event.status !== 'changed') return undefined;
    changes += 1;
    return changes === change ? fault.set(cluster, true) : undefined;
  });
  const story = [`${command}: ${error?.message ?? 'done'}`];
  if ((await followAdvice(cluster, operator, fault, story)) === 'needs a repair') return;
  expect(cluster.write(), story.join('\n')).toBeTruthy();
  expect(await stageOn(cluster).checkWrites(), story.join('\n')).toMatchObject({ lost: 0, hashesEqual: true });
});

/** A healthy cluster may have these findings. */
const IMPROVEMENTS = ['voters-few', 'backup-missing'];

/** Adds each command and its outcome to `story`. Fails at a dead end, in a circle, or after too many commands. */
async function followAdvice(cluster, { status, type }, fault, story: string[]) {
  let isBroken = fault.shownAs !== undefined;
  let printed: string | undefined;
  for (;;) {
    await cluster.pass(SETTLE_S);
    const { causes, advice, fallback } = await status();
    if (causes.every(({ kind }) => IMPROVEMENTS.includes(kind))) return 'healthy';
    const told = [...story, advice.reason].join('\n');
    const isNamed = isBroken && fault.shownAs.test(told);
    if (isNamed && !fault.lasts) {
      // The advice for a node that is off may ask for a precaution before its boot.
      const [precaution] = /cmsh -c '[^']*'/.exec(causes.find(({ kind }) => kind === 'node-off')?.hint) ?? [];
      if (precaution) await type(precaution);
      fault.set(cluster, false);
      isBroken = false;
      continue;
    }
    const [, back] = (fault.goesBack && /back instead: (.*)/.exec(advice.reason)) || [];
    const command = printed ?? back ?? advice.command ?? fallback?.plan.find(step => step.command)?.command;
    if (command === undefined) {
      expect(isNamed, told).toBe(true);
      return 'needs a repair';
    }
    expect(story.length, told).toBeLessThanOrEqual(MOST_COMMANDS);
    expect(command, told).not.toMatch(/newer-data|only-copy/);
    const ended = await type(command);
    const line = `${command}: ${ended.error?.message ?? 'done'}`;
    if (ended.error) expect(story, told).not.toContain(line);
    story.push(line);
    printed = printedRestore(ended);
  }
}
