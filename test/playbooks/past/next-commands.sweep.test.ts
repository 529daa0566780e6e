// Whatever is typed in whatever state, no command that the run prints as the next one is refused or discards writes.
import { expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { addLearner, announceLearner, loseData, saveSnapshot, stopForGood } from '../../support/changes-by-hand.ts';
import { flawsOfNextCommands, type Job } from '../../support/memory-cluster/next-commands.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { sweepSize } from '../../support/sweeps.ts';

const powerOff = (cluster: MemoryCluster, ...nodes: string[]) => nodes.map(node => cluster.machine(node).powerOff());

const STATES: Readonly<Record<string, readonly [voters: number, prepare?: (cluster: MemoryCluster) => unknown]>> = {
  'one voter': [1],
  'three voters': [3],
  'a learner': [2, cluster => addLearner(cluster, 'node003')],
  'a learner that never started': [3, cluster => announceLearner(cluster, 'node005')],
  'a voter without data': [3, cluster => loseData(cluster, 'node003')],
  'a stopped voter': [3, cluster => stopForGood(cluster, 'node003')],
  'a voter that is off': [3, cluster => powerOff(cluster, 'node003')],
  'a spare node that is off': [3, cluster => powerOff(cluster, 'node004')],
  'no quorum': [3, cluster => powerOff(cluster, 'node002', 'node003')],
};

const NODES = ['node001', 'node003', 'node004'];
const OF_ONE_NODE = [
  'add-member',
  'backup-member',
  'cancel-add',
  'remove-member',
  'renew-certificate',
  'replace-online-member',
  'restore-member',
  'snapshot-without-quorum',
  'start-member',
  'update-peer-url',
];

const JOBS: readonly Job[] = [
  ...OF_ONE_NODE.flatMap(playbook => NODES.map(node => ({ playbook, inputs: { node } }))),
  ...NODES.flatMap(from =>
    NODES.flatMap(to => [
      { playbook: 'migrate-member', inputs: { from, to } },
      { playbook: 'replace-failed-member', inputs: { node: from, replacement: to } },
    ]),
  ),
  ...['node002,node003', 'node004,node005'].map(nodes => ({ playbook: 'extend-to-three', inputs: { nodes } })),
  ...[false, true].map(despite_quorum => ({
    playbook: 'restore-cluster',
    inputs: { nodes: 'node001', despite_quorum },
  })),
  ...['preflight', 'verify'].map(playbook => ({ playbook, inputs: {} })),
];

const all = (['bcm', 'systemd', 'kubeadm'] as const).flatMap(platform =>
  Object.keys(STATES).flatMap(state => JOBS.map(job => [platform, state, job] as const)),
);
const every = sweepSize({ ci: 37, wide: 7, exhaustive: 1 });

test.each(all.filter((_, at) => at % every === 0))(
  'under %s with %s, no command suggested after %j is refused or discards writes',
  async (platform, state, job) => {
    const [voters, prepare] = STATES[state];
    const cluster = await memoryCluster({ platform, voters });
    const inputs = job.playbook === 'restore-cluster' ? { ...job.inputs, snapshot: saveSnapshot(cluster) } : job.inputs;
    cluster.write();
    await prepare?.(cluster);
    await cluster.pass(30);
    // A run that gets as far as its prompt is declined, because other tests follow it to its end.
    const run = await runOn(cluster, job.playbook, inputs, { prompts: { ask: async () => false } });
    const flaws = await flawsOfNextCommands(cluster, run, { ...job, inputs });
    expect(flaws, flaws.join('; ')).toEqual([]);
  },
);
