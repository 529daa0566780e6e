// The report sets what BCM did beside what quorate assumes, under each answer to the open questions about commits.
import { expect, test } from 'vitest';
import { changesOf } from '../../../src/cli/report/changes.ts';
import { commitsOf } from '../../../src/cli/report/commits.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const JOBS = {
  removal: ['remove-member', { node: 'node003' }],
  replacement: ['replace-failed-member', { node: 'node003', replacement: 'node004' }],
  addition: ['add-member', { node: 'node004', even: true }],
};

async function rowsOf(job, site, prepare = _cluster => {}) {
  const cluster = await memoryCluster({ voters: 3, bcm: '11', site });
  prepare(cluster);
  const { events, error } = await runOn(cluster, ...JOBS[job]);
  expect(error).toBeUndefined();
  return commitsOf(events, changesOf(events)).rows;
}

const differencesIn = rows => rows.flatMap(({ title, differences }) => differences.map(text => `${title}: ${text}`));

test('a row has the assumption, and each stop and restart with its delay', async () => {
  expect(await rowsOf('removal', ['removal-restarts'])).toMatchObject([
    {
      title: 'Take node003 out of the overlays',
      assumed: ['etcd stops on node003', 'it probably keeps running on node001, node002'],
      logged: [
        'after 1 s: etcd stopped on node003',
        expect.stringMatching(/^after 1\d s: etcd restarted on node001, node002$/),
      ],
      differences: ['etcd restarted on node001, node002'],
    },
  ]);
});

test.each([
  ['removal', []],
  ['addition', []],
  ['addition', ['addition-restarts-late']],
  ['addition', ['move-restarts-late']],
])('a %s with %j has no difference', async (job, site) => {
  const rows = await rowsOf(job, site);
  expect(rows.length).toBeGreaterThan(0);
  expect(differencesIn(rows)).toEqual([]);
});

test.each([
  ['removal', 'removal-restarts-at-once', /^Take node003 .*: etcd restarted on node001, node002$/],
  ['removal', 'removal-restarts-late', /^Take node003 .*: etcd restarted on node001, node002$/],
  [
    'addition',
    'addition-restarts-none',
    /^Start node004 as a learner.*: no restart within \d+ s on node001, node002, node003$/,
  ],
  ['addition', 'move-restarts-none', /^Move node004 .*: no restart within \d+ s on node004$/],
])('a %s with %s is marked', async (job, trait, difference) => {
  expect(differencesIn(await rowsOf(job, [trait]))).toEqual([expect.stringMatching(difference)]);
});

test('BCM need not stop a member whose node is off', async () => {
  expect(differencesIn(await rowsOf('replacement', [], cluster => cluster.machine('node003').powerOff()))).toEqual([]);
});

test('a reaction that comes later than assumed is marked', async () => {
  const rows = await rowsOf('removal', [], ({ bcm }) => Object.assign(bcm.state.faults, { delay: 50 }));
  expect(differencesIn(rows)).toEqual(['Take node003 out of the overlays: etcd stopped later than 40 s on node003']);
});

test('without the past events of cmsh, the effects are unknown, and nothing is marked', async () => {
  expect(await rowsOf('removal', ['removal-restarts', 'no-past-events'])).toMatchObject([
    { logged: [expect.stringMatching(/^unknown: /)], differences: [] },
  ]);
});

test("a user's own call of cmsh gets a row too", async () => {
  const cluster = await memoryCluster({ voters: 3, bcm: '11', site: ['removal-restarts'] });
  const command = 'cmsh -c "configurationoverlay; use kube-default-etcd; removefrom nodes node003; commit"';
  const { events, error } = await runOn(
    cluster,
    `- hosts: headnode\n  lowers_fault_tolerance: true\n  tasks: ${JSON.stringify([{ name: 'Mine', command }])}\n`,
  );
  expect(error?.message).toBeUndefined();
  expect(commitsOf(events, changesOf(events)).rows).toMatchObject([
    {
      title: 'Mine',
      assumed: ['etcd stops on node003', expect.anything()],
      differences: ['etcd restarted on node001, node002'],
    },
  ]);
});
