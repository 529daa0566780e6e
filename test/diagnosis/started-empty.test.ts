import { expect, test } from 'vitest';
import { statusReport } from '../../src/diagnosis/report.ts';
import { type FakeSite, healthySite, NOW_MS, nodeIn, reportOn, situationOf } from './world.ts';

const MINUTE_MS = 60_000;

/** These nodes started with empty data directories a minute ago, and `old` still has the old data. */
function startedEmpty(site: FakeSite, names = ['node001', 'node002'], old = 'node003'): void {
  for (const name of names) Object.assign(nodeIn(site, name), { createdMs: NOW_MS - MINUTE_MS, startedEmpty: true });
  site.odd = old;
}

const SAVE = 'quorate run snapshot-without-quorum -e node=node003 -e nodes=node001,node002,node003';
const RESTORE =
  'quorate run restore-cluster -e nodes=node001,node002,node003 -e snapshot=/backup/etcd-node003-1 -e despite_quorum=true --allow quorum-lost --allow unseen --allow newer-data';

test.each<[string, (site: FakeSite) => void, string | undefined]>([
  ['the old data are saved first', site => startedEmpty(site), SAVE],
  [
    'then they are restored',
    site => Object.assign(site, { snapshotMs: NOW_MS, snapshotOf: 'node003' }) && startedEmpty(site),
    RESTORE,
  ],
  [
    'a snapshot of another member holds the new data',
    site => Object.assign(site, { snapshotMs: NOW_MS, snapshotOf: 'node001' }) && startedEmpty(site),
    SAVE,
  ],
  [
    'members that were restored from copies did not start empty: the odd one out is corrupt',
    site => {
      startedEmpty(site);
      for (const node of site.nodes) node.startedEmpty = false;
    },
    'quorate run remove-member -e node=node003',
  ],
  [
    'the member with the old data was added later, so the new cluster does not know it',
    site => {
      startedEmpty(site);
      delete site.odd;
      nodeIn(site, 'node003').data = 'abc';
      site.members = site.members.filter(({ node }) => node !== 'node003');
    },
    SAVE,
  ],
  [
    'the members of a new cluster may start minutes apart',
    site => {
      startedEmpty(site);
      Object.assign(nodeIn(site, 'node003'), { createdMs: NOW_MS - 5 * MINUTE_MS, startedEmpty: true });
    },
    'quorate run remove-member -e node=node003',
  ],
  [
    'a member that was restored from a copy later has no older data',
    site => {
      startedEmpty(site);
      nodeIn(site, 'node003').createdMs = NOW_MS;
    },
    'quorate run remove-member -e node=node003',
  ],
  [
    'a minority that started empty has nothing that the others lack',
    site => {
      startedEmpty(site, ['node003']);
    },
    'quorate run remove-member -e node=node003',
  ],
])('%s', (_, breaks, command) => {
  const site = healthySite(3);
  breaks(site);
  expect(reportOn(site).advice.command).toBe(command);
});

test('old and new members can keep each other from electing a leader', () => {
  const site = healthySite(3);
  startedEmpty(site);
  const { cluster: _, hashes: _hashes, ...silent } = situationOf(site);
  const [first] = statusReport(silent, {}, NOW_MS).causes;
  expect(first).toMatchObject({ kind: 'started-empty', command: SAVE });
});

test('while nothing was written to the new cluster, the data of its members do not differ at its revision', () => {
  const site = healthySite(3);
  startedEmpty(site);
  delete site.odd;
  const { cluster, ...rest } = situationOf(site);
  const members = (cluster?.members ?? []).map(member => ({
    ...member,
    ...(member.status ? { status: { ...member.status, revision: member.name === 'node003' ? 33 : 1 } } : {}),
  }));
  const [first] = statusReport(
    { ...rest, ...(cluster ? { cluster: { ...cluster, members } } : {}) },
    {},
    NOW_MS,
  ).causes;
  expect(first).toMatchObject({
    kind: 'started-empty',
    text: expect.stringMatching(/^node001, node002 started.* only on node003$/),
  });
});

test('of several members with the old data, the one with the newest is saved', () => {
  const site = healthySite(5);
  startedEmpty(site, ['node001', 'node002', 'node003'], 'node004');
  const { cluster, ...rest } = situationOf(site);
  const members = (cluster?.members ?? []).map(member => ({
    ...member,
    ...(member.status ? { status: { ...member.status, revision: member.name === 'node005' ? 900 : 800 } } : {}),
  }));
  const hashes = members.map(({ id, name }) => ({ memberId: id, hash: name < 'node004' ? 2 : 1 }));
  const [first] = statusReport(
    { ...rest, hashes, ...(cluster ? { cluster: { ...cluster, members } } : {}) },
    {},
    NOW_MS,
  ).causes;
  expect(first).toMatchObject({ kind: 'started-empty', command: expect.stringContaining('-e node=node005 ') });
});
