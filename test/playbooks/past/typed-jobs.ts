// Right and wrong commands, and the states of a cluster in which they are typed.
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { addLearner, announceLearner, loseData, saveSnapshot, stopForGood } from '../../support/changes-by-hand.ts';
import type { Job } from '../../support/memory-cluster/next-commands.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const powerOff = (cluster: MemoryCluster, ...nodes: string[]) => nodes.map(node => cluster.machine(node).powerOff());

export const STATES: Readonly<
  Record<string, readonly [voters: number, prepare?: (cluster: MemoryCluster) => unknown]>
> = {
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

export const JOBS: readonly Job[] = [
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

export const PLATFORMS = ['bcm', 'systemd', 'kubeadm'] as const;

/** Types a command in a state. A run that gets as far as its prompt is declined, because other tests follow it to its end. */
export async function typeInState(platform: (typeof PLATFORMS)[number], state: string, job: Job) {
  const [voters, prepare] = STATES[state];
  const cluster = await memoryCluster({ platform, voters });
  const inputs = job.playbook === 'restore-cluster' ? { ...job.inputs, snapshot: saveSnapshot(cluster) } : job.inputs;
  cluster.write();
  await prepare?.(cluster);
  await cluster.pass(30);
  const run = await runOn(cluster, job.playbook, inputs, { prompts: { ask: async () => false } });
  return { cluster, run, typed: { ...job, inputs } };
}
