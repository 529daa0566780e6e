import { expect, test } from 'vitest';
import { statusReport } from '../../src/diagnosis/report.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { nodesUpTo } from '../../src/stage/stage.ts';
import { checkStatusOn } from '../support/memory-cluster/status.ts';
import {
  all,
  type Edit,
  facts,
  healthy,
  inData,
  inMemberList,
  inStatuses,
  NODES,
  NOW_MS,
  otherDataOn,
  statusAfter,
  withoutMemberList,
} from './edits.ts';

const MINUTE_MS = 60_000;

const emptyStartOn = (names: readonly string[], agoMs = MINUTE_MS): Edit =>
  inData(names, { createdMs: NOW_MS - agoMs, isFounder: true });

const majorityStartedEmpty = emptyStartOn(['node001', 'node002']);
/** Only node003 still has the old data. */
const refounded = all(majorityStartedEmpty, otherDataOn('node003'));

const snapshotOf = (node: string): Edit =>
  facts({ survivorSnapshots: new Map([[node, { ...healthy.backups.newest, path: '/backup/old', revision: 9 }]]) });

const SAVE = 'quorate run snapshot-without-quorum -e node=node003 -e nodes=node001,node002,node003';
const RESTORE =
  'quorate run restore-cluster -e nodes=node001,node002,node003 -e snapshot=/backup/old -e despite_quorum=true --allow quorum-lost --allow unseen --allow newer-data';
const REMOVE = 'quorate run remove-member -e node=node003';

test.each<[string, Edit, string]>([
  ['the old data are saved first', refounded, SAVE],
  ['then they are restored', all(refounded, snapshotOf('node003')), RESTORE],
  ['a snapshot of another member holds the new data', all(refounded, snapshotOf('node001')), SAVE],
  [
    'members that were restored from copies did not start empty: the odd one out is corrupt',
    all(refounded, inData(NODES, { isFounder: false })),
    REMOVE,
  ],
  [
    'the member with the old data was added later, so the new cluster does not know it',
    all(
      majorityStartedEmpty,
      inData(['node003'], { owner: { memberId: 'abc', clusterId: healthy.cluster.id } }),
      inMemberList(members => members.slice(0, 2)),
    ),
    SAVE,
  ],
  [
    'the members of a new cluster may start minutes apart',
    all(refounded, emptyStartOn(['node003'], 5 * MINUTE_MS)),
    REMOVE,
  ],
  [
    'a member that was restored from a copy later has no older data',
    all(refounded, inData(['node003'], { createdMs: NOW_MS })),
    REMOVE,
  ],
  [
    'a minority that started empty has nothing that the others lack',
    all(emptyStartOn(['node003']), otherDataOn('node003')),
    REMOVE,
  ],
])('the advice after members have started with empty data: %s', (_, edit, command) => {
  expect(statusAfter(edit).advice.command).toBe(command);
});

test('old and new members can keep each other from electing a leader', () => {
  expect(statusAfter(refounded, withoutMemberList).causes[0]).toMatchObject({ kind: 'started-empty', command: SAVE });
});

test('status reports an empty start as the first cause while the new cluster has had no writes', () => {
  const revisions = all(inStatuses(NODES, { revision: 1 }), inStatuses(['node003'], { revision: 33 }));
  expect(statusAfter(majorityStartedEmpty, revisions).causes[0]).toMatchObject({
    kind: 'started-empty',
    text: expect.stringMatching(/^node001, node002 started.* only on node003$/),
  });
});

test('if several members have the old data, status advises saving the member with the newest', async () => {
  const cluster = await memoryCluster({ voters: 5 });
  cluster.write();
  const { situation, site, atMs } = (await checkStatusOn(cluster)).recording;
  const edit = all(
    inData(nodesUpTo(5), { createdMs: atMs - 60 * MINUTE_MS, isFounder: false }),
    inData(NODES, { createdMs: atMs - MINUTE_MS, isFounder: true }),
    inStatuses(nodesUpTo(5), { revision: 800 }),
    inStatuses(['node005'], { revision: 900 }),
    otherDataOn('node004'),
    otherDataOn('node005'),
  );
  expect(statusReport(edit(situation), site, atMs).causes[0]).toMatchObject({
    kind: 'started-empty',
    command: expect.stringContaining('-e node=node005 '),
  });
});
