import { expect, test } from 'vitest';
import { healthyStateOf } from '../../src/diagnosis/checks/clues/changes.ts';
import { memoryText, parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { after, NOW_MS } from './edits.ts';
import { differing, report, silent } from './measured-cases.ts';

const HOUR_MS = 3_600_000;
const withTraits = traits => differing(traits, traits)(after());

/** Returns the notes about `now`, after an earlier check has stored `before`. */
function notesAbout(before, now) {
  const stored = memoryText({ ...parseMemory(''), lastHealthy: healthyStateOf(before, NOW_MS - HOUR_MS) });
  return statusReport({ ...now, lastHealthy: parseMemory(stored).lastHealthy }, {}, NOW_MS).remarks;
}

test('status shows a setting that was changed on all members, with or without an error', () => {
  const [before, now] = [withTraits({}), withTraits({ '--cipher-suites': 'A' })];
  expect(notesAbout(before, silent(now))).toEqual([
    'changed on node001, node002, node003 since the last healthy check (2026-12-30 06:46 UTC): --cipher-suites is A, and was not set',
  ]);
  expect(notesAbout(before, now)).toEqual(notesAbout(before, silent(now)));
});

test("without an error, status shows only the changes of etcd's own settings", () => {
  const now = report(() => ({ newestFiles: new Map([['/etc/hosts', NOW_MS]]) }))(withTraits({ LimitNOFILE: '9' }));
  expect(notesAbout(withTraits({}), now)).toEqual([]);
});

test('the limits of a process are not reported as changed merely because it has exited', () => {
  expect(notesAbout(withTraits({ 'limit:open files': '1024' }), silent(withTraits({})))).toEqual([]);
});

test('status names the files that were written since the last healthy check', () => {
  const newestFiles = new Map([
    ['/etc/hosts', NOW_MS - 1000],
    ['/etc/motd', NOW_MS - 2 * HOUR_MS],
  ]);
  const now = report(() => ({ newestFiles }))(silent(withTraits({})));
  expect(notesAbout(withTraits({}), now)).toEqual([expect.stringMatching(/^changed on node003 .*: \/etc\/hosts$/)]);
});

test('a stored record of the cluster in format 3 is read completely', () => {
  const stored = {
    acceptedMs: 5,
    verifiedMs: 6,
    identity: { value: 'a', revision: 2 },
    restore: { clusterId: 'c', atMs: 4 },
  };
  expect(parseMemory(JSON.stringify({ format: 3, ...stored }))).toMatchObject({ ...stored, lastHealthy: undefined });
});

const statusSince = (before, now) =>
  statusReport({ ...now, lastHealthy: healthyStateOf(before, NOW_MS - HOUR_MS) }, {}, NOW_MS);
const crashed = report(({ unit }) => ({
  lastFailure: 'it broke',
  unit: { ...unit, hasProcess: false, lastExit: 'exit status 1' },
}));

test('a change on all members is named as the likely cause of a crash', () => {
  const [cause] = statusSince(withTraits({}), crashed(silent(withTraits({ TasksMax: '5' })))).causes;
  expect(cause.hint).toMatch(/^Possible cause: on node001, node002, node003, TasksMax is 5, and was not/);
});

test('status suspects a new difference between members before one that existed while the member was healthy', () => {
  const healthy = after();
  const now = differing({ CPUWeight: '90', TasksMax: '5' }, {})(healthy);
  const [cause] = statusSince(differing({ CPUWeight: '90' }, {})(healthy), crashed(silent(now))).causes;
  expect(cause.hint).toMatch(/^Possible cause: node003 has TasksMax/);
});

test('a change made after the problem was first seen is never named as its likely cause', () => {
  const [before, now] = [withTraits({}), crashed(silent(withTraits({ TasksMax: '5' })))];
  const hintIfOnsetHad = traits => {
    const onset = healthyStateOf(withTraits(traits), NOW_MS - 1000);
    const firstSeen = [{ kind: 'etcd-crashes', node: 'node003', atMs: onset.atMs }];
    return statusSince(before, { ...now, onset, firstSeen }).causes[0].hint;
  };
  expect(hintIfOnsetHad({ TasksMax: '5' })).toContain('Possible cause');
  expect(hintIfOnsetHad({})).not.toContain('Possible cause');
});

test('a warning without a measured cause names the recent change, or else a new file about etcd', () => {
  const elections = report(() => ({
    electionAgesMs: [0, 1000, 2000, 3000],
    newestFiles: new Map([['/etc/cron.d/etcd-defrag', NOW_MS]]),
  }));
  const hintAfter = traits => statusSince(withTraits({}), elections(withTraits(traits))).causes[0].hint;
  expect(hintAfter({ CPUQuota: '5%' })).toContain('CPUQuota is 5%, and was not set');
  expect(hintAfter({})).toContain('/etc/cron.d/etcd-defrag on node003 was written');
});

test.each(['node003', 'headnode'])('a changed option of an API server on %s is shown, but not an unread one', host => {
  const withOptions = (...options) => ({
    ...withTraits({}),
    apiServers: [{ host, isRunning: true, prefix: '/registry', options: new Map([['v', '1'], ...options]) }],
  });
  expect(notesAbout(withOptions(), withOptions(['watch-cache', 'false']))).toEqual([
    expect.stringContaining('--watch-cache of the API server is false, and was not set'),
  ]);
  expect(notesAbout(withOptions(), { ...withTraits({}), apiServers: [] })).toEqual([]);
});
