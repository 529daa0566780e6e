// The schedule of snapshots that a release installed on a head node, read by today's script in a real shell.
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parseSchedule } from '../../src/facts/snapshots/schedule.ts';
import { SNAPSHOT_SCHEDULE } from '../../src/host/scripts/snapshots.ts';
import { fixture, fixturePath } from './fixtures.ts';

const TODAYS_SCRIPT = readFileSync('playbooks/files/etcd-snapshot', 'utf8');

const formatOf = (script: string) => /^# format: (\d+)$/m.exec(script)?.[1];

async function readSchedule(folder: string, cluster: string) {
  const systemd = "systemctl() { printf 'ActiveState=active\\nResult=success\\n'; }; journalctl() { :; }";
  const script = `${systemd}\n${SNAPSHOT_SCHEDULE.replace(/\/etc\/systemd\/system|\/usr\/local\/sbin/g, '$UNITS')}`;
  const { stdout } = await execa('sh', ['-c', script, 'sh', cluster], { env: { UNITS: folder } });
  return parseSchedule(stdout, cluster);
}

test.each([
  [1, 12],
  [2, 12],
  [4, 12],
  [5, 6],
])(
  'the schedule in format %i is found with its settings, and an outdated script is noticed',
  async (format, everyHours) => {
    const schedule = await readSchedule(fixturePath(`stored/timer/${format}`), 'kube-default');
    expect(schedule).toMatchObject({ everyHours, keep: 28, directory: '/cm/shared/backup/etcd', isActive: true });
    const isTodays = formatOf(fixture(`stored/timer/${format}/etcd-snapshot-kube-default`)) === formatOf(TODAYS_SCRIPT);
    expect(schedule?.isOutdated).toBe(isTodays ? undefined : true);
  },
);

test("the schedule on a member's host is found with its settings", async () => {
  const schedule = await readSchedule(fixturePath('stored/timer/2-on-a-member'), 'etcd');
  expect(schedule).toMatchObject({ everyHours: 12, keep: 28, directory: '/var/backups/etcd', isActive: true });
});
