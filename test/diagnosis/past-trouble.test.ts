// Trouble that is over becomes a note, so that a repair ends in "all is well".
import { expect, test } from 'vitest';
import { memoryText, parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { overWindow, parseMetrics, samplesToKeep } from '../../src/diagnosis/evidence/metrics.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { healthy, idOf, NOW_MS } from './edits.ts';
import { report } from './measured-cases.ts';

test.each([
  [[20, 25, 30], ['leader-unstable']],
  [[70, 75, 80], []],
  [[170, 350, 530], ['leader-unstable']],
])('for elections %j seconds ago, status gives the warnings %j', (ages, kinds) => {
  const elected = report(() => ({ electionAgesMs: ages.map(seconds => seconds * 1000) }));
  const { causes, remarks } = statusReport(elected(healthy), {}, NOW_MS);
  expect(causes.map(({ kind }) => kind)).toEqual(kinds);
  expect(remarks.join().includes('the leader changed 3 times')).toBe(kinds.length === 0);
});

test('status does not warn of elections from before a member came back', () => {
  const back = report(({ unit, clockMs }) => ({
    electionAgesMs: [20_000, 25_000, 30_000],
    unit: { ...unit, sinceMs: clockMs - 15_000 },
  }));
  expect(statusReport(back(healthy), {}, NOW_MS).causes).toEqual([]);
});

const readingWith = (slow, atMs) =>
  parseMetrics(`etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} ${slow}`, idOf('node003'), atMs);

test.each([
  [10, 70, []],
  [10, 20, ['disk-slow']],
  [9, 70, ['disk-slow']],
])(
  'for 10 slow writes, of which an earlier check saw %d, %d seconds ago, status gives the warnings %j',
  (slow, seconds, kinds) => {
    const samples = samplesToKeep(readingWith(slow, NOW_MS - seconds * 1000), [], false);
    const stored = parseMemory(memoryText({ ...parseMemory(''), samples })).samples;
    const metrics = new Map([...healthy.metrics, [idOf('node003'), overWindow(readingWith(10, NOW_MS), stored)]]);
    const { causes, remarks } = statusReport({ ...healthy, metrics }, {}, NOW_MS);
    expect(causes.map(({ kind }) => kind)).toEqual(kinds);
    expect(remarks.join().includes('that has ended')).toBe(kinds.length === 0);
  },
);
