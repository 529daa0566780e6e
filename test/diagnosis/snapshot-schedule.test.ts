import { expect, test } from 'vitest';
import { isLate, parseSchedule } from '../../src/facts/snapshots/schedule.ts';
import { scheduled } from './cases.ts';
import { after, facts, NOW_MS, statusAfter } from './edits.ts';

const TAKEN = 'etcd-kube-default-20261223060000';
const TAKEN_MS = Date.UTC(2026, 11, 23, 6);

/** Returns the script's output for a healthy schedule, with the overrides in `changed`. */
function printed(changed: Readonly<Record<string, string>> = {}): string {
  const fields = {
    clock: String(TAKEN_MS / 1000 + 600),
    uptime: '1000.00 900.00',
    calendar: '*-*-* 00/6:00:00',
    ActiveState: 'active',
    Result: 'success',
    ExecMainExitTimestampMonotonic: '402000000',
    directory: '/cm/shared/backup/etcd',
    keep: '28',
    scriptFormat: '5',
    last: TAKEN,
    said: 'it said that',
    ...changed,
  };
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
}

const good = {
  unit: 'etcd-snapshot-kube-default',
  everyHours: 6,
  keep: 28,
  directory: '/cm/shared/backup/etcd',
  isActive: true,
  last: { path: `/cm/shared/backup/etcd/${TAKEN}`, takenMs: TAKEN_MS },
};

test.each([
  ['a good one', printed(), good],
  ['the script of an earlier release', printed({ scriptFormat: '' }), { ...good, isOutdated: true }],
  ['the script that trusts any process called etcd', printed({ scriptFormat: '2' }), { ...good, isOutdated: true }],
  ['the script of 0.14.0', printed({ scriptFormat: '4' }), { ...good, isOutdated: true }],
  ['one a day', printed({ calendar: '*-*-* 00:00:00' }), { ...good, everyHours: 24 }],
  ['a stopped timer', printed({ ActiveState: 'inactive' }), { ...good, isActive: false }],
  ['a failure', printed({ Result: 'exit-code' }), { ...good, failure: { atMs: TAKEN_MS + 2000, why: 'it said that' } }],
  [
    'a failure before the last one, which somebody took by hand',
    printed({ Result: 'exit-code', ExecMainExitTimestampMonotonic: '300000000' }),
    good,
  ],
  ['none', 'clock=1797998622\nuptime=1000.00 900.00\n', undefined],
  ['one that this head node has lost', 'clock=1797998622\nuptime=1000.00 900.00\nlost=yes\n', 'lost'],
  ['no answer', '', undefined],
])('parseSchedule reads the state of the snapshot schedule: %s', (_, output, found) =>
  expect(parseSchedule(output, 'kube-default')).toEqual(found),
);

test("a scheduled snapshot counts as late only after an hour's grace", () => {
  expect(isLate(good, TAKEN_MS + 7 * 3_600_000)).toBe(false);
  expect(isLate(good, TAKEN_MS + 7 * 3_600_000 + 1)).toBe(true);
});

test('a new schedule has a whole period for its first snapshot', () => {
  const schedule = parseSchedule(printed({ last: '', installedAt: String(TAKEN_MS / 1000) }), 'kube-default');
  const isLateAfter = (hours: number) => typeof schedule === 'object' && isLate(schedule, TAKEN_MS + hours * 3_600_000);
  expect([isLateAfter(1), isLateAfter(8)]).toEqual([false, true]);
});

test.each([
  ['good', scheduled(), undefined],
  ['stopped', scheduled({ isActive: false }), 'systemctl enable --now etcd-snapshot-kube-default.timer'],
  ['lost', facts({ snapshotSchedule: 'lost' }), 'quorate run schedule-snapshots'],
])('status gives the right advice for a snapshot schedule that is %s', (_, edit, command) => {
  const { causes } = statusAfter(edit);
  expect(causes.map(cause => cause.command)).toEqual(command === undefined ? [] : [command]);
});

test("a failure of the user's command is known even if systemd has forgotten it", () => {
  const printed = 'calendar=*-*-* 00/6:00:00\nResult=success\ncommandFailedAt=1700000000\ncommandFailed=status 3\n';
  expect(parseSchedule(printed, 'kube-default')).toMatchObject({
    failure: { atMs: 1_700_000_000_000, why: 'status 3' },
  });
});

test("the reason for a failed scheduled snapshot is shown without rclone's log level", () => {
  const output = 'calendar=daily\nResult=exit-code\nsaid=the copy failed (<3>ERROR : no such bucket)';
  expect(parseSchedule(output, 'etcd')).toMatchObject({ failure: { why: 'the copy failed (no such bucket)' } });
});

test.each([
  [29, []],
  [31, ['backup-missing']],
])('without a schedule, a snapshot that is %i days old has the findings %j', (days, kinds) => {
  const { backups } = after();
  const newest = { ...backups.newest, takenMs: NOW_MS - days * 86_400_000 };
  expect(statusAfter(facts({ backups: { ...backups, newest } })).causes.map(({ kind }) => kind)).toEqual(kinds);
});
