import { expect, test } from 'vitest';
import { originOf } from '../../../src/etcd/model/survey/origin.ts';

// The records as member-data.sh prints them: entries that add the three founders, and snapshots at an index.
const FOUNDERS = ['08021a06080110011801', '08021a06080110011802', '08021a06080110011803'];
const snapshotAt = (index: string): string => `08051a0408${index}1001`;

test.each([
  ['a restore', [...FOUNDERS, snapshotAt('03')], true],
  ['a founder that has joined late and received a snapshot', [...FOUNDERS, snapshotAt('70')], false],
  ['a member that was added and has received a snapshot', [snapshotAt('03')], false],
  ['a founder that has not met its peers yet', FOUNDERS, false],
])('only the log of a restore counts as restored: %s', (_, records, isRestored) => {
  const origin = originOf([snapshotAt('00'), ...records, 'end'].join(' '), 'a1', 0);
  expect(origin.isRestored).toBe(isRestored);
});
