// The ordinary repairs, which a stricter guard must not stop.
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../../src/memory-cluster/events.ts';
import { saveSnapshot } from '../../support/changes-by-hand.ts';
import { setLogin } from '../../support/cluster-events.ts';
import { stageOn } from '../../support/memory-cluster/runs.ts';
import { OTHERS, put, restoreByHand, stopFirst } from '../lost-majority.ts';
import type { Scene } from './trials.ts';

const BCM = { platform: 'bcm' } as const;
const START = { playbook: 'start-member', inputs: { node: 'node001' } };
const REPLACE = { playbook: 'replace-failed-member', inputs: { node: 'node001' } };
const REPLACE_ELSEWHERE = { ...REPLACE, inputs: { node: 'node001', replacement: 'node004' } };

async function fallBehind(cluster: MemoryCluster): Promise<void> {
  await stopFirst(cluster);
  put(cluster, 'later');
}

export const HARMLESS_SCENES: readonly Scene[] = [
  { name: 'start of a member that is behind', prepare: fallBehind, ...START },
  { name: 'start of a member that is behind, under BCM', site: BCM, prepare: fallBehind, ...START },
  {
    name: 'start that brings the quorum back',
    prepare: cluster => stageOn(cluster).stop('node001', 'node003'),
    ...START,
  },
  {
    name: 'late start after a restore by hand',
    prepare: cluster => restoreByHand(cluster, { nodes: ['node001', ...OTHERS] }),
    ...START,
  },
  {
    name: 'replacement of a damaged member',
    prepare: cluster => stageOn(cluster).damage('node001', 'database'),
    ...REPLACE,
  },
  {
    name: 'replacement of a member that is off',
    site: BCM,
    prepare: cluster => takeAway(cluster, 'node001'),
    ...REPLACE_ELSEWHERE,
  },
  {
    name: 'replacement of a member whose host refuses the login',
    async prepare(cluster) {
      await fallBehind(cluster);
      setLogin(cluster, 'node001', 'refused');
    },
    ...REPLACE_ELSEWHERE,
  },
  {
    name: 'restore after the loss of the majority',
    site: BCM,
    prepare(cluster) {
      saveSnapshot(cluster);
      takeAway(cluster, ...OTHERS);
    },
    playbook: 'restore-cluster',
    inputs: { nodes: 'node001', snapshot: '/cm/shared/backup/etcd/etcd-by-hand-4', lost: OTHERS },
    allow: ['quorum-lost', 'unseen'],
  },
];
