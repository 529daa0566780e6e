// A reinstallation or a restore of a member neither repeats what is done, nor leaves out what is missing.
import { expect, test } from 'vitest';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { raiseAlarm } from './faults.ts';
import { stage } from './procedures.ts';
import { expectSituation, type Situation } from './situations.ts';

const ALL = { voters: [1, 2, 3] } as const;
const NOT_AGAIN = 'Report that node003 is not reinstalled again';

const withPresentBoot = async (cluster: MemoryCluster) => ({ boot: cluster.machine('node003').bootId });

const SITUATIONS: Readonly<Record<string, Situation>> = {
  'a node that an earlier run has reinstalled is not copied again, and gets its copy back': {
    ...ALL,
    procedure: 'replace-online-member',
    prepare: withPresentBoot,
    inputs: { way: 'rsync' },
    allow: ['voters-down'],
    killedAt: 'Find out whether node003 is back',
    runs: ['Restore the data of node003'],
    skips: ['Take node003 out', 'Add node003 as'],
    reports: [NOT_AGAIN, 'Say that the start depends on the copy', 'Announce the restart of the API servers'],
  },
  'what an earlier run has left of a new member is cleaned up on the reinstalled node': {
    ...ALL,
    procedure: 'replace-online-member',
    prepare: withPresentBoot,
    killedAt: 'Take a snapshot before BCM restarts the voters',
    meanwhile: cluster => cluster.platform.enlist(cluster, cluster.machine('node003')),
    runs: ['Remove the unfinished member of node003', 'Promote'],
    skips: ['Take a snapshot before the removal'],
    reports: [
      NOT_AGAIN,
      'Say why node003 is cleaned up',
      "Announce the learners' overlay",
      'Announce the restart of the API servers',
    ],
  },
  'a voter that was stopped for its copy is replaced, if the run is told to add it as a learner': {
    ...ALL,
    procedure: 'replace-online-member',
    prepare: async cluster => void (await runOn(cluster, 'backup-member', { node: 'node003' })),
    runs: ['Add node003 as'],
    skips: ['Check that all voters are healthy', 'Restore the data'],
    reports: ["Announce the learners' overlay", 'Announce the restart of the API servers'],
  },
  'a member that runs again keeps its data, and is only verified': {
    ...ALL,
    procedure: 'restore-member',
    async prepare(cluster) {
      await cluster.platform.enlist(cluster, cluster.machine('node003'));
      await cluster.pass(90);
    },
    runs: ['Wait until etcd runs steadily'],
    skips: ['Restore the data'],
    reports: ['Report that node003 keeps its data'],
  },
  'a member is restored under an alarm, without a wait for the API servers': {
    ...ALL,
    procedure: 'restore-member',
    prepare: cluster => void raiseAlarm(cluster, 'node001'),
    skips: ['Wait until the restarted API servers'],
    reports: ['Announce the restart of the API servers', 'Report alarms'],
  },
};

test.each(Object.entries(SITUATIONS))('%s', (_, situation) => expectSituation(situation));

test('backup-member names a folder of the user in the command that restores the member', async () => {
  const { run } = await stage('backup-member');
  const { events } = await run({ inputs: { copies_dir: '/cm/shared/mine' } });
  expect(events.findLast(({ type, where }) => type === 'ended' && where.module === 'debug').text).toContain(
    '-e copies_dir=/cm/shared/mine',
  );
});

test('snapshot names the voters that it has left out, and only then says something', async () => {
  const { cluster } = await stage('backup-member');
  const reportsOf = async (): Promise<readonly string[]> =>
    (await runOn(cluster, 'snapshot')).events.flatMap(({ type, where, status, text }) =>
      type === 'ended' && where.module === 'debug' && status === 'ok' ? text : [],
    );
  expect(await reportsOf()).toEqual([]);
  cluster.machine('node003').powerOff();
  await cluster.pass(30);
  expect(await reportsOf()).toEqual(['no snapshot of node003: not healthy']);
});
